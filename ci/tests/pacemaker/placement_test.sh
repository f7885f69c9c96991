#!/bin/bash
# placement: the typical cluster gets its rules and priorities from xvm, and loses a node with too
# little memory left. Then the manual's recipes are typed. Exit codes as ci/lab: 3 where no cluster
# can be made.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
LAB=${XVM_TEST_LAB:-placement-$$}
# shellcheck source=ci/tests/pacemaker/typical_steps.sh
. ci/tests/pacemaker/typical_steps.sh
# shellcheck source=ci/tests/manual.sh
. ci/tests/manual.sh

export XVM_LAB=$FOLDER

prints() { # PATTERN WORD...
  on n2 xvm "${@:2}" >"$BASE/said" 2>&1 || true
  cat "$BASE/said"
  grep -qE -- "$1" "$BASE/said"
}
# Findings of a check do not end a recipe.
types() {
  local commands
  commands=$(manual "$@" |
    sed -E 's/\bnode([123])\b/n\1/g; s/^xvm (protect|check).*/& || [ $? = 3 ]/')
  [[ -n $commands ]] && on n1 bash -exc "$commands"
}
all_are_kept() { for guest in db app web; do within 20 has_same_boot "$guest"; done; }
used_on() { on n2 xvm capacity | awk -v node="$1" '$1 == node { print $3 }' || true; }

joins() {
  on "$1" systemctl start pacemaker && sleep 10 &&
    on "$1" crm_mon -1 | grep -E "Online:.*$1|Node $1: standby"
}

