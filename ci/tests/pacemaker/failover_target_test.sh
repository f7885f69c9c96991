#!/bin/bash
# failover target: in the typical cluster, a node dies while another one is sick, or is the target
# of a copy. Exit codes as ci/lab: 3 where no cluster can be made.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
LAB=${XVM_TEST_LAB:-failover-target-$$}
export XVM_LAB_SLOW_COPIES=yes
# shellcheck source=ci/tests/pacemaker/typical_steps.sh
. ci/tests/pacemaker/typical_steps.sh

has_aborted() { on n1 journalctl -u ha-xvm | grep 'db: aborting.*cannot run beside it'; }
returns() { lab heal "$1" && within 180 is_mounted "$1"; }

sick_node_is_passed_over() {
  remember
  prefer legacy n2
  on n2 mount --bind -o ro /var/lib/ha-xvm /var/lib/ha-xvm
  within 60 has_mark unhealthy-n2-for-legacy
  lab kill n3
  within 240 runs_on legacy n1
  fails logged 'Initiating start operation legacy_start_0 .*on n2'
  within 30 fails has_mark
  returns n3
}
ban_gives_way() {
  within 60 has_mark unhealthy-n2-for-web
  on n1 xvm migrate web n2 --allow-stop --dry-run
  on n2 systemctl stop ha-xvm
  within 30 fails has_mark
  on n2 systemctl start ha-xvm
  within 60 has_mark unhealthy-n2-for-web
  on n2 umount --lazy /var/lib/ha-xvm
  within 30 fails has_mark
}
copy_gives_way() {
  parameter replica migrate_bandwidth 1000
  parameter db migrate_downtime 15000
  parameter db migrate_bandwidth 1
  fails on n1 timeout 8 xvm migrate db n3
  within 60 is_copied db n1
  lab kill n2
  within 60 has_aborted
  # Then Pacemaker has the two change places.
  within 240 logged 'Initiating migrate_to operation db_'
  within 60 is_copied db n1
  on n1 virsh migrate-setspeed db 1000
  is_kept_on db n3
  within 240 runs_on replica n1
  within 120 fails has_mark
  (($(on n1 xvm history replica | grep -cE 'failed over|restarted') == 1))
  has_same_boot app
  has_same_boot web
}
ban_reboots_no_guest() {
  local guest
  returns n2
  on n1 xvm stop --force replica
  on n1 xvm stop --force legacy
  parameter db migrate_bandwidth 1000
  on n2 mount --bind -o ro /var/lib/ha-xvm /var/lib/ha-xvm
  within 60 has_mark unhealthy-n2-for-web
  # shellcheck disable=SC2016 # for the shell of that node
  on n1 sh -ec 'cibadmin --query >/tmp/cib.xml
    for node in n1 n3; do CIB_file=/tmp/cib.xml crm_standby --node $node --update on; done
    CIB_file=/tmp/cib.xml cibadmin --query --scope nodes |
      cibadmin --modify --scope nodes --xml-pipe'
  for guest in db app web; do is_kept_on "$guest" n2; done
  within 120 fails has_mark
  within 60 has_address
}
failover_is_no_migration() {
  local command code=0
  on n2 umount --lazy /var/lib/ha-xvm
  standby n1 off
  standby n3 off
  within 120 is_mounted n1
  within 120 is_mounted n3
  parameter db migrate_bandwidth 1
  on n1 xvm migrate db n1 >"$BASE/said" 2>&1 &
  command=$!
  within 120 is_copied db n2
  prefer db n1
  lab kill n2
  wait "$command" || code=$?
  cat "$BASE/said"
  grep 'db is on n1, but it was rebooted' "$BASE/said"
  ((code == 3))
}
check 'a guest fails over past a sick node that it prefers' sick_node_is_passed_over
check 'the ban ends with the fault, or with the service' ban_gives_way
check 'a copy gives way to the failover of a guest that must stay apart' copy_gives_way
check 'guests migrate to a sick node when all others go to standby at once' ban_reboots_no_guest
check 'xvm migrate tells of the reboot if its source dies' failover_is_no_migration
exit $((FAILURES > 0))
