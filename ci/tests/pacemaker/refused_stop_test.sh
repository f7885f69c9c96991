#!/bin/bash
# refused_stop: Pacemaker wants to recover a healthy guest, because an action was killed or it has
# lost track of a migration. The guest keeps running, no node is fenced, and nobody has to clean up.
# Stops that are needed still go ahead. Exit codes as ci/lab: 3 where no cluster can be made.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
LAB=${XVM_TEST_LAB:-refused-stop}
export XVM_LAB_SLOW_COPIES=yes
lab() { ci/lab --lab "$LAB" "$@"; }
on() { lab shell "$@"; }
BASE=$(mktemp -d)
POLL_S=1
# shellcheck source=ci/nodes/checks.sh
. ci/nodes/checks.sh

down_at_the_end lab down
lab up --nodes 3 --made-by protect "$@" || exit

place() { lab status | awk '/ web running/ { print $1 }'; }
boot() { lab status | sed -nE 's/.* web running \(boot ([0-9a-f]{8}),.*/\1/p'; }
has_booted() { [[ -n $(boot) ]]; }
was_rebooted() { has_booted && [[ $(boot) != "$BOOT" ]]; }
runs_on() { [[ $(place) == "$1" ]]; }
settled() { on n1 timeout 240 crm_resource --wait; }
has_mark() { on n1 cibadmin --query --scope configuration | grep -F .xvm-; }
set_parameter() { on n1 crm_resource --resource web --set-parameter "$1" --parameter-value "$2"; }
copies() { on "$HERE" virsh domjobinfo web | grep 'Data processed'; }
refusals() {
  local node
  for node in n1 n2 n3; do on "$node" journalctl --no-pager --identifier ha-xvm; done |
    grep -c 'failed: stop-refused' || true
}
has_refused() { (($(refusals) > REFUSALS)); }
# Of an action that Pacemaker runs on that node.
agent_pid() { on "$1" pgrep --oldest --full "/ha-xvm/guest $2\$"; }
kill_agent() { # NODE ACTION [SIGNAL]
  local pid
  pid=$(agent_pid "$@") && on "$1" kill "-${3:-KILL}" "$pid"
}
look() {
  within 120 has_booted
  settled
  HERE=$(place) BOOT=$(boot) REFUSALS=$(refusals) AWAY=n1 THIRD=n3
  [[ $HERE != n1 ]] || AWAY=n2
  [[ $HERE != n3 ]] || THIRD=n2
}
has_survived() {
  within 180 has_refused
  within 180 fails has_mark
  settled
  [[ $(boot) == "$BOOT" ]]
  fails grep -i reboot <(on n1 stonith_admin --history '*')
  within 30 agent_pid "$(place)" monitor
  within 30 on n1 xvm status
}
is_rebooted() {
  within 180 was_rebooted
  fails has_refused
}