rules_are_set() {
  remember
  prints 'replica must run apart from db' rule
  on n1 xvm rule remove replica-apart-from-db app-after-db
  types pacemaker.md#Rules
  on n1 xvm rule add apart replica db --must
  prints 'contradicts .replica must run apart' rule add together db replica
  prints 'would reboot legacy' rule add only legacy n1 --must
  prints 'app: running on n3' rule add prefer app n3
  prints 'app should run on n3' explain app
  prints 'app: running on n1' rule add prefer app n1
  on n1 xvm rule remove prefer app n1
  (($(on n1 journalctl -u ha-xvm | grep -c 'app: job move-back: migrating') == 1))
  all_are_kept
}
settings_are_changed() {
  types pacemaker.md#Settings
  prints 'stop-timeout=15min' set web
  prints 'add --allow-reboot' set web nodelist=n1,n2
  on n1 xvm maintenance --all on
  on n1 xvm maintenance --all off
  is_released
  all_are_kept
}
memory_becomes_short() {
  local total
  total=$(awk '/^MemTotal/ { print int($2 / 1024) }' /proc/meminfo)
  prints 'Capacity is off' capacity
  prints 'from 1 to 100' capacity on --overcommit nan
  prints 'on purpose' capacity on --reserve $((total - 100))
  on n1 xvm capacity on --reserve $((total - $(used_on n1)))
  types pacemaker.md#Capacity
  all_are_kept
}
unprotected_guest_takes_room() {
  prints 'no room for app: it needs 96 MiB, and n2 has 64 MiB left' migrate app n2
  ci/node domain stray | on n1 virsh create /dev/stdin
  within 60 prints 'the guests on n1 need 96 MiB more' capacity
  is_released
  all_are_kept
  on n1 xvm stop app
  within 60 prints '^n1 +192 +192' capacity
}
# Only n3 has room for app.
wish_keeps_no_guest_down() {
  on n1 xvm rule add apart app legacy
  on n1 crm_resource --resource app --meta --delete-parameter target-role
  within 120 runs_on app n3
  is_released
  prints 'apart from legacy .not met' rule list app
  on n1 virsh destroy stray
  within 60 prints '^n1 +288 +192' capacity
  prints 'app: running on n1' rule add apart app legacy
  on n1 xvm rule remove apart app legacy
}
# n2 is too full for web, but Pacemaker counts replica only after it.
priority_takes_free_room_first() {
  prints 'if n1 fails, there is no room for app$' set web priority=5
  prints 'web +runs .* restarts on n3' check
  on n1 xvm set web priority=
}
guest_grows() {
  remember
  on n1 xvm set replica priority=5
  on n1 xvm set legacy priority=-5
  on n1 xvm definition legacy | sed -E "s/(<memory [^>]*>)[0-9]+/\1$(($(used_on n1) * 1024))/" |
    on n1 xvm edit legacy --file - | grep 'if n1 fails, there is no room for .*legacy'
  is_released
  prints '^n3 +288 +288' capacity
  on n1 xvm definition web | sed -E 's/(<memory [^>]*>)[0-9]+/\1102400/' >"$BASE/larger"
  on n1 xvm definition web >"$BASE/usual"
  on n1 xvm edit web --file - --dry-run <"$BASE/larger" | grep 'on n1 need 4 MiB more'
  on n1 xvm edit web --file - <"$BASE/larger"
  within 60 prints 'web would overfill n1 by 4 MiB' restart web --dry-run
  on n1 xvm edit web --file - <"$BASE/usual"
  within 60 prints '^n1 +288 +288' capacity
  prints 'would stop legacy' drain n1 --dry-run
  all_are_kept
}
node_is_lost_as_predicted() {
  local guest node
  prints 'legacy: if n1 fails, it is stopped, and waits for room' check
  awk '/restarts on/ && $2 == "runs" { print $1, $7 }' "$BASE/said" >"$BASE/predicted"
  grep -x 'db n3' "$BASE/predicted"
  lab kill n1
  while read -r guest node; do within 300 runs_on "$guest" "$node"; done <"$BASE/predicted"
  fails console legacy
  prints 'it waits for room' status legacy
  prints 'has to make room' history legacy
  lab heal n1
  within 300 runs_on legacy n1
  on n2 xvm capacity on --reserve 1G
}
report_has_no_secrets() {
  on n1 crm_resource --resource fencing --set-parameter passwd --parameter-value planted-1
  on n3 logger --tag ha-xvm 'a tool has printed planted-1'
  on n2 logger --tag ha-xvm "<graphics passwd='planted-2'/>"
  on n1 sh -c 'mkdir -p /etc/pki/ha-xvm && echo planted-3 | tee /etc/pki/ha-xvm/ca.pem \
    /var/lib/ha-xvm/web/replaced.tpm'
  types 'pacemaker.md#Report a bug'
  on n1 tar -xzOf /root/report.tar.gz >"$BASE/report"
  grep -q 'a tool has printed (hidden)' "$BASE/report"
  fails grep planted "$BASE/report"
  on n1 crm_resource --resource fencing --delete-parameter passwd
}
guest_comes_and_goes() {
  ci/node fetch n1 virtinst
  on n1 apt-get -qq -y --no-install-recommends install virtinst >/dev/null
  types 'pacemaker.md#Clone a guest'
  types 'pacemaker.md#Rename a guest'
  prints 'shop .guest shop.: runs' status shop
  types 'pacemaker.md#Delete a guest'
  fails prints 'shop|web2' status
}
fencing_is_tested() {
  remember
  types 'pacemaker.md#Test fencing' 1
  grep n3 "$FOLDER/cluster/fencing.log"
  lab heal n3
  # It boots before Corosync has missed it, hears of its own fencing, and stops Pacemaker.
  within 180 joins n3
  types 'pacemaker.md#Test fencing' 2
  all_are_kept
}
# set_members FILE NODES: as pcs or crm would.
set_members() {
  local node
  for node in $2; do on "$node" tee /etc/corosync/corosync.conf <"$1" >/dev/null; done
  on n1 corosync-cfgtool -R
  on n1 crm_resource --resource fencing --set-parameter pcmk_host_list --parameter-value "$2"
}
# crm_node hangs up without waiting for the controller, which on a busy machine then drops the
# request and goes on listing the node as lost.
is_removed() {
  on n1 crm_node --remove n3 --force && sleep 3 && ! on n1 cibadmin --query --scope nodes | grep n3
}
node_is_removed() {
  types 'pacemaker.md#Remove a node'
  on n3 systemctl stop pacemaker corosync ha-xvm
  on n1 cat /etc/corosync/corosync.conf >"$BASE/three"
  sed -z 's/  node {\n    name: n3[^}]*}\n//; s/votequorum/&\n  two_node: 1/' "$BASE/three" \
    >"$BASE/two"
  set_members "$BASE/two" 'n1 n2'
  within 60 is_removed
  within 90 fails prints '\bn3\b' status --brief
  fails prints '\bn3\b' check
  fails prints '\bn3\b' capacity
  all_are_kept
}
one_node_returns_from_a_blackout() {
  lab kill n1
  lab kill n2
  ci/node power-on n1
  within 180 on n1 sh -c 'xvm status | grep "no quorum"'
  types 'pacemaker.md#After a blackout'
  within 300 runs_on db n1
  lab heal n2
  within 300 runs_on replica n2
  is_idle
  remember
}
is_idle() { on n1 timeout 240 crm_resource --wait; }
# The new one has the name of the old one, and none of its state.
node_is_added() {
  on n3 sh -c 'rm -rf /var/lib/ha-xvm/* /var/lib/pacemaker/cib/* /etc/libvirt/secrets/*
    systemctl restart libvirtd'
  set_members "$BASE/three" 'n1 n2 n3'
  within 180 joins n3
  within 90 prints '^n3 +[0-9]{4,} ' capacity
  is_idle
  types 'pacemaker.md#Add a node'
  on n1 xvm migrate app n3
  all_are_kept
}
all_are_released() {
  types pacemaker.md#Uninstall
  fails has_mark 'xvm-memory|xvm-room|placement-strategy|provider="ha-xvm"'
  for node in n1 n2 n3; do
    within 60 fails on "$node" grep -rl 'ha-xvm:.*web' /etc/libvirt/secrets
    on "$node" dpkg --purge sunwscxvm
  done
  is_idle
  all_are_kept
}
check 'rules are added, met by jobs, and refused' rules_are_set
check 'settings and maintenance reboot nothing' settings_are_changed
check 'less memory stops nothing, and commands warn' memory_becomes_short
check 'an unprotected guest takes room, and stops nothing' unprotected_guest_takes_room
check 'a "should" rule keeps no guest from the only node with room' wish_keeps_no_guest_down
check 'a higher priority stops no guest while a node has room' priority_takes_free_room_first
check 'an edit of memory counts at once, and stops nothing' guest_grows
check 'the loss of a node has the predicted outcome' node_is_lost_as_predicted
check 'a report has all nodes, and no planted secret' report_has_no_secrets
check 'a guest is cloned, renamed and deleted' guest_comes_and_goes
check 'a drained node is fenced' fencing_is_tested
check 'a removed node is forgotten' node_is_removed
check 'one of two nodes runs the guests after a blackout' one_node_returns_from_a_blackout
check 'a new node gets its capacity, and a guest' node_is_added
check 'all guests are released, and outlive the package' all_are_released
exit $((FAILURES > 0))
