#!/bin/bash
# left_behind: Pacemaker exits under held guests of the typical cluster, and one of them fails.
# Another is shut down cleanly if that risks no third, and nothing waits for a node where only
# Corosync runs. Exit codes as ci/lab.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
LAB=${XVM_TEST_LAB:-left-behind-$$}
export XVM_LAB_SLOW_COPIES=yes
# shellcheck source=ci/tests/pacemaker/typical_steps.sh
. ci/tests/pacemaker/typical_steps.sh

is_online() { on n3 crm_mon -1 | grep "Online: .*$1"; }
was_shut_down() {
  grep -a "$(<"$BASE/$1")" "$FOLDER/nodes/n1/log/$1.console" | grep -a 'power button'
  lab witness "$1"
}
leave_behind() {
  remember
  parameter db migrate_bandwidth 1
  on n1 crm_resource --resource db --ban --node n1
  within 120 is_copied db n1
  on n1 xvm migrate db --cancel
  within 90 rests
  has_mark xvm-stay
  on n1 systemctl kill --kill-who=main pacemaker
  within 120 fails is_online n1
}
order_after_db() {
  on n1 cibadmin --modify --allow-create --scope constraints \
    --xml-text "<rsc_order id='$1-after-db' first='db' then='$1' kind='Mandatory'/>"
}

all_run_on() {
  order_after_db app
  leave_behind
  sleep 30
  grep 'start pacemaker on n1' <(on n3 xvm status)
  is_kept_on db n1 && is_kept_on app n1 && is_unharmed
}
set_mode_of_db() {
  # shellcheck disable=SC2016 # for the shell on the node
  on n1 sh -c '(sleep 2; echo "mode $1"; sleep 1) >"$(virsh ttyconsole db)"' sh "$1"
}
make_disk() { on "$1" truncate -s 1M /srv/local.img; }
has_local_disk() {
  make_disk n1
  on n1 virsh attach-disk db /srv/local.img vdx --cache none
  on n1 virsh destroy app
  sleep 60
  is_kept_on db n1
}
later_guest_fails() {
  set_mode_of_db ignore
  make_disk n2
  make_disk n3
  within 90 grep -a 'power button, mode=ignore' "$FOLDER/nodes/n1/log/db.console"
  sleep 120
  is_kept_on db n1
  set_mode_of_db normal
  within 240 was_rebooted db
  within 120 was_rebooted app
  was_shut_down db
  on n3 xvm history db | grep 'could not be kept on n1: Pacemaker has exited'
  is_unharmed
}
is_managed() { fails grep "$1.*unmanaged" <(on n3 crm_mon -1r); }
beside_pending_node() {
  on n3 xvm restart app
  on n3 xvm migrate app n2
  on n3 xvm migrate app n3
  remember
  migrations refused n2
  on n3 crm_resource --resource app --ban --node n3
  within 60 fails is_managed app
  on n3 crm_resource --resource app --clear
  within 50 is_managed app
  migrations accepted n2
  is_kept_on app n3
  fails on n3 journalctl --unit ha-xvm --grep 'crm_resource timed out'
}
# web has last migrated from that node.
maintenance_and_release() {
  remember
  on n3 xvm maintenance web on
  on n3 xvm maintenance web off
  within 90 is_managed web
  on n3 xvm release app --to VirtualDomain
  on n3 xvm take-over --from VirtualDomain
  on n3 xvm release replica
  on n3 timeout 120 crm_resource --wait
  is_managed web
  is_managed app
  within 20 has_same_boot web
  within 20 has_same_boot app
  within 20 runs_on replica n2
  is_unharmed
}
node_returns() {
  local guest
  on n1 systemctl start pacemaker
  within 120 is_online n1
  on n1 crm_resource --resource db --clear
  parameter db migrate_bandwidth 1000
  for guest in db app web; do on n1 xvm migrate "$guest" n1; done
  is_released
}
guest_with_address_fails() {
  order_after_db web
  leave_behind
  on n1 systemctl stop corosync
  on n1 virsh destroy web
  sleep 60
  is_kept_on db n1 && is_kept_on app n1
}
last_dependent_stops() {
  local guest
  on n1 virsh shutdown app
  for guest in db app web; do within 400 was_rebooted "$guest"; done
  within 120 has_address
  was_shut_down db
}
check 'guests that are left behind run on' all_run_on
check 'also if the later one fails, while no other node could boot the first' has_local_disk
check 'then both boot elsewhere, after a slow shutdown, while Corosync runs there' later_guest_fails
check 'jobs and holds do not wait for that node' beside_pending_node
check 'nor do maintenance, release and take-over' maintenance_and_release
check 'guests migrate back once it has returned' node_returns
check 'no running dependent is stopped for a failed one' guest_with_address_fails
check 'an address gets the node fenced only after its guests are off' last_dependent_stops
exit $((FAILURES > 0))
