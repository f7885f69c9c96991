"""manual_picture.py FOLDER: cockpit.png, the overview of screenshot.sh's cluster, mid-migration."""
import pathlib
import subprocess
import sys

from cockpit_browser import logged_in
from real_cluster import guests_on

source = "n1" if "web" in guests_on("n1") else "n2"
subprocess.check_output(["ci/node", "virsh", source, "migrate-setspeed", "web", "2"])
with logged_in(pathlib.Path(sys.argv[1])) as browser:
    browser.become_administrator()
    browser.resize(1280, 750)
    browser.press("Migrate web")
    browser.confirm("Migrate")
    browser.shows("#activity", "web: migrating, ")
    browser.picture("cockpit")
