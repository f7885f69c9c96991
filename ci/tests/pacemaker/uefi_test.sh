#!/bin/bash
# A guest with UEFI, whose variables are on shared storage, and with a TPM, whose state is on its
# node: a live move takes both along, and a stop keeps them. After its node's death the variables
# are there, and the TPM is a new one, as validate says; on shared storage it is the old one.
# Exit codes as ci/lab: 3 where no cluster can be made.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
lab() { ci/lab --lab uefi "$@"; }
BASE=$(mktemp -d)
BOOT_S=300 # emulated firmware on a loaded machine
# shellcheck source=ci/nodes/checks.sh
. ci/nodes/checks.sh

down_at_the_end lab down
lab up --nodes 2 || exit
admin=$(ci/node --lab uefi admin path)
mkdir -m 700 "$admin/app"
ci/node domain app --uefi "$admin/app/variables.fd" >"$admin/app.xml"

on() { lab shell "$@"; }
place() { on "$1" crm_mon -1 | sed -n 's/.* app[[:space:]].*Started //p'; }
is_at() { [[ $(place "$1") == "$1" ]]; }
# What the guest said last on that node: its boot, its note, how often its TPM was reset.
said() {
  tr -d '\r' <"$(ci/node --lab uefi console "$1" app)" |
    sed -nE 's/^.*\[app ([0-9a-f]+) .*\] (note=.*)/\1 \2/p' | tail -n 1
}
says() { [[ $(said "$1") == *" $2" ]]; }
write_note() {
  # shellcheck disable=SC2016 # for the node's shell
  on "$1" sh -c '(sleep 2; echo "note $1"; sleep 1) >"$(virsh ttyconsole app)"' sh "$2"
}
settled() { on "$1" timeout 120 crm_resource --wait; }
parameter() { printf '<nvpair id="app-%s" name="%s" value="%s"/>' "$1" "$1" "$2"; }

start() {
  on n1 cibadmin --create --scope resources --xml-text "
    <primitive id='app' class='ocf' provider='ha-xvm' type='guest'>
      <instance_attributes id='app-parameters'>
        $(parameter domain "$admin/app.xml") $(parameter admin "$admin")
        $(parameter peer_uri qemu+tcp://%n/system)
      </instance_attributes>
      <meta_attributes id='app-meta'>
        <nvpair id='app-alive' name='allow-migrate' value='true'/>
      </meta_attributes>
      <operations>
        <op id='app-start' name='start' interval='0' timeout='300s'/>
        <op id='app-stop' name='stop' interval='0' timeout='300s'/>
        <op id='app-monitor' name='monitor' interval='10s' timeout='60s'/>
      </operations>
    </primitive>"
  on n1 cibadmin --create --scope constraints --xml-text \
    '<rsc_location id="app-home" rsc="app" node="n1" score="200"/>'
  settled n1
  is_at n1
  within "$BOOT_S" says n1 'note= tpm-resets=2' # it was made, and the guest booted
  write_note n1 blue
  within 20 says n1 'note=blue tpm-resets=2'
}
validate_warns() {
  on n1 crm_resource --resource app --validate 2>&1 | tee "$BASE/valid"
  grep "'app' keeps TPM state on the node where it runs" "$BASE/valid"
}
moves_alive() {
  local boot
  boot=$(said n1 | cut -d' ' -f1)
  on n1 /opt/SUNWscxvm/bin/xvm switch app --to n2
  is_at n2
  write_note n2 green
  within 20 says n2 'note=green tpm-resets=2'
  [[ $(said n2 | cut -d' ' -f1) == "$boot" ]]
}
fails_over() {
  lab kill n2
  within 120 is_at n1
  within "$BOOT_S" says n1 'note=green tpm-resets=2' # the TPM is new
}
restart() { # CMD...: what is done while it is off
  on n1 crm_resource --resource app --set-parameter target-role --meta --parameter-value Stopped
  settled n1
  "$@"
  on n1 crm_resource --resource app --delete-parameter target-role --meta
  settled n1
}
restarts() {
  restart true
  within "$BOOT_S" says n1 'note=green tpm-resets=3'
}
# From here on both nodes have the same folder for the state of TPMs.
share_tpm() {
  on n1 cp -a /var/lib/libvirt/swtpm "$admin"
  for node in n1 n2; do on "$node" mount --bind "$admin/swtpm" /var/lib/libvirt/swtpm; done
  on n1 crm_resource --resource app --move --node n2
}
starts_elsewhere() {
  on n1 crm_resource --resource app --clear
  lab heal n2
  within 120 on n1 sh -c 'crm_mon -1 | grep -F "Online: [ n1 n2 ]"'
  restart share_tpm
  within "$BOOT_S" says n2 'note=green tpm-resets=4'
}
keeps_its_tpm() {
  lab kill n2
  within "$BOOT_S" says n1 'note=green tpm-resets=5'
}
check 'it boots, and writes a note into its UEFI variables' start
check 'validate says what its TPM would lose' validate_warns
check 'a live move takes variables and TPM along' moves_alive
check 'its node dies: it finds its variables on the other one' fails_over
check 'and after a stop and a start' restarts
check 'with its TPM on shared storage, both are there when it starts elsewhere' starts_elsewhere
check 'and when that node dies' keeps_its_tpm
exit $((FAILURES > 0))
