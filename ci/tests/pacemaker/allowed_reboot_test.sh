#!/bin/bash
# allowed_reboot: in the typical cluster, --allow-reboot has the same effect whether or not its
# command waits. Exit codes as ci/lab: 3 where no cluster can be made.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
LAB=${XVM_TEST_LAB:-allowed-reboot-$$}
export XVM_LAB_SLOW_COPIES=yes
# shellcheck source=ci/tests/pacemaker/typical_steps.sh
. ci/tests/pacemaker/typical_steps.sh

is_in_standby() { on n1 crm_standby --node "$1" --query | grep 'value=on'; }
is_rebooted_on() { within 180 runs_on "$1" "$2" && within 60 was_rebooted "$1"; }

an_aborted_copy_is_no_failure() {
  remember
  on n1 xvm stop replica
  parameter app migrate_bandwidth 1
  on n2 xvm migrate app n2 --allow-reboot --no-wait
  within 60 is_copied app n1
  on n1 virsh domjobabort app
  is_released
  is_kept_on app n1
}
a_migration_reboots_by_itself() {
  migrations refused n1 n2 n3
  fails on n2 xvm migrate web n2
  is_kept_on web n1
  on n2 xvm migrate web n2 --allow-reboot --no-wait --reason 'no other way'
  is_rebooted_on web n2
  is_released
  has_address
  on n1 xvm history web | grep 'no other way'
}
a_waiting_command_tells_of_it() {
  local code=0
  remember
  on n3 xvm migrate web n1 --allow-reboot 2>"$BASE/said" || code=$?
  grep 'web is on n1, but it was rebooted' "$BASE/said"
  ((code == 3))
  is_rebooted_on web n1
}
a_drain_reboots_by_itself() {
  local guest
  remember
  on n2 xvm drain n1 --allow-reboot --no-wait
  within 300 is_in_standby n1
  for guest in db app web; do
    within 120 was_rebooted "$guest"
    lab witness "$guest"
  done
  is_released
}

check 'a copy that a person aborts leaves its guest running' an_aborted_copy_is_no_failure
check 'a failed migration ends in the reboot, although no command waits' \
  a_migration_reboots_by_itself
check 'a command that waits tells of that reboot' a_waiting_command_tells_of_it
check 'a drain that all nodes refuse ends in a standby, although no command waits' \
  a_drain_reboots_by_itself
exit $((FAILURES > 0))
