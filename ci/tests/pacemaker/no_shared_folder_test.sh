#!/bin/bash
# no_shared_folder: three nodes that share nothing but the guest's disk. The cluster itself keeps
# who has a guest, and each node its definition; a folder can take over from it and give back while
# the guest runs. Exit codes as ci/lab: 3 where no cluster can be made.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
TESTS=$PWD/$(dirname "${XVM_PROGRAMS:-build/release/bin}")/tests
[[ ${XVM_PROGRAMS:-} != /* ]] || TESTS=$(dirname "$XVM_PROGRAMS")/tests
lab() { ci/lab --lab no-folder "$@"; }
BASE=$(mktemp -d)
# shellcheck source=ci/nodes/checks.sh
. ci/nodes/checks.sh

down_at_the_end lab down
lab up || exit

board() { lab status; }
place() { board | awk '/ web running/ { print $1 }'; }
boot() { board | sed -nE 's/.* web running \(boot ([0-9a-f]{8}),.*/\1/p'; }
runs() { [[ -n $(place) ]]; }
runs_not_on() { runs && [[ $(place) != "$1" ]]; }
is_boot() { [[ $(boot) == "$1" ]]; }
claim() { # Pacemaker 3 escapes the quotes
  lab shell "$1" attrd_updater --name ha-xvm-claim.web --query --all | sed 's/\\"/"/g' |
    grep -F '"owner"'
}
is_claimed_by() { claim "$1" | sort -t '"' -k 6n | tail -n 1 | grep -F "\"owner\": \"$2\""; }
writes_nothing() {
  lab shell "$(survivor)" cibadmin --query --scope crm_config >"$BASE/properties"
  fails grep 'ha-xvm-[cg]' "$BASE/properties"
}
survivor() { [[ $(place) == n1 ]] && echo n2 || echo n1; }

# Two writers on two nodes, and everything that a record must keep.
records_hold() {
  lab shell n1 env XVM_REAL_CIB=1 "$TESTS/agent_store_test" --gtest_filter='*Records*' &
  lab shell n2 env XVM_REAL_CIB=1 "$TESTS/agent_store_test" --gtest_filter='*Records*'
  wait $!
}
edit_reaches_others() {
  local home other
  home=$(place) other=$(survivor)
  lab shell "$home" sh -c 'virsh dumpxml --inactive --security-info web |
    sed "s#</name>#</name><title>edited</title>#" >/root/web.xml && virsh define /root/web.xml'
  within 40 has_edited "$other"
  fails lab shell "$other" sh -c 'xvm status web | grep "has not reached that node"'
}
has_edited() {
  # shellcheck disable=SC2016 # for the node's shell
  lab shell "$1" sh -c 'for one in $(virsh -q secret-list | cut -d" " -f2); do
    virsh secret-get-value "$one" | base64 -d; done | grep -a "<title>edited"'
}
a_missing_definition_is_told() {
  local other
  other=$(survivor)
  # shellcheck disable=SC2016 # for the node's shell
  lab shell "$other" sh -c 'for one in $(virsh -q secret-list | cut -d" " -f2); do
    virsh secret-undefine "$one"; done
    rm -rf /var/lib/ha-xvm/.definitions /var/lib/ha-xvm/web/definition.*'
  { lab shell "$other" xvm status web || true; } | tee /dev/stderr |
    grep "it cannot run on $other: the guest's definition"
}
a_second_resource_is_refused() {
  lab shell n1 sh -c 'cibadmin --query --xpath "//primitive[@id=\"web\"]" |
    sed -e "s/\"web/\"copy/g" >/root/copy.xml'
  lab shell n1 cibadmin --create --scope resources --xml-file /root/copy.xml
  within 60 lab shell n1 sh -c 'crm_mon -1 | grep "is the guest of resource web"'
  lab shell n1 cibadmin --delete --xml-text '<primitive id="copy"/>'
  lab shell n1 timeout 60 crm_resource --wait
  is_boot "$1"
}
goes_to_a_folder_and_back() {
  local folder
  folder=$(ci/node --lab no-folder admin path)
  lab shell n1 xvm records web --in "$folder"
  fails claim n1
  [[ -s $folder/web/claim.0000000001 || -n $(ls "$folder"/web/claim.*) ]]
  lab shell n1 timeout 60 crm_resource --wait
  is_boot "$1"
  lab shell n2 xvm records web --in cluster
  claim n1
  [[ ! -e $folder/web ]]
  lab shell n1 timeout 60 crm_resource --wait
  is_boot "$1"
}
moves_alive() {
  local target
  target=$(survivor)
  lab shell n3 xvm switch web --to "$target"
  is_boot "$1"
  is_claimed_by n3 "$target"
}
survives_a_hangup() {
  local home target
  home=$(place) target=$(survivor)
  lab shell n1 crm_resource --resource web --set-parameter migrate_bandwidth --parameter-value 4
  lab shell n1 timeout 60 crm_resource --wait
  # shellcheck disable=SC2016 # for the node's shell
  lab shell "$home" timeout 90 bash -c 'xvm switch web --to "$0" &
    until virsh domjobinfo web | grep -q "Data processed"; do sleep 0.2; done
    kill -HUP $!; wait' "$target"
  within 180 fails lab shell n1 cibadmin --query --xpath '//nvpair[@name="xvm-job"]'
  within 30 fails lab shell n1 cibadmin --query --xpath '//rsc_location[@id="cli-prefer-web"]'
  lab shell n1 crm_resource --resource web --delete-parameter migrate_bandwidth
  lab shell n1 timeout 60 crm_resource --wait
  [[ $(place) == "$target" ]]
  is_boot "$1"
}
survives_its_node_without_a_claim() {
  local node
  for node in n1 n2 n3; do
    lab shell n1 attrd_updater --name ha-xvm-claim.web --private --node "$node" --update damaged
    lab shell "$node" rm -rf /var/lib/ha-xvm/.records
  done
  survives_its_node
}
survives_its_node() {
  local home other
  home=$(place) other=$(survivor)
  lab kill "$home"
  within 90 runs_not_on "$home"
  is_claimed_by "$other" "$(place)"
  [[ $(lab shell "$(place)" virsh dumpxml web | grep -c '<title>edited') == 1 ]]
  lab heal "$home"
  within 90 all_are_members
}
a_damaged_file_is_rebuilt() {
  local folder before
  folder=$(ci/node --lab no-folder admin path) before=$(boot)
  lab shell n1 xvm records web --in "$folder"
  lab shell n1 timeout 60 crm_resource --wait
  truncate --size 20 "$folder"/web/claim.*
  lab shell "$(place)" virsh destroy web
  within 120 has_booted_since "$before"
  compgen -G "$folder/web/former.damaged/claim.*"
  lab shell n1 timeout 60 crm_resource --wait
  lab shell n1 xvm records web --in cluster
}
has_booted_since() { [[ -n $(boot) ]] && ! is_boot "$1"; }
a_claim_outlives_its_resource() {
  lab shell n1 cibadmin --delete --xml-text '<primitive id="web"/>'
  lab shell n1 timeout 120 crm_resource --wait
  claim n1
  local said
  said=$(lab shell n1 xvm forget web)
  echo "$said"
  [[ $said != *'cleans up'* ]] # it has waited for every node
  fails claim n1
  # The order was on disk, where the services notice it at once.
  lab shell n2 grep -rl 'ha-xvm-cleanup-nodes.*"n1 n2 n3"' /var/lib/pacemaker/cib
}
all_are_members() { lab shell n2 crm_mon -1 | grep -F 'Online: [ n1 n2 n3 ]'; }

check 'the guest runs' within 60 runs
first=$(boot)
check 'of two writers one wins, on the real thing' records_hold
check 'what is edited while it runs reaches the others' edit_reaches_others
check 'a second resource with that guest is refused' a_second_resource_is_refused "$first"
check 'the records go to a folder and back while it runs' goes_to_a_folder_and_back "$first"
check 'the guest moves alive' moves_alive "$first"
check 'it does so too when xvm switch loses its terminal' survives_a_hangup "$first"
check 'its node dies, and it boots elsewhere as it was edited' survives_its_node
check 'none of that has written to the configuration' writes_nothing
check 'it does so too when every copy of its claim is damaged' survives_its_node_without_a_claim
check 'a damaged claim in a folder keeps no guest down' a_damaged_file_is_rebuilt
check 'a node without its definition is named' a_missing_definition_is_told
check 'the claim of a deleted resource is removed as the manual says' a_claim_outlives_its_resource

if ((FAILURES > 0)); then
  echo "$FAILURES checks failed" && exit 1
fi
echo "all checks passed in $SECONDS s"
