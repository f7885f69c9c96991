#!/bin/bash
# repeated commands: each command that changes something says "changed": false when it is repeated,
# and takes a node's name in capitals. A command without a step here fails the test.
# Exit codes as ci/lab: 3 where no cluster can be made.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
LAB=${XVM_TEST_LAB:-repeated-commands-$$}
# shellcheck source=ci/tests/pacemaker/two_node_steps.sh
. ci/tests/pacemaker/two_node_steps.sh
XML=$XVM_LAB/cluster/web.xml

# These two always change something, and the others are aliases.
printf '%s\n' restart change switch dumpxml >"$BASE/tried"

configuration() { on n1 cibadmin --query --scope configuration; }
changes_nothing() { # ARGUMENT...
  echo "$1" >>"$BASE/tried"
  says '[03]' '"changed": false' n1 "$@" --json
}
changes_once() { # ARGUMENT...
  rests
  configuration >"$BASE/before"
  says '[03]' '"changed": false' n1 "$@" --json --dry-run
  configuration | diff "$BASE/before" -
  says '[03]' '"changed": true' n1 "$@" --json
  rests
  changes_nothing "$@"
}

protects() {
  local guest
  for guest in web db; do
    ci/node domain "$guest" --disk "$(ci/node disk "$guest")" | create "$guest"
  done
  changes_once protect web db --peer-uri 'qemu+tcp://%n/system'
  changes_nothing take-over --from VirtualDomain
}
moves() {
  changes_once migrate web N2
  changes_nothing migrate web --cancel
  changes_once drain N2
  changes_once undrain N2 --stay
  changes_once rebalance
  says 0 . n1 migrate web n1
}
configures() {
  changes_once set web priority=5
  changes_once rule add prefer web N1
  changes_once rule remove prefer web N1
  changes_once capacity on --reserve '1 GiB'
  changes_once capacity off
  changes_nothing lock-release on
  changes_nothing lock-release off
  mkdir "$XVM_LAB/cluster/records"
  changes_once records web --in "$XVM_LAB/cluster/records"
  changes_once records web --in cluster
}
defines() {
  on n1 xvm definition web | sed 's|</name>|&<title>edited</title>|' >"$XML"
  changes_once edit web --file "$XML"
  changes_nothing adopt web
  changes_nothing reconcile web
  changes_once stop web
  sed -i s/edited/chosen/ "$XML"
  changes_once definition web --use "$XML"
  changes_once start web
}
leaves_alone() {
  says 0 . n1 migrate web n1
  changes_once maintenance web ON
  changes_once shutdown web
  changes_once maintenance web off
}
removes() {
  changes_once release web
  says 0 . n1 stop db
  on n1 crm_resource --delete --resource db --resource-type primitive
  changes_once forget db
}
installs_certificates() {
  says 0 . n1 certificates --bundles "$XVM_LAB/cluster/bundles"
  changes_once certificates --install "$XVM_LAB"/cluster/bundles/n1*
}
has_tried_all() {
  local command
  for command in $(on n1 xvm complete | grep -v '^-'); do
    [[ $(on n1 xvm "$command" --help) != *'  --reason'* ]] || echo "$command"
  done >"$BASE/changing"
  grep -x rebalance "$BASE/changing"
  fails grep -vxFf "$BASE/tried" "$BASE/changing"
}
check 'protect and take-over' protects
check 'migrate, drain, undrain and rebalance' moves
check 'set, rule, capacity, lock-release and records' configures
check 'edit, adopt, reconcile, stop, definition and start' defines
check 'maintenance and shutdown' leaves_alone
check 'release and forget' removes
check 'certificates' installs_certificates
check 'no command is left out' has_tried_all
exit $((FAILURES > 0))
