# shellcheck shell=bash
# Brings up two nodes without guests as the lab LAB, with the test's arguments, and has the words in
# which tests speak of guests that they define themselves.
lab() { ci/lab --lab "$LAB" "$@"; }
on() { lab shell "$@"; }
BASE=$(mktemp -d)
POLL_S=2
# shellcheck source=ci/nodes/checks.sh
. ci/nodes/checks.sh

explain_at_the_end n1
lab up --nodes 2 --guests '' "$@" || exit
XVM_LAB=$(lab folder)
export XVM_LAB
# The nodes share one load average, by which each would run one action at a time.
on n1 crm_attribute --name load-threshold --update 10000%

console() { find "$XVM_LAB"/nodes/*/log/"$1".console -size +0 -newermt '3 seconds ago' | grep .; }
runs_on() { [[ $(console "$1" | awk -F/ '{ print $(NF - 2) }') == "$2" ]]; }
boot() { grep -a ' tick ' "$(console "$1")" | tail -n 1 | grep -aoE '[0-9a-f]{8}'; }
# With its XML as the input.
create() { on n1 virsh define /dev/stdin && on n1 virsh start "$1" && within 300 boot "$1"; }
rests() { on "${1:-n1}" timeout 180 crm_resource --wait; }
protect() { says '[03]' . n1 protect "$@" --peer-uri 'qemu+tcp://%n/system' && rests n1; }
# says CODE PATTERN NODE ARGUMENT...: xvm.
says() {
  local code=0
  on "$3" timeout 300 xvm "${@:4}" >"$BASE/said" 2>&1 || code=$?
  cat "$BASE/said"
  [[ $code =~ ^$1$ ]] && grep -qE -- "$2" "$BASE/said"
}
bring_back() {
  lab heal "$1" && within 180 on "$1" sh -c 'crm_mon -1 | grep -F "Online: [ n1 n2 ]"'
}
