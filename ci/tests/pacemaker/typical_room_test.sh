#!/bin/bash
# typical_room: on the typical cluster, the guests that have to make room for replica cannot
# migrate. Exit codes as ci/lab: 3 where no cluster can be made.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
LAB=${XVM_TEST_LAB:-typical-room-$$}
# shellcheck source=ci/tests/pacemaker/typical_steps.sh
. ci/tests/pacemaker/typical_steps.sh

nodes_have() { # MIB
  on n1 xvm capacity on --reserve $(($(awk '/^MemTotal/ { print $2 }' /proc/meminfo) / 1024 - $1))
}
# replica has 224 MiB, the others 96 each.
was_never_overfilled() {
  on n1 xvm history
  on n3 uniq /run/guests | tee "$BASE/seen" | grep web
  fails grep -E 'app.*replica.*web' "$BASE/seen"
  within 20 has_same_boot db
}
is_set_up() {
  on n1 xvm set db priority=10
  on n1 xvm set replica priority=5
  on n1 xvm migrate legacy n1 --allow-reboot || (($? == 3)) # its power is cut
  for guest in app web; do on n1 xvm migrate "$guest" n3; done
  is_released
  remember
  on n3 systemd-run bash -c 'cd /run/libvirt/qemu
    while sleep 0.05; do echo *.xml; done >>/run/guests'
  migrations refused n1
}
drain_reboots_nothing() {
  nodes_have 330
  grep 'has to make room on n3' <(on n1 xvm drain n2 2>&1)
  on n1 xvm drain n2 --allow-reboot --dry-run
  is_released
  was_never_overfilled
  for guest in app web; do within 20 has_same_boot "$guest"; done
}
failover_makes_room() {
  runs_on replica n2
  nodes_have 400
  lab kill n2
  within 300 runs_on replica n3
  for guest in app web; do within 180 console "$guest"; done
  within 120 fails has_mark
  within 60 has_address
  was_never_overfilled
}
check 'app and web share the only node that could take replica' is_set_up
check 'a drain overfills no node, and reboots no guest unasked' drain_reboots_nothing
check 'a failover overfills no node, and all guests run' failover_makes_room
exit $((FAILURES > 0))
