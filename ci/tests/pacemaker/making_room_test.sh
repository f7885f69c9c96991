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
check 'three guests fill three nodes' is_set_up
check 'guests that swap nodes overfill neither' guests_swap
check 'a guest that cannot migrate away is not held in the way' migration_fails
exit $((FAILURES > 0))
