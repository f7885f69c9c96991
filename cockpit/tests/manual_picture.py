"""manual_picture.py FOLDER: cockpit.png, the overview of screenshot.sh's cluster, mid-migration."""
import pathlib
import sys

from cockpit_browser import logged_in, on_node
from real_cluster import leave_room_for

leave_room_for(512)
on_node("xvm", "set", "web", "migrate_bandwidth=2")
with logged_in(pathlib.Path(sys.argv[1])) as browser:
    browser.become_administrator()
    browser.resize(1280, 960)
    browser.shows("#nodes", "Memory")  # it moves the rows below
    browser.press("Migrate web")
    browser.confirm("Migrate")
    browser.shows("#activity", "web: migrating, ")
    browser.shows("#survival", "All guests recover")
    browser.picture("cockpit")
