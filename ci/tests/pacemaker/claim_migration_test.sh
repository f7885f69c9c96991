#!/bin/bash
# claim_migration: the claims that 0.1.0 wrote into the CIB move to the nodes: not beside a node
# that still has 0.1.0, but without that node and without the service. The guest never runs twice.
# Exit codes as ci/lab: 3 where no cluster can be made, or the history lacks that release.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
OLD=$(ci/tests/pacemaker/released_package.sh aeb35f6)
LAB=${XVM_TEST_LAB:-claim-migration-$$}
# shellcheck source=ci/tests/pacemaker/two_node_steps.sh
. ci/tests/pacemaker/two_node_steps.sh
cp "$OLD" "$XVM_LAB/tmp/old.deb"
cp "$(lab package)" "$XVM_LAB/tmp/new.deb"

REFUSAL='n2 has ha-xvm 0.1.0, so claims cannot be migrated from the CIB: upgrade it there'
install() { on "$1" dpkg --force-confold -i "$XVM_LAB/tmp/$2.deb"; } # NODE old|new
in_cib() { on n1 cibadmin --query --scope crm_config | grep -oP 'id="ha-xvm-claim\.web\.\K\d+'; }
on_nodes() {
  on n1 attrd_updater --name ha-xvm-claim.web --query --all | grep -oP 'value="\K\d+' |
    sort -n | tail -n 1
}
has_no_sets() {
  local cib
  cib=$(on n1 cibadmin --query --scope crm_config) && [[ ! $cib =~ ha-xvm-(claim|guest) ]]
}
has_logged() { on n1 journalctl --unit ha-xvm | grep -F "$1"; }
set_role() { on n1 crm_resource --resource web --meta --set-parameter target-role -v "$1"; }
moves_to() {
  local before
  before=$(boot web)
  on n1 crm_resource --resource web --move --node "$1"
  rests
  within 60 runs_on web "$1"
  [[ $(boot web) == "$before" ]]
  on n1 crm_resource --resource web --clear
}

old_release_claims() {
  local node
  for node in n1 n2; do
    on "$node" systemctl stop ha-xvm
    install "$node" old
    on "$node" attrd_updater --name ha-xvm-version --private --delete
    on "$node" systemctl restart ha-xvm
  done
  lab guest web
  within 120 boot web
  rests
  runs_on web n1 || moves_to n1
  in_cib
}
waits_for_the_old_node() {
  local before number
  before=$(boot web) number=$(in_cib)
  install n1 new
  within 90 has_logged "$REFUSAL"
  [[ $(boot web) == "$before" && $(in_cib) == "$number" ]]
  fails on_nodes
}
starts_only_on_the_old_node() {
  on n1 systemctl stop ha-xvm
  set_role Stopped
  rests
  within 30 fails console web
  on n1 crm_resource --resource web --ban --node n2
  set_role Started
  rests
  on n1 crm_mon -1 | grep 'n2 has ha-xvm 0.1.0.*upgrade it there'
  fails console web
  on n1 crm_resource --resource web --clear
  within 180 runs_on web n2
  rests
  fails on_nodes
}
fails_over_without_the_service() {
  local number
  number=$(in_cib)
  on n1 crm_resource --resource web --cleanup
  rests
  lab kill n2
  within 240 runs_on web n1
  rests
  (($(on_nodes) > number && $(in_cib) == number))
}
service_removes_the_sets() {
  local before
  before=$(on_nodes)
  on n1 systemctl start ha-xvm
  within 90 has_no_sets
  [[ $(on_nodes) == "$before" ]]
}
old_node_returns() {
  bring_back n2
  rests
  moves_to n2
  in_cib
  install n2 new
  within 90 has_no_sets
  moves_to n1
  on n1 xvm status
}

check '0.1.0 claims a guest in the CIB' old_release_claims
check 'beside 0.1.0 the service refuses to migrate the claim' waits_for_the_old_node
check '... and the upgraded node stops the guest, but does not start it' starts_only_on_the_old_node
check 'without that node and the service, a failover migrates it' fails_over_without_the_service
check 'the service removes the property sets' service_removes_the_sets
check 'the old node returns, takes the guest and is upgraded' old_node_returns
check 'no write of the guest was lost' lab witness web
exit $((FAILURES > 0))
