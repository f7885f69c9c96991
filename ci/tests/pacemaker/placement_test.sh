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

prints() { # PATTERN WORD...
  on n2 xvm "${@:2}" >"$BASE/said" 2>&1 || true
  cat "$BASE/said"
  grep -qE -- "$1" "$BASE/said"
}
# Findings of a check do not end a recipe.
types() {
  local commands
  commands=$(manual "$@" | sed -E 's/\bnode([123])\b/n\1/g; s/^xvm (protect|check).*/& || [ $? = 3 ]/')
  [[ -n $commands ]] && on n1 bash -exc "$commands"
}
all_are_kept() { for guest in db app web; do within 20 has_same_boot "$guest"; done; }
used_on() { on n2 xvm capacity | awk -v node="$1" '$1 == node { print $3 }' || true; }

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
  prints 'Capacity is on' capacity
  on n1 xvm capacity off
  prints 'on purpose' capacity on --reserve $((total - 100))
  on n1 xvm capacity on --reserve $((total - $(used_on n1)))
  types pacemaker.md#Capacity
  on n1 xvm set replica priority=5
  on n1 xvm set legacy priority=-5
  on n1 xvm definition legacy | sed -E "s/(<memory [^>]*>)[0-9]+/\1$(($(used_on n1) * 1024))/" |
    on n1 xvm edit legacy --file - | grep 'if n1 fails, there is no room for .*legacy'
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
  lab heal n1
  within 300 runs_on legacy n1
  on n2 xvm capacity on --reserve 1024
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
  XVM_LAB=$FOLDER ci/node fetch n1 virtinst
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
  types 'pacemaker.md#Test fencing' 2
  all_are_kept
}
all_are_released() {
  types pacemaker.md#Uninstall
  fails has_mark 'xvm-memory|placement-strategy|provider="ha-xvm"'
  all_are_kept
}
check 'rules are added, met by jobs, and refused' rules_are_set
check 'settings and maintenance reboot nothing' settings_are_changed
check 'less memory stops nothing, and commands warn' memory_becomes_short
check 'the loss of a node has the predicted outcome' node_is_lost_as_predicted
check 'a report has all nodes, and no planted secret' report_has_no_secrets
check 'a guest is cloned, renamed and deleted' guest_comes_and_goes
check 'a drained node is fenced' fencing_is_tested
check 'all guests are released' all_are_released
exit $((FAILURES > 0))
