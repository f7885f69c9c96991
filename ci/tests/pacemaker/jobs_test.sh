#!/bin/bash
# jobs: in the typical cluster, the commands of xvm copy and shut down outside Pacemaker's
# transitions, while other things happen. Exit codes as ci/lab: 3 where no cluster can be made.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
LAB=${XVM_TEST_LAB:-jobs-$$}
export XVM_LAB_SLOW_COPIES=yes
# shellcheck source=ci/tests/pacemaker/typical_steps.sh
. ci/tests/pacemaker/typical_steps.sh

is_idle() { on n1 crmadmin --status "$(on n1 crmadmin --dc_lookup --quiet 2>&1)" | grep S_IDLE; }
is_clean() { fails grep -E 'Failed|FAILED|unmanaged' <(on n1 crm_mon --one-shot --inactive); }
is_known_on() { on n1 crm_resource --locate --resource "$1" | grep -w "$2"; }
is_in_standby() { on n1 crm_standby --node "$1" --query | grep 'value=on'; }
is_active() { lab status | grep " $1 running"; }
all_are_kept() {
  local guest
  for guest in db app web; do within 20 has_same_boot "$guest"; done
  is_released
  is_clean
}
# The command is ended, and its job goes on.
begin_copy() { # TARGET
  local source
  source=$(place app)
  fails on n1 timeout 8 xvm migrate app "$1"
  within 60 is_copied app "$source"
}
finish_copy() { on "$1" virsh migrate-setspeed app 1000; }
block_pacemaker() {
  on n1 crm_resource --resource legacy --meta -p target-role -v Stopped
  within 30 fails is_idle
}
unblock_pacemaker() { on n1 timeout 90 xvm stop --force legacy; }

