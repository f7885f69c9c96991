#!/bin/bash
# making_room: a failover for which other guests have to move, on nodes of 288 MiB. No node may ever
# have more than that. Exit codes as ci/lab: 3 where no cluster can be made.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
LAB=${XVM_TEST_LAB:-room-$$}
lab() { ci/lab --lab "$LAB" "$@"; }
on() { lab shell "$@"; }
BASE=$(mktemp -d)
POLL_S=2
# shellcheck source=ci/nodes/checks.sh
. ci/nodes/checks.sh

down_at_the_end lab down
lab up --guests '' "$@" || exit
XVM_LAB=$(lab folder)
export XVM_LAB

add() { # GUEST NODE MIB PRIORITY
  ci/node domain "$1" --memory-mib "$3" | on "$2" virsh define /dev/stdin
  on "$2" virsh start "$1"
  on "$2" xvm protect "$1" --priority "$4" --peer-uri 'qemu+tcp://%n/system' || (($? == 3))
}
runs_on() { on "$2" virsh list --name --state-running | grep -x "$1"; }
# Only small and important fit together.
watch_guests() {
  on "$1" systemd-run bash -c 'cd /run/libvirt/qemu
    while sleep 0.05; do echo *.xml; done >>/run/guests'
}
was_never_overfilled() {
  local node
  for node in n1 n2; do on "$node" sh -c 'uniq /run/guests && : >/run/guests'; done >"$BASE/seen"
  grep large "$BASE/seen"
  fails grep -E ' large|large.xml ' "$BASE/seen"
}
is_set_up() {
  add large n1 256 5
  add small n2 128 0
  add important n3 160 10
  on n1 xvm rule add only important n1 n3 --must
  on n1 xvm capacity on --reserve $(($(awk '/^MemTotal/ { print $2 }' /proc/meminfo) / 1024 - 288))
  watch_guests n1
  watch_guests n2
}
fails_over() {
  lab kill n3
  within 240 runs_on important n1
  within 120 runs_on large n2
  on n1 timeout 120 crm_resource --wait
  on n1 xvm history
  was_never_overfilled
}
guests_swap() {
  fails_over
  runs_on small n1
}
migration_fails() {
  lab heal n3
  on n1 xvm stop small
  within 180 on n1 xvm migrate important n3
  on n1 xvm migrate large n1
  lab migrations n2 refused
  fails_over
  on n1 xvm history large | grep 'has to make room'
}
has_mark() { on n1 cibadmin --query --scope configuration | grep -E "$1"; }
# small waits for the room of large, which Pacemaker does not see on n2 after the failure.
hold_keeps_its_room() {
  local process
  lab heal n3
  within 180 on n1 xvm migrate large n3 --dry-run
  lab migrations n3 refused
  on n1 xvm rule add only small n2 --must
  on n1 xvm start small --no-wait
  process=$(on n2 cat /run/libvirt/qemu/large.pid)
  on n1 crm_resource --resource large --move --node n3
  within 60 has_mark xvm-retry
  sleep 20
  on n1 crm_resource --resource large --clear
  within 120 fails has_mark 'xvm-retry|movable'
  [[ $(on n2 cat /run/libvirt/qemu/large.pid) == "$process" ]]
  was_never_overfilled
}
maintenance_keeps_its_room() {
  on n1 xvm rule add only large n2 --must
  on n1 xvm maintenance large on
  has_mark movable
  on n1 xvm set small priority=20
  grep 'would stop large' <(on n1 xvm maintenance large off 2>&1)
  runs_on large n2
  on n1 xvm maintenance large off --allow-stop
  within 120 runs_on small n2
  was_never_overfilled
}
# Pacemaker would rather move the other one, once the first is held.
one_of_two_makes_way() {
  add tiny n2 128 20
  on n1 xvm rule remove only small n2
  on n1 xvm set important priority=30
  on n1 xvm stop large
  on n1 xvm rule add only important n1 n2 --must
  lab kill n1
  within 240 runs_on important n2
  fails on n2 grep 'important.*small.*tiny' /run/guests
}
check 'three guests fill three nodes' is_set_up
check 'guests that swap nodes overfill neither' guests_swap
check 'a guest that cannot migrate away is not held in the way' migration_fails
check 'a guest that waits does not get the room of a held one' hold_keeps_its_room
check '... nor that of one in maintenance, whose end needs consent' maintenance_keeps_its_room
check 'of two guests that cannot migrate away, one is rebooted' one_of_two_makes_way
exit $((FAILURES > 0))
