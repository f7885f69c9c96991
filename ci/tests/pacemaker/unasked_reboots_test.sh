#!/bin/bash
# unasked_reboots: neither a "should" rule nor the end of a maintenance reboots legacy, which cannot
# migrate. Exit codes as ci/lab: 3 where no cluster can be made.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
LAB=${XVM_TEST_LAB:-unasked-reboots-$$}
# shellcheck source=ci/tests/pacemaker/typical_steps.sh
. ci/tests/pacemaker/typical_steps.sh

colocate() { # ID GUEST PARTNER SCORE
  on n1 cibadmin --create --scope constraints \
    --xml-text "<rsc_colocation id='$1' rsc='$2' with-rsc='$3' score='$4'/>"
}
legacy_is_kept() { runs_on legacy n3 && has_same_boot legacy; }

stored_rule_loses_its_influence() {
  remember
  runs_on legacy n3
  boot legacy >"$BASE/legacy"
  on n1 xvm migrate web n1
  on n1 xvm migrate app n1
  on n1 cibadmin --modify --xml-text '<cib validate-with="pacemaker-3.5"/>'
  colocate xvm-rule-web-apart-legacy web legacy -20
  within 60 has_mark 'influence="false"'
  on n2 cibadmin --query | grep 'validate-with="pacemaker-3.6"'
}
would_go_to() { on n1 crm_simulate --live-check --run --node-fail n3 | grep "legacy.*n3 -> $1"; }
partner_is_guided() {
  within 60 has_mark 'xvm-room-for-legacy.*node="n2"'
  would_go_to n2
  on n1 xvm migrate web n2
  within 60 would_go_to n1
}
broken_rule_moves_nobody() {
  on n1 xvm migrate web n3
  is_released
  legacy_is_kept
  on n1 xvm rule remove apart web legacy
  within 60 fails has_mark xvm-room-for
}
refuses_to_end_maintenance() {
  fails on n1 xvm maintenance app off >"$BASE/said" 2>&1
  cat "$BASE/said"
  grep "$1" "$BASE/said"
}
move_by_hand() {
  on "$1" virsh migrate --live --persistent --undefinesource app "qemu+tcp://$2/system"
}
guest_is_moved_to_a_silent_node() {
  colocate legacy-apart-from-app legacy app -INFINITY
  on n1 xvm maintenance app on
  move_by_hand n1 n3
  on n3 systemctl kill --kill-who=main --signal=STOP libvirtd
  local code=0
  refuses_to_end_maintenance 'app may run on n3.*would reboot legacy' || code=$?
  on n3 systemctl kill --kill-who=main --signal=CONT libvirtd
  ((code == 0))
  refuses_to_end_maintenance 'would reboot legacy'
  move_by_hand n3 n2
  on n1 xvm maintenance app off
  is_released
  is_kept_on app n2
  legacy_is_kept
}
# The chain is web, app, legacy. The service derives the stickiness anew when a tool has set it.
stop_in_a_chain_moves_nobody() {
  on n1 xvm migrate web n1
  on n1 xvm rule remove legacy-apart-from-app
  on n1 xvm rule add apart app legacy --must
  on n1 xvm rule add apart web app
  on n1 crm_resource --resource legacy --meta --set-parameter resource-stickiness \
    --parameter-value 150
  within 60 has_mark 'legacy-xvm-stickiness[.]1450[.]150'
  on n1 xvm stop app
  is_released
  legacy_is_kept
  on n1 xvm start app
  on n1 xvm rule add apart db legacy
  on n1 xvm rule add apart db legacy --must
  is_released
  legacy_is_kept
}
check 'a rule of 1.2.0 loses its influence, also under an old schema' \
  stored_rule_loses_its_influence
check 'the failover of its partner still heeds it' partner_is_guided
check 'once it is broken, it moves nobody' broken_rule_moves_nobody
check 'a maintenance does not end while a silent node may have the guest' \
  guest_is_moved_to_a_silent_node
check 'the stop of one guest in a chain of rules moves no other' stop_in_a_chain_moves_nobody
exit $((FAILURES > 0))