ordered_guests_migrate() {
  remember
  on n1 cibadmin --modify --xml-text '<rsc_order id="app-after-db" kind="Mandatory"/>'
  on n1 xvm stop replica
  on n2 xvm migrate db n3
  on n2 xvm migrate db n1
  all_are_kept
  (($(on n1 xvm history db | grep -c 'migrated from') == 2))
}
all_nodes_refuse() {
  migrations refused n2 n3
  fails on n2 xvm drain n1
  is_clean
  fails is_in_standby n1
  has_address
  grep 'waits to leave n1' <(on n1 xvm status web)
  fails on n1 xvm migrate legacy n1 --allow-reboot
  fails logged 'Result of migrate_to.*error'
}
one_node_refuses() {
  migrations accepted n3
  on n2 xvm drain n1
  is_in_standby n1
  fails is_mounted n1
  runs_on web n3 && has_address
  migrations accepted n2
  on n2 xvm undrain n1
  all_are_kept
  runs_on db n1 && runs_on app n1 && runs_on web n1
}
copy_goes_on() {
  parameter legacy stop_grace 400
  parameter app migrate_downtime 15000
  parameter app migrate_bandwidth 1
  begin_copy n2
  within 10 is_idle
  on n1 crm_resource --refresh --resource app --force
  on n1 timeout 60 crm_resource --wait
  is_clean
  on n2 xvm reconcile app
  on n1 systemctl kill --kill-who=main --signal=KILL ha-xvm
  on n1 virsh destroy web
  within 30 is_active web
  is_copied app n1
  finish_copy n1
  within 90 is_known_on app n2
  within 120 was_rebooted web
  boot web >"$BASE/web"
  on n1 crm_resource --cleanup --resource web
  all_are_kept
}
names_cancellation() { grep 'cancelled: .* --cancel on n3' <(on n1 xvm history app); }
copy_is_cancelled() {
  begin_copy n1
  on n2 timeout 30 xvm migrate app n1 --no-wait --reason again
  on n3 xvm jobs | grep -E 'app +migrate +migrating .* on n1 +-$'
  on n3 xvm migrate app --cancel
  within 30 names_cancellation
  all_are_kept
  runs_on app n2
}
drain_is_cancelled() {
  on n1 xvm drain n2 --allow-reboot &
  within 60 is_copied app n2
  on n3 xvm migrate app --cancel
  fails wait $!
  fails on n1 xvm release app
  on n1 xvm undrain n2
  all_are_kept
  runs_on app n2
}
stop_ends_foreign_copy() {
  on n1 crm_resource --move --resource app --node n1
  within 60 is_copied app n2
  on n3 timeout 60 xvm stop app
  grep 'stopped on n2' <(on n1 xvm history app)
  on n1 crm_resource --move --resource app --node n2
  on n1 xvm start app
  on n1 crm_resource --clear --resource app
  within 120 was_rebooted app
  boot app >"$BASE/app"
  all_are_kept
}
pacemaker_joins() {
  begin_copy n1
  on n1 crm_resource --move --resource app --node n1
  sleep 10
  finish_copy n2
  on n1 timeout 120 crm_resource --wait
  on n1 crm_resource --clear --resource app
  all_are_kept
  runs_on app n1
}
target_closes() {
  begin_copy n2
  standby n2 on
  within 60 fails is_mounted n2
  within 60 fails has_mark
  standby n2 off
  on n1 timeout 120 crm_resource --wait
  is_kept_on app n1 && is_clean
}
method_is_killed() {
  begin_copy n2
  on n1 systemctl kill --signal=KILL ha-xvm
  sleep 25
  finish_copy n1 || true
  within 120 fails has_mark
  within 20 has_same_boot app && is_known_on app "$(place app)" && is_clean
}
target_closes_after_arrival() {
  parameter app migrate_bandwidth 1000
  on n1 xvm migrate app n1
  parameter app migrate_bandwidth 1
  begin_copy n2
  block_pacemaker
  finish_copy n1
  within 60 runs_on app n2
  standby n2 on
  within 30 has_mark images-is-managed
  on n1 crm_resource --resource app --set-parameter migrate_bandwidth --parameter-value 1000
  unblock_pacemaker
  within 240 fails is_mounted n2
  within 20 has_same_boot app
  standby n2 off
  within 120 fails has_mark
}
# The source's service stands still, so Pacemaker is idle and knows of no guest on the target.
target_closes_before_telling() {
  local source
  source=$(place app)
  parameter app migrate_bandwidth 1
  begin_copy n2
  on "$source" systemctl kill --kill-who=main --signal=STOP ha-xvm
  finish_copy "$source"
  within 60 runs_on app n2
  on n1 crm_resource --refresh --resource xvm-job-target-n2 --node n2
  standby n2 on
  sleep 6
  on "$source" systemctl kill --kill-who=main --signal=CONT ha-xvm
  is_mounted n2
  logged 'Initiating stop operation xvm-job-target-n2'
  on n1 crm_resource --resource app --set-parameter migrate_bandwidth --parameter-value 1000
  within 240 fails is_mounted n2
  within 20 has_same_boot app
  standby n2 off
  within 120 fails has_mark
  is_unharmed
  on n1 xvm start legacy
}
is_shown_enabled() { grep "^$1 " <(on n2 xvm status --brief) | grep -v disabled; }
dependents_stop_first() {
  on n1 xvm stop db web
  on n1 xvm history | grep -oE '(app|db) +stopped on' | tail -n 2 | cut -c1-2 | xargs | grep 'ap db'
  within 30 fails has_mark
  on n1 xvm start db web
  remember
  on n1 xvm restart db &
  while kill -0 $! 2>/dev/null; do is_shown_enabled db; done
  wait $!
  within 120 was_rebooted db && within 120 was_rebooted app && has_address && is_clean
}
maintenance_ends() {
  local actions
  actions=$(logged 'Result of (start|stop) operation for web-ip' | wc -l)
  on n1 xvm maintenance web on
  on n1 xvm maintenance web off
  is_released && is_clean
  (($(logged 'Result of (start|stop) operation for web-ip' | wc -l) == actions))
}
pacemaker_stops() {
  remember
  on n1 xvm migrate web n2
  migrations refused n1
  parameter legacy stop_grace 5
  on n2 systemctl stop pacemaker
  is_kept_on web n3
  migrations accepted n1
  on n2 systemctl start pacemaker
  within 120 is_mounted n2
  fails has_mark '"xvm-drain"|xvm-job'
}
undrain_while_pacemaker_stops() {
  local aborts
  on n1 xvm migrate app n2
  parameter app migrate_bandwidth 1
  aborts=$(on n2 journalctl -u ha-xvm | grep -c aborting)
  on n1 xvm drain n2 --no-wait
  within 60 is_copied app n2
  on n2 systemctl stop pacemaker &
  within 30 has_mark awaited
  on n1 xvm undrain n2 --stay --no-wait
  sleep 5
  finish_copy n2
  wait $!
  (($(on n2 journalctl -u ha-xvm | grep -c aborting) == aborts))
  within 20 has_same_boot app
  on n2 systemctl start pacemaker
  within 120 is_mounted n2
}
source_dies() {
  on n1 xvm migrate legacy n2 --allow-reboot || (($? == 3))
  on n1 xvm migrate legacy n3 --allow-reboot || (($? == 3))
  parameter legacy stop_grace 400
  on n1 xvm stop legacy --no-wait
  within 30 has_mark shutting-down
  within 10 is_idle
  lab kill n3
  within 180 was_rebooted web
  within 60 fails has_mark
  fails console legacy
}
check 'a guest migrates, and the one after it keeps running' ordered_guests_migrate
check 'a guest keeps its address when its maintenance ends' maintenance_ends
check 'a drain that all nodes refuse leaves no failure, hold or standby' all_nodes_refuse
check 'repeated, it finds the node that accepts; undrain brings all back' one_node_refuses
check 'a copy outlasts probes, a killed service and the restart of a crashed guest' copy_goes_on
check 'a repeated command joins it, and it can be cancelled' copy_is_cancelled
check 'a drain that may reboot leaves a guest whose copy was cancelled' drain_is_cancelled
check 'xvm stop does not wait for a copy that Pacemaker began' stop_ends_foreign_copy
check 'a move by Pacemaker to the same node joins it' pacemaker_joins
check 'a standby of its target ends it' target_closes
check 'its killed method leaves the guest running' method_is_killed
check 'a guest keeps its storage on a target that closes before Pacemaker has caught up' \
  target_closes_after_arrival
check '... and on one that closes before Pacemaker is told' target_closes_before_telling
check 'what is ordered after a guest stops before it, and returns' dependents_stop_first
check 'a node where Pacemaker stops tries each target' pacemaker_stops
check '... and goes on with a drain that is called off' undrain_while_pacemaker_stops
check 'a guest whose node dies during xvm stop stays off, and the others fail over' source_dies
exit $((FAILURES > 0))
