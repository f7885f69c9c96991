#!/bin/bash
# capacity: tools that know nothing of capacity rewrite the configuration of two full nodes, and no
# guest is rebooted. Then a node fails, and a priority has to hold in a group. Exit codes as ci/lab:
# 3 where no cluster can be made.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
LAB=${XVM_TEST_LAB:-capacity-$$}
# shellcheck source=ci/tests/pacemaker/two_node_steps.sh
. ci/tests/pacemaker/two_node_steps.sh

has() { on n2 cibadmin --query --xpath "$1"; }
remove() { on n2 cibadmin --delete-all --force --xpath "$1"; }
has_amounts() { has "//node[@uname='$1']//nvpair[@name='xvm-memory'][@value=200]"; }
# A stop restores the amounts before it takes its hold.
is_released() {
  fails has "//lrm_rsc_op[@operation='stop'][@op-status='-1'] |
    //configuration//*[contains(@id, '.xvm-re') or contains(@id, 'movable')]" >/dev/null
}
boots() { for guest; do within 60 boot "$guest"; done; }
all_are_kept() {
  rests
  within 180 is_released
  rests
  diff "$BASE/boots" <(boots db app toy)
  [[ -z $(find "$XVM_LAB"/nodes/*/log -name waiting.console -size +0) ]]
}
# From Pacemaker 2.1.6 on, not even a stop is tried.
has_transient_amounts() { ! on n2 crm_mon --version | grep -F 2.1.5; }
await_copies() {
  has_transient_amounts || return 0
  for node in n1 n2; do
    within 60 has "//node_state[@uname='$node']//utilization/nvpair[@value=200]"
  done
}
stops_were_tried() {
  grep -a 'Initiating stop operation' "$XVM_LAB"/nodes/*/cluster-log/pacemaker.log
}

is_off_by_default() {
  for guest in db app; do ci/node domain "$guest" | create "$guest"; done
  ci/node domain toy --memory-mib 192 | on n2 virsh create /dev/stdin
  ci/node domain waiting | on n2 virsh define /dev/stdin
  protect --all
  says 0 'Capacity is off' n1 capacity
  fails has "//nvpair[@name='placement-strategy']"
}
is_switched_on() {
  on n1 xvm rule add after app db --must
  on n1 xvm capacity on --reserve $(($(awk '/^MemTotal/ { print $2 }' /proc/meminfo) / 1024 - 200))
  on n1 xvm set waiting priority=-1
  on n1 crm_resource --resource waiting --meta --delete-parameter target-role
  within 60 has_amounts n2
  rests
  boots db app toy >"$BASE/boots"
  fails grep xvm-memory <(on n1 crm configure verify 2>&1)
}
amounts_are_removed() {
  await_copies
  remove '/cib/configuration/nodes/*/*'
  for node in n1 n2; do within 180 has_amounts "$node"; done
  all_are_kept
  ! has_transient_amounts || fails stops_were_tried
}
older_amounts_are_put_back() {
  on n2 crm_attribute --node n2 --utilization --name xvm-memory --update 100
  within 180 has_amounts n2
  all_are_kept
}
# db and toy do not fit on one node.
priority_holds_in_a_group() {
  on n1 xvm stop app waiting
  on n1 crm --force configure group shop db
  rests
  says '[03]' 'shop takes the priority 10' n1 set db priority=10
  fails grep xvm-derived <(on n1 crm configure verify 2>&1)
  lab kill n1
  within 240 runs_on db n2
  fails console toy
  bring_back n1
  within 240 runs_on toy n1
}
options_are_removed_too() {
  local before
  rests
  within 180 is_released
  before=$(boots db toy)
  await_copies
  remove "//nodes//utilization | //cluster_property_set[@id='ha-xvm-capacity']"
  within 120 fails has "//nvpair[@name='placement-strategy']"
  within 120 fails has "//nvpair[@name='xvm-memory' or contains(@id, 'xvm-derived')]"
  within 180 is_released
  rests
  [[ $(boots db toy) == "$before" ]]
}
check 'xvm protect leaves capacity off' is_off_by_default
check 'it is switched on, and crmsh knows all options' is_switched_on
check 'the nodes lose their amounts, and no guest stops or starts' amounts_are_removed
check '... nor for amounts from an earlier time' older_amounts_are_put_back
check 'a priority holds in a group' priority_holds_in_a_group
check 'without its options, capacity goes off and stops no guest' options_are_removed_too
exit $((FAILURES > 0))
