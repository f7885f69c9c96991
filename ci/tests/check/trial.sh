# shellcheck shell=bash
# ci/tests/check/trial.sh: the steps of one trial. Its guest, GUEST, starts on n1 and has only
# firmware: whether QEMU starts is all that counts.
# shellcheck disable=SC2119,SC2120 # ways.sh passes the optional arguments

on() { ci/node exec "$@"; }
n1() { on n1 bash -ec "$*"; }
n2() { on n2 bash -ec "$*"; }
both() { n1 "$@" && n2 "$@"; }
# afterwards NODE COMMAND: undoes a fault, however the trial ends.
afterwards() { printf '%q ' "$@" >>"$BASE/undo" && echo >>"$BASE/undo"; }
settled() { on n1 timeout 280 crm_resource --wait; }
# shellcheck disable=SC2034 # read by within
POLL_S=2

# Disks are in /srv/vm, a mount of the shared storage.
prepare_cluster() {
  n1 'crm_attribute --name load-threshold --update 10000%' # no throttling on a busy machine
  n1 "mkdir -p $XVM_LAB/storage/vm && touch $XVM_LAB/storage/vm/neighbour"
  both "mkdir -p /srv/vm /srv/local
    echo '$XVM_LAB/storage/vm /srv/vm none bind,noauto 0 0' >/etc/fstab
    mountpoint -q /srv/vm || mount /srv/vm
    sed -i s/,noauto// /etc/fstab"
}

# definition DEVICES [OS [OTHER]]
definition() {
  cat <<X
<domain type='qemu'>
  <name>$GUEST</name><uuid>$(uuid)</uuid><memory unit='MiB'>16</memory>${3:-}
  <os><type arch='x86_64' machine='${MACHINE:-pc-i440fx-7.2}'>hvm</type>${2:-}</os>
  <features><acpi/><tcg><tb-cache unit='MiB'>8</tb-cache></tcg></features>
  <devices>
    <emulator>${EMULATOR:-/usr/bin/qemu-system-x86_64}</emulator>${1:-}
    <controller type='usb' model='none'/><memballoon model='none'/>
  </devices>
</domain>
X
}
uuid() { md5sum <<<"$GUEST${1:-}" | sed -E 's/^(.{8})(.{4})(.{4})(.{4})(.{12}).*/\1-\2-\3-\4-\5/'; }
nvpairs() {
  local pair
  for pair; do echo "<nvpair id='$GUEST-${pair%%=*}' name='${pair%%=*}' value='${pair#*=}'/>"; done
}