killed_monitor() {
  look
  within 60 kill_agent "$HERE" monitor
  has_survived
  runs_on "$HERE"
  on "$AWAY" xvm history web | grep "was not stopped on $HERE: .* from a failed monitor on $HERE"
}
timed_out_monitor() {
  look
  within 60 kill_agent "$HERE" monitor STOP
  has_survived
}
without_libvirt() {
  look
  on "$HERE" systemctl mask --now --runtime libvirtd{,.socket,-ro.socket,-admin.socket,-tcp.socket}
  within 60 kill_agent "$HERE" monitor
  within 60 has_refused
  on "$HERE" systemctl unmask --runtime libvirtd{,.socket,-ro.socket,-admin.socket,-tcp.socket}
  on "$HERE" systemctl start libvirtd{,-ro,-tcp}.socket libvirtd
  has_survived
}
without_service() {
  look
  on "$HERE" systemctl stop ha-xvm
  within 60 kill_agent "$HERE" monitor
  within 60 has_refused
  within 120 fails grep -F .xvm-refused <(has_mark)
  on "$HERE" systemctl start ha-xvm
  has_survived
}
# As pcs does, which reads the configuration seconds before it writes it.
stale_configuration() {
  look
  # shellcheck disable=SC2016 # for the node's shell
  on "$AWAY" timeout 120 sh -c 'old=$(cibadmin --query --scope configuration)
    until cibadmin --query --scope resources | grep -q xvm-refused; do sleep 0.1; done
    echo "$old" | cibadmin --replace --scope configuration --xml-pipe' &
  sleep 3
  within 60 kill_agent "$HERE" monitor
  wait $!
  within 60 has_refused
  sleep 10
  on n1 xvm start web
  has_survived
}
killed_migration() {
  set_parameter migrate_bandwidth 8
  look
  on n1 crm_resource --resource web --move --node "$AWAY"
  within 60 copies
  kill_agent "$HERE" migrate_to
  on "$HERE" virsh domjobabort web
  has_survived
  runs_on "$AWAY"
  on n1 crm_resource --resource web --clear
}
was_fenced() { on "$AWAY" stonith_admin --history "$1" | grep -i succe; }
have_joined() { on n1 crm_mon -1 | grep -F 'Online: [ n1 n2 n3 ]'; }
# The new DC finds a migration that it has not ordered.
new_dc() {
  local dc
  look
  dc=$(on n1 crmadmin --dc_lookup --quiet)
  if [[ $dc == "$HERE" ]]; then
    on n1 xvm migrate web "$AWAY"
    look
  fi
  [[ $dc != "$AWAY" ]] || AWAY=$THIRD
  on n1 crm_resource --resource web --move --node "$AWAY"
  within 60 copies
  lab kill "$dc"
  within 120 runs_on "$AWAY"
  within 120 was_fenced "$dc"
  lab heal "$dc"
  within 180 have_joined
  within 180 fails has_mark
  settled
  [[ $(boot) == "$BOOT" ]]
  on n1 crm_resource --resource web --clear
}
elections() { on n1 journalctl --no-pager --quiet --grep 'S_(PENDING|ELECTION) ->' | wc -l; }
changed_tuning() {
  local before
  on n1 crm_resource --resource web --refresh
  look
  before=$(elections)
  sleep 25
  [[ $(elections) == "$before" ]]
  set_parameter migrate_downtime 400
  settled
  within 180 fails has_mark
  settled
  [[ $(boot) == "$BOOT" ]]
  fails has_refused
}
# A stop of that resource would remove its state file.
with_a_file_system() {
  look
  on n1 cibadmin --modify --allow-create --scope configuration --xml-text "<configuration>
    <resources><primitive id='fs' class='ocf' provider='pacemaker' type='Dummy'/></resources>
    <constraints><rsc_location id='fs-home' rsc='fs' node='$HERE' score='10'/></constraints>
    </configuration>"
  settled
  on n1 cibadmin --modify --allow-create --scope constraints --xml-text '<constraints>
    <rsc_colocation id="web-with" rsc="web" with-rsc="fs" score="INFINITY"/>
    <rsc_order id="web-after" first="fs" then="web"/></constraints>'
  look
  on "$HERE" sh -c 'echo mounted >/run/Dummy-fs.state'
  within 60 kill_agent "$HERE" monitor
  has_survived
  on "$HERE" grep mounted /run/Dummy-fs.state
  on n1 cibadmin --delete-all --force --xpath "//constraints/*[@*='fs']"
  on n1 crm_resource --delete --resource fs --resource-type primitive
}
failed_by_hand() {
  look
  on n1 crm_resource --resource web --fail --node "$HERE"
  is_rebooted
}
changed_identity() {
  look
  set_parameter nodelist 'n1 n2 n3'
  is_rebooted
}
restarted_dependency() {
  on n1 cibadmin --create --scope resources --xml-text \
    '<primitive id="disk" class="ocf" provider="pacemaker" type="Dummy"/>'
  settled
  on n1 cibadmin --create --scope constraints --xml-text \
    '<rsc_order id="disk-first" first="disk" then="web"/>'
  look
  on n1 crm_resource --resource disk --set-parameter state --parameter-value /run/disk.state
  is_rebooted
}
check 'a guest whose monitor is killed keeps running, and is monitored again' killed_monitor
check 'also if it times out' timed_out_monitor
check 'also while libvirt is down on its node' without_libvirt
check 'another node restores on-fail when the service of its own does not' without_service
check 'its node is not fenced when an older configuration is written back' stale_configuration
check 'what it is colocated with is not moved from under it' with_a_file_system
check 'one whose migrate_to is killed keeps running, and migrates later' killed_migration
check 'one that migrates while the DC changes keeps running' new_dc
check 'so does one whose tuning changes after a probe; nothing causes elections' changed_tuning
check 'one that a person declares failed is rebooted' failed_by_hand
check 'so is one whose parameters need a restart' changed_identity
check 'and one that needs a resource which is restarted' restarted_dependency
exit $((FAILURES > 0))
