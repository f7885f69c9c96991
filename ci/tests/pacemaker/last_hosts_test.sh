#!/bin/bash
# last hosts: the loss of quorum makes Pacemaker unmount the storage of the typical cluster, but no
# unprotected guest on it is killed when hosts shut down. Exit codes as ci/lab: 3 where no cluster
# can be made.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
LAB=${XVM_TEST_LAB:-last-hosts-$$}
# shellcheck source=ci/tests/pacemaker/typical_steps.sh
. ci/tests/pacemaker/typical_steps.sh

on_storage() { # GUEST NODE SECONDS
  ci/node --lab "$LAB" disk "$1"
  start_by_hand "$1" "$2" "$3" --disk "/srv/cluster/images/$1.qcow2"
}
one_host_takes_nothing_along() {
  on n1 xvm stop --all || (($? == 3)) # legacy ignores the request
  on_storage asleep n2 5
  on_storage slow n3 8
  on n2 virsh suspend asleep
  on n2 systemctl reboot
  within 120 was_shut_down asleep n2
  within 60 fails is_mounted n2
  within 300 is_mounted n2
  runs_on slow n3
}
two_hosts_take_the_quorum_along() {
  start_by_hand diskless n3 5
  on n1 systemctl poweroff
  on n2 systemctl poweroff
  within 300 fails is_mounted n3
  was_shut_down slow n3
  runs_on diskless n3
}
check 'a host resumes a suspended guest to shut it down, and spares those of other hosts' \
  one_host_takes_nothing_along
check 'hosts that end the quorum wait for a guest on the one that stays' \
  two_hosts_take_the_quorum_along
exit $((FAILURES > 0))
