#!/bin/bash
# heartbeat: a guest with Debian's qemu-guest-agent inside is restarted when the agent is silent and
# the guest does nothing; one that writes to its disk meanwhile is busy, and is left alone.
# Exit codes as ci/lab: 3 where no cluster can be made.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
lab() { ci/lab --lab heartbeat "$@"; }
pacemaker() { lab shell n1 "$@"; }
BASE=$(mktemp -d)
# shellcheck source=ci/nodes/checks.sh
. ci/nodes/checks.sh

down_at_the_end lab down
lab up --nodes 1 || exit
folder=$(lab folder)
admin=$(ci/node --lab heartbeat admin path)
ci/node guest-agent "$folder/cluster/agent.img" || exit
truncate --size 1M "$folder/cluster/disk.img"
mkdir -m 700 "$admin/app"
ci/node domain app --mode ignore --memory-mib 128 | sed "
  s#<initrd>.*#<initrd>$folder/cluster/agent.img</initrd>#
  s#</devices>#<disk type='file' device='disk'><driver name='qemu' type='raw'/>\
<source file='$folder/cluster/disk.img'/><target dev='vda' bus='virtio'/></disk>\
<channel type='unix'><target type='virtio' name='org.qemu.guest_agent.0'/></channel></devices>#
" >"$admin/app.xml"

nvpair() { printf '<nvpair id="app-%s" name="%s" value="%s"/>' "$1" "$1" "$2"; }
start() {
  pacemaker cibadmin --create --scope resources --xml-text "
    <primitive id='app' class='ocf' provider='ha-xvm' type='guest'>
      <instance_attributes id='app-parameters'>
        $(nvpair domain "$admin/app.xml") $(nvpair admin "$admin")
        $(nvpair peer_uri qemu+tcp://%n/system) $(nvpair heartbeat 15)
      </instance_attributes>
      <operations>
        <op id='app-start' name='start' interval='0' timeout='300s'/>
        <op id='app-stop' name='stop' interval='0' timeout='600s'/>
        <op id='app-monitor' name='monitor' interval='2s' timeout='60s'/>
      </operations>
    </primitive>"
  pacemaker timeout 120 crm_resource --wait
  within 60 pings
}
pings() { pacemaker virsh qemu-agent-command app '{"execute":"guest-ping"}' --timeout 5; }
boots() { grep -c READY "$(ci/node --lab heartbeat console n1 app)"; }
# QEMU looks once a second whether somebody has the console open.
# shellcheck disable=SC2016 # for the node's shell
type_in() {
  pacemaker sh -c '(sleep 2; echo "$1"; sleep 1) >"$(virsh ttyconsole app)"' sh "$1"
}
has_booted() { (($(boots) == $1)); }
busy_guest_is_left_alone() {
  sleep 15 # a monitor heard the agent
  type_in 'disk busy'
  type_in 'agent stop'
  sleep 40
  fails pings
  has_booted 1
}
silent_guest_is_restarted() {
  type_in 'disk idle'
  within 90 has_booted 2
  within 60 pings
  pacemaker crm_mon -1 | tee "$BASE/said"
  grep 'no reply from the guest agent' "$BASE/said"
}
check 'a guest whose agent answers runs' start
check 'one that is silent and writes to its disk is left alone' busy_guest_is_left_alone
check 'one that is silent and does nothing is soon restarted, with the reason' \
  silent_guest_is_restarted
exit $((FAILURES > 0))