# start_guest DEVICES [OS [OTHER]]: one failure on a node sends it to the other.
start_guest() {
  add_guest "$@"
  await_home
}
add_guest() {
  local file=$XVM_LAB/cluster/guests/$GUEST.xml
  definition "$@" >"$file"
  on n1 cibadmin --modify --allow-create --scope configuration --xml-text "<configuration>
    <resources><primitive id='$GUEST' class='ocf' provider='ha-xvm' type='guest'>
      <instance_attributes id='$GUEST-parameters'>$(nvpairs "domain=$file" uri=qemu:///system \
    peer_uri=qemu+tcp://%n/system force_stop=true "${PARAMETERS[@]}")
      </instance_attributes>
      <meta_attributes id='$GUEST-meta'>$(nvpairs migration-threshold=1)</meta_attributes>
      <operations>
        <op id='$GUEST-start' name='start' interval='0' timeout='${START_S:-180}s'/>
        <op id='$GUEST-stop' name='stop' interval='0' timeout='120s'/>
        <op id='$GUEST-monitor' name='monitor' interval='1s' timeout='60s'/></operations>
    </primitive></resources><constraints>
    <rsc_location id='$GUEST-home' rsc='$GUEST' node='n1' score='10'/>
    </constraints></configuration>"
}
PARAMETERS=()
# The service may have cleared a failure already, and the journals go with the lab.
failures() {
  local node
  on n1 crm_mon -1 | grep -F "$GUEST"
  for node in n1 n2; do
    on "$node" journalctl --no-pager --identifier ha-xvm --grep "$GUEST" --lines 15 || true
  done
}
await_home() {
  settled
  is "$GUEST" n1 running || { failures && return 1; }
}

remove_guest() {
  [[ ! -e $BASE/undo ]] || { tac "$BASE/undo" | while read -r line; do
    eval "$line" </dev/null >/dev/null 2>&1 || true
  done && rm "$BASE/undo"; }
  on n1 sh -c "cibadmin --delete-all --force --xpath \"//rsc_location[@rsc='$GUEST']\"
    crm_resource --delete --resource $GUEST --resource-type primitive" >/dev/null 2>&1 || true
}

# ask [NODE]: the answer of xvm check is in $BASE/answer; prints its exit code and verdict.
ask() {
  local code=0
  on "${1:-n1}" xvm check --timeout 60 --json "$GUEST" >"$BASE/answer" || code=$?
  echo "$code $(sed -n 's/.*"recovers": *"\([a-z]*\)".*/\1/p' "$BASE/answer")"
}
answer() { python3 -c "import json, sys; all = json.load(sys.stdin); print($1)" <"$BASE/answer"; }
findings() { # text|fix
  answer "'\n'.join(f['$1'] for f in all['findings'] if f['severity'] not in ('note', 'advice'))"
}
expect() { # ANSWER [NODE]
  local said
  said=$(ask "${2:-}")
  [[ $said == "$1" ]] || { echo "expected '$1', got '$said':" && findings text && return 1; }
}
green() { expect '0 yes' "$@"; }
red() { # TEXT [NODE]
  expect '3 no' "${2:-}" || return
  findings text | grep -F -- "$1" || { findings text && return 1; }
}

# The guest crashes on n1, and Pacemaker recovers it if it can.
crash() {
  on n1 virsh -q destroy "$GUEST"
  within 60 has_failed_on_n1
  settled
}
has_failed_on_n1() {
  on n1 crm_attribute --node n1 --lifetime reboot --name "fail-count-$GUEST#monitor_1000" \
    --query >/dev/null 2>&1
}
fails_over() {
  crash
  is "$GUEST" n2 running || { echo 'the failover failed:' && failures && return 1; }
}
does_not_fail_over() {
  crash
  ! is "$GUEST" n2 running || { echo 'red, but the failover succeeded' && return 1; }
}
bring_home() {
  on n1 crm_resource --quiet --cleanup --resource "$GUEST" --node n1
  within 180 is "$GUEST" n1 running
  on n1 crm_resource -Q --cleanup -r "$GUEST" --node n2
  await_home
}

# as_typed_on NODE LINE: the nodes run no sshd, so this shell plays ssh and runs every other program
# of the line on NODE.
# shellcheck disable=SC2317,SC2123 # called by the line
as_typed_on() (
  local here=$1 path=$PATH
  ssh() { PATH=$path on "$1" bash -c "${*:2}"; }
  command_not_found_handle() { PATH=$path on "$here" env "EDITOR=$(editor)" "$@"; }
  PATH=/nonexistent
  eval "$2"
)
editor() { echo "$XVM_LAB/cluster/editor-$GUEST"; }

# type_fixes [NODE]: EDIT is what the administrator does in the editor, as a sed script.
type_fixes() {
  local fix fixes
  printf '#!/bin/bash\nexec sed -i -E %q "$@"\n' "${EDIT:-}" >"$(editor)"
  chmod +x "$(editor)"
  mapfile -t fixes < <(findings fix | grep . | uniq)
  ((${#fixes[@]} > 0))
  for fix in "${fixes[@]}"; do
    echo "# $fix"
    as_typed_on "${1:-n1}" "$fix" </dev/null
  done
  settled
}

# breaks TEXT: the whole trial of a fault, whose finding has that text.
breaks() {
  red "$1"
  does_not_fail_over
  if findings fix | grep -qE 'change-media|xvm edit|crm_|cibadmin'; then
    bring_home
    is_cured "$1"
    return
  fi
  # The other fixes need no running guest, so the failover is simply resumed.
  type_fixes
  ask >/dev/null
  case $(answer 'all["guests"][0]["nodes"][1]["state"]') in
    excluded | unknown)
      # Only the failed start itself still speaks against n2.
      fails grep -vE 'banned there after a failure|is not running' <(findings text)
      on n1 crm_resource --quiet --cleanup --resource "$GUEST" --node n2
      ;;
    runs) ;; # the service ha-xvm retries a start that lacked storage
    ready) is "$GUEST" n1 running ;;
    *) findings text && return 1 ;;
  esac
  # The service also retries n1, when the guest is banned everywhere.
  on n1 crm_resource --quiet --ban --resource "$GUEST" --node n1
  within 180 is "$GUEST" n2 running
}
is_cured() {
  red "$1"
  type_fixes
  within 10 recovers
  fails_over
}
# A device that the edit has removed stays in the running guest, and the check says so.
recovers() {
  local said
  said=$(ask)
  fails grep -v 'only the running guest has that' <(findings text | grep .) && [[ $said == *yes ]]
}
is_harmless() {
  green
  fails_over
}

# lose_n1 yes|no: a power loss, after which the guest is to run on n2, or not.
lose_n1() {
  afterwards rejoin_n1
  ci/lab kill n1
  if [[ $1 == yes ]]; then within 180 is "$GUEST" n2 running && return; fi
  [[ $1 == no ]]
  within 180 n2 "crm_mon -1 | grep -q 'Node n1: UNCLEAN'"
  sleep 15
  ! is "$GUEST" n2 running
}
rejoin_n1() {
  ci/lab heal n1
  within 180 both_are_members
  prepare_cluster
  settled
}
