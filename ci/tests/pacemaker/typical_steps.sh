# shellcheck shell=bash
# Brings up the typical cluster as the lab LAB, with the test's arguments, and has the words in
# which tests speak of it.
lab() { ci/lab --lab "$LAB" "$@"; }
on() { lab shell "$@"; }
BASE=$(mktemp -d)
POLL_S=2
# shellcheck source=ci/nodes/checks.sh
. ci/nodes/checks.sh

explain_at_the_end n3
lab up --typical "$@" || exit
FOLDER=$(lab folder)

console() { find "$FOLDER"/nodes/*/log/"$1".console -size +0 -newermt '3 seconds ago' | grep .; }
place() { console "$1" | awk -F/ '{ print $(NF - 2) }'; }
boot() { grep -a ' tick ' "$(console "$1")" | tail -n 1 | grep -aoE '[0-9a-f]{8}'; }
runs_on() { [[ $(place "$1") == "$2" ]]; }
remember() {
  local guest
  for guest in db app web; do
    within 120 boot "$guest"
    boot "$guest" >"$BASE/$guest"
  done
}
has_same_boot() { [[ $(boot "$1") == "$(<"$BASE/$1")" ]]; }
was_rebooted() { boot "$1" && ! has_same_boot "$1"; }
is_kept_on() { within 240 runs_on "$1" "$2" && within 20 has_same_boot "$1"; }
has_mark() {
  on n1 cibadmin --query --scope configuration | grep -E "${1:-[.]xvm-|cli-prefer|xvm-job}"
}
is_copied() { on "$2" virsh domjobinfo "$1" | grep 'Data processed'; }
is_mounted() { on "$1" mountpoint -q /srv/cluster/images; }
has_address() { on "$(place web)" ip -o address | grep -F '.100/24'; }
logged() { grep -aE "$1" "$FOLDER"/nodes/*/cluster-log/pacemaker.log; }
transitions() { logged 'Calculated transition' | wc -l; }
rests() {
  local before
  before=$(transitions)
  sleep 10
  (($(transitions) == before))
}
is_unharmed() {
  (($(transitions) > 0)) &&
    fails logged 'will be fenced|Transition failed|Invalid transition|[)]: Terminated|ending signal'
}
is_released() {
  # A change may lead to a hold only a moment later.
  within 180 rests
  within 120 fails has_mark
  on n1 timeout 240 crm_resource --wait
  is_unharmed
}
migrations() {
  local node
  for node in "${@:2}"; do lab migrations "$node" "$1"; done
}
parameter() {
  on n1 crm_resource --resource "$1" --set-parameter "$2" --parameter-value "$3"
  on n1 timeout 120 crm_resource --wait
}
standby() { on n1 crm_standby --node "$1" --update "$2"; }
prefer() {
  on n1 cibadmin --create --scope constraints \
    --xml-text "<rsc_location id='$1-likes' rsc='$1' node='$2' score='20'/>"
}
# An unprotected guest, which needs so many seconds to shut down.
start_by_hand() { # GUEST NODE SECONDS OPTION...
  ci/node --lab "$LAB" domain "$1" --mode "slow:$3" "${@:4}" | on "$2" virsh create /dev/stdin
  within 120 boot "$1"
}
was_shut_down() { tail -n 4 "$FOLDER/nodes/$2/log/$1.console" | grep -a 'power off'; }
