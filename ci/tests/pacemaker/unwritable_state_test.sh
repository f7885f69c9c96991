#!/bin/bash
# unwritable state: a guest whose disks change while its node's state directory is read-only or full
# leaves that node live, and never boots from an older disk. Exit codes as ci/lab.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
LAB=${XVM_TEST_LAB:-unwritable-state-$$}
# shellcheck source=ci/tests/pacemaker/two_node_steps.sh
. ci/tests/pacemaker/two_node_steps.sh
STATE=/var/lib/ha-xvm

remember() { within 120 boot web && boot web >"$BASE/boot"; }
is_kept_on() { runs_on web "$1" && [[ $(boot web) == "$(<"$BASE/boot")" ]]; }
writes_to() { runs_on web "$1" && on "$1" virsh domblklist web | grep "\.$2\$"; } # NODE SNAPSHOT
is_reported() { within 90 says 3 "n1: .*$1" n2 status; }
snapshot() { on n1 virsh snapshot-create-as web "$1" --disk-only && sleep 5; }
make_read_only() { on n1 mount --bind -o ro "$STATE" "$STATE" && is_reported Read-only; }
drains_live() { # SNAPSHOT
  says 0 'safe to reboot' n2 drain n1
  within 30 is_kept_on n2
  writes_to n2 "$1"
}

set_up() {
  ci/node domain web --disk "$(ci/node disk web)" | create web
  protect web
  remember
}
leaves_a_read_only_node() {
  make_read_only
  snapshot first
  drains_live first
}
returns_after_its_reboot() {
  lab kill n1
  lab heal n1
  within 180 on n1 sh -c 'crm_mon -1 | grep -x ".*Node n1: standby"'
  within 120 says 0 . n2 undrain n1
  within 60 is_kept_on n1
  says 0 . n1 restart --force web
  within 60 writes_to n1 first
}
fails_over_with_its_last_disk() {
  make_read_only
  snapshot second
  lab kill n1
  within 180 writes_to n2 second
  bring_back n1
  rests n2
  lab kill n2
  within 180 writes_to n1 second
  bring_back n2
}
leaves_a_full_node() {
  rests
  remember
  on n1 sh -ec "systemctl stop ha-xvm; cp -a $STATE /run/state
    mount -t tmpfs -o size=4m tmpfs $STATE; cp -a /run/state/. $STATE; systemctl start ha-xvm"
  says 0 . n1 restart --force web
  sleep 5
  remember
  fails on n1 dd if=/dev/zero of="$STATE/.filler" bs=4k status=none
  is_reported 'No space'
  snapshot third
  drains_live third
}
returns_after_its_repair() {
  on n1 rm "$STATE/.filler"
  within 120 says 0 . n2 undrain n1
  within 60 is_kept_on n1
  writes_to n1 third
  within 90 says 0 . n1 status
}
check 'a guest is protected' set_up
check 'after a snapshot, it leaves a node whose state is read-only' leaves_a_read_only_node
check 'it returns once that node has lost its memory, and boots there' returns_after_its_reboot
check 'it fails over from such a node, and back, with its last disk' fails_over_with_its_last_disk
check 'it leaves a node whose state is full' leaves_a_full_node
check 'it returns once there is space' returns_after_its_repair
exit $((FAILURES > 0))
