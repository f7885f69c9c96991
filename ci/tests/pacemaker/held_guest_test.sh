#!/bin/bash
# held_guest: xvm switch and its --cancel are killed half-way, and the node of a guest that the
# agent holds stops or dies. No guest stays unmanaged or bound, and none is rebooted for nothing.
# Exit codes as ci/lab: 3 where no cluster can be made.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
LAB=${XVM_TEST_LAB:-held-guest}
export XVM_LAB_SLOW_COPIES=yes
lab() { ci/lab --lab "$LAB" "$@"; }
on() { lab shell "$@"; }
BASE=$(mktemp -d)
POLL_S=1
# shellcheck source=ci/nodes/checks.sh
. ci/nodes/checks.sh

down_at_the_end lab down
lab up --nodes 2 "$@" || exit

place() { lab status | awk '/ web running/ { print $1 }'; }
boot() { lab status | sed -nE 's/.* web running \(boot ([0-9a-f]{8}),.*/\1/p'; }
has_booted() { [[ -n $(boot) ]]; }
runs_on() { [[ $(place) == "$1" ]]; }
configured() { on "$AWAY" cibadmin --query --scope configuration | grep -F "$1"; }
settled() { on "$AWAY" timeout 240 crm_resource --wait; }
has_same_boot() {
  [[ $(boot) != "$BOOT" ]] || return 0
  echo "it was in boot $BOOT:" && lab status
  on "$AWAY" journalctl --no-pager --lines 60 --grep web
  return 1
}
is_alive_on() { within 240 runs_on "$1" && settled && has_same_boot; }
copies() { on "$HERE" virsh domjobinfo web | grep 'Data processed'; }
is_online() { on "$AWAY" crm_mon -1 | grep "Online: .*$1"; }
look() {
  within 120 has_booted
  HERE=$(place) BOOT=$(boot) AWAY=n1
  [[ $HERE != n1 ]] || AWAY=n2
  settled
}
hold() {
  on "$AWAY" crm_standby --node "$HERE" --update on
  within 60 copies
  on "$AWAY" xvm switch web --cancel
  configured .xvm-stay
  is_alive_on "$HERE"
}
rejoin() {
  on "$AWAY" crm_standby --node "$HERE" --delete
  on "$HERE" systemctl start pacemaker
  within 120 is_online "$HERE"
}

# After a failed migration, the target's monitor can raise its fail count just after the refresh.
late_fail_count() {
  look
  on "$AWAY" systemctl kill --signal STOP ha-xvm
  on "$AWAY" attrd_updater --name 'last-failure-web#monitor_1000' --update "$(date +%s)"
  on "$AWAY" attrd_updater --name 'fail-count-web#monitor_1000' --update 1000000
  local is_shown=yes
  within 30 shows_ban || is_shown=no
  on "$AWAY" systemctl kill --signal CONT ha-xvm
  within 150 fails has_fail_count
  [[ $is_shown == yes ]]
  is_alive_on "$HERE"
}
shows_ban() { grep -E '"banned": ?true' <(on "$HERE" xvm status --json web); }
has_fail_count() { grep -F fail-count <(on "$HERE" crm_mon -1 --failcounts); }
slow_down() {
  look
  on n1 crm_resource --resource web --set-parameter migrate_bandwidth --parameter-value 4
}
killed_switch() {
  look
  # shellcheck disable=SC2016 # for the node's shell
  on "$HERE" timeout 90 bash -c 'xvm switch web --to "$0" &
    until virsh domjobinfo web | grep -q "Data processed"; do sleep 0.2; done
    kill -KILL $!' "$AWAY"
  configured xvm-job
  is_alive_on "$AWAY"
  within 90 fails configured xvm-job
  within 90 fails configured cli-prefer-web
  is_alive_on "$AWAY"
}
killed_cancel() {
  look
  on "$AWAY" crm_resource --resource web --move --node "$AWAY"
  within 60 copies
  # shellcheck disable=SC2016 # for the node's shell
  on "$AWAY" timeout 90 bash -c 'xvm switch web --cancel &
    until cibadmin --query --scope resources | grep -q xvm-stay; do :; done
    kill -KILL $!'
  configured .xvm-stay
  on "$AWAY" crm_resource --resource web --clear
  within 240 fails configured is-managed
  settled
  [[ $(boot) == "$BOOT" ]]
}
stopped_service() {
  look
  hold
  on "$HERE" systemctl stop pacemaker
  is_alive_on "$AWAY"
  fails configured is-managed
  rejoin
}
# Without systemd's stop job nothing releases the guest beforehand.
left_behind() {
  look
  hold
  on "$HERE" systemctl kill --kill-who=main pacemaker
  within 60 fails is_online "$HERE"
  on "$HERE" systemctl stop corosync
  sleep 25
  configured .xvm-stay
  is_alive_on "$HERE"
  on "$HERE" virsh "$1" web
  within 120 runs_on "$AWAY"
  fails grep -i "$HERE" <(on "$AWAY" stonith_admin --history "$HERE")
  rejoin
}
dead_node() {
  look
  hold
  lab kill "$HERE"
  within 180 runs_on "$AWAY"
  fails configured is-managed
}
check 'a ban from a node that has only probed the guest is shown, and lifted' late_fail_count
check 'migrations are slow' slow_down
check 'a switch that is killed ends alive, and its constraint goes' killed_switch
check 'a cancel that is killed leaves the guest alive and, later, managed' killed_cancel
check 'a held guest migrates when Pacemaker is stopped on its node' stopped_service
check 'one that Pacemaker left behind boots elsewhere once it is off, unfenced' left_behind destroy
check 'also once it has crashed' left_behind inject-nmi
check 'one whose node dies fails over' dead_node
exit $((FAILURES > 0))
