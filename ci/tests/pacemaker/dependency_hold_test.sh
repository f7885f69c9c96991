#!/bin/bash
# dependency_hold: migrations fail in the typical cluster. A held guest keeps its storage, later
# guests are not restarted, Pacemaker comes to rest, and no node is fenced. A guest that would be
# without its address is rebooted instead. Exit codes as ci/lab: 3 where no cluster can be made.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
LAB=${XVM_TEST_LAB:-dependency-hold-$$}
export XVM_LAB_SLOW_COPIES=yes
# shellcheck source=ci/tests/pacemaker/typical_steps.sh
. ci/tests/pacemaker/typical_steps.sh

bring_back() {
  local guest
  migrations accepted n2 n3
  standby n1 off
  is_released
  for guest in db app web; do runs_on "$guest" n1 || on n1 xvm migrate "$guest" n1; done
  remember
}

failed_move() {
  remember
  migrations refused n3
  fails on n1 xvm migrate db n3
  fails on n1 xvm migrate web n3
  is_released
  is_kept_on db n1 && is_kept_on app n1 && is_kept_on web n1 && has_address
}
one_node_refuses() {
  local guest
  prefer app n2
  prefer web n2
  migrations accepted n3
  migrations refused n2
  standby n1 on
  for guest in db app web; do is_kept_on "$guest" n3; done
  is_released
  has_address
  fails is_mounted n1
}
# The order is mandatory from here on. The migration of db then ends only after that of app, and
# Pacemaker would reboot app if it planned anew in between.
change_between_ordered_migrations() {
  bring_back
  on n1 cibadmin --modify --xml-text '<rsc_order id="app-after-db" kind="Mandatory"/>'
  on n1 crm_resource --resource app --set-parameter migrate_bandwidth --parameter-value 4
  on n1 timeout 120 crm_resource --wait
  standby n1 on
  within 120 is_copied app n1
  on n1 crm_attribute --name maintenance-note --update anything
  is_kept_on app n2
  is_released
  is_kept_on app n2
  on n1 crm_resource --resource app --set-parameter migrate_bandwidth --parameter-value 1000
  is_released
}
guest_in_maintenance() {
  on n1 xvm maintenance app on
  fails on n1 xvm drain n2 --allow-reboot --allow-stop 2>&1 | tee "$BASE/drain"
  on n1 xvm maintenance app off
  grep 'would stop images under app' "$BASE/drain"
  is_kept_on app n2
}
all_nodes_refuse() {
  bring_back
  migrations refused n2 n3
  standby n1 on
  within 120 was_rebooted web
  within 60 has_address
  on n1 crm_failcount --query --resource web --node "$(place web)" | grep 'value=0'
  on n1 xvm history web | grep 'could not be kept on n1: web-ip'
  grep 'it is held' <(on n1 xvm release db 2>&1)
  within 180 rests
  is_kept_on db n1 && is_kept_on app n1 && is_mounted n1 && is_unharmed
}
refreshed_and_killed() {
  on n1 crm_resource --refresh
  within 180 rests
  on n1 kill -KILL "$(on n1 pgrep --oldest --full '/ha-xvm/guest monitor$')"
  within 180 rests
  is_kept_on db n1 && within 20 has_same_boot app && is_mounted n1 && is_unharmed
}
through_maintenance_mode() {
  on n1 crm_attribute --name maintenance-mode --update true
  within 180 fails has_mark xvm-retry
  on n1 crm_attribute --name maintenance-mode --delete
  within 90 has_mark xvm-retry
  within 180 rests
  is_kept_on db n1 && within 20 has_same_boot app && is_mounted n1 && is_unharmed
}
repaired() {
  migrations accepted n2 n3
  on n2 xvm drain n1
  is_released
  is_kept_on db n3
  within 20 has_same_boot app
  fails is_mounted n1
}
# Without these two, nothing but its storage keeps Pacemaker on n2.
another_node_stops() {
  on n1 xvm stop replica web
  standby n1 off
  on n1 timeout 120 crm_resource --wait
  runs_on app n3 || on n1 xvm migrate app n3
  migrations refused n1 n2
  # It gets one more attempt when n2 stops, which a retry of the service could spend on n2.
  on n1 crm_resource --resource db --ban --node n2
  on n1 crm_resource --resource db --ban --node n3
  within 120 has_mark images-is-managed
  within 180 rests
  migrations accepted n1
  on n2 systemctl stop pacemaker
  fails is_mounted n2
  is_kept_on db n1
  is_released
  on n1 crm_resource --resource db --clear
  on n2 systemctl start pacemaker
  within 120 is_mounted n2
}
its_node_dies() {
  migrations refused n2 n3
  standby n1 on
  within 120 has_mark images-is-managed
  within 180 rests
  lab kill n1
  within 180 was_rebooted db
  lab witness db
}
check 'a failed xvm migrate disturbs neither a later guest nor an address' failed_move
check 'after a plain standby, all guests reach the node that accepts them' one_node_refuses
check 'a change of the cluster between two ordered migrations reboots nothing' \
  change_between_ordered_migrations
check 'a drain refuses to unmount the storage under a guest in maintenance' guest_in_maintenance
check 'if all refuse, guests keep their storage; one without its address is rebooted' \
  all_nodes_refuse
check 'they still do after a refresh of all resources, and a killed monitor' refreshed_and_killed
check '... and after maintenance-mode, which ends their holds' through_maintenance_mode
check 'after the repair, a second drain migrates them and unmounts the storage' repaired
check 'a node that stops unmounts the held storage, and is not fenced' another_node_stops
check 'a held guest fails over when its node dies' its_node_dies
exit $((FAILURES > 0))
