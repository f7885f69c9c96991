#!/bin/bash
# ticket: a guest stops when its site loses the ticket, whatever holds or migrates it.
# Exit codes as ci/lab: 3 where no cluster can be made.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
LAB=${XVM_TEST_LAB:-ticket-$$}
export XVM_LAB_SLOW_COPIES=yes
# shellcheck source=ci/tests/pacemaker/two_node_steps.sh
. ci/tests/pacemaker/two_node_steps.sh

ticket() { on n1 crm_ticket --ticket site --force "$1"; }
is_held() { on n1 cibadmin --query --scope resources | grep "is-managed"; }
copies() { on n1 virsh domjobinfo web | grep 'Data processed'; }
is_off() { fails grep web <(on n1 virsh list --name && on n2 virsh list --name || echo web); }
is_home() {
  on n1 crm_standby --node n1 --delete
  on n1 crm_resource --resource web --clear
  on n1 crm_standby --node n2 --update on
  ticket --grant
  within 180 runs_on web n1
  on n1 crm_standby --node n2 --delete
  rests
}
stops_without_ticket() {
  local began=$SECONDS
  ticket --revoke
  within 60 is_off
  echo "off after $((SECONDS - began)) s"
  within 90 fails is_held
  rests
  fails grep -i n1 <(on n2 stonith_admin --history n1)
}

set_up() {
  ci/node domain web | create web
  protect web
  ticket --grant
  on n1 cibadmin --create --scope constraints \
    --xml-text "<rsc_ticket id='needs' rsc='web' ticket='site'/>"
  says 0 . n1 set web migrate_bandwidth=1
}
ends_a_hold() {
  on n1 crm_standby --node n1 --update on
  within 60 copies
  says '[03]' . n1 migrate web --cancel
  is_held
  stops_without_ticket
}
ends_a_job() {
  is_home
  on n1 timeout 10 xvm migrate web n2 || true
  within 60 copies
  stops_without_ticket
}
ends_a_migration_of_pacemaker() {
  is_home
  on n1 crm_resource --resource web --move --node n2
  within 60 copies
  stops_without_ticket
}
check 'a guest that migrates slowly needs a ticket' set_up
check 'its loss ends a hold' ends_a_hold
check '... a job' ends_a_job
check '... and a migration that Pacemaker runs' ends_a_migration_of_pacemaker
exit $((FAILURES > 0))
