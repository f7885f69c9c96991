#!/bin/bash
# screenshot.sh: renews docs/manual/cockpit.png, from the real page on a cluster of its own.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../.."
# shellcheck source=cockpit/tests/cockpit_lab.sh
. cockpit/tests/cockpit_lab.sh
cockpit_up cockpit-screenshot db,mail,web,wiki

on n1 xvm stop wiki
browse manual_picture.py docs/manual
(($(stat -c %s docs/manual/cockpit.png) < 150000)) || { echo 'the picture is too large' && exit 1; }
