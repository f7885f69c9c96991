#!/bin/bash
# The storage below a guest's disk is full, in a cluster with fencing: what on_io_error makes of the
# guest that QEMU pauses for it, and how soon Pacemaker knows. One dead disk must not cost a node.
# Exit codes as ci/lab: 3 where no cluster can be made.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
lab() { ci/lab --lab disk-fails "$@"; }
pacemaker() { lab shell n1 "$@"; }
BASE=$(mktemp -d)
# shellcheck source=ci/nodes/checks.sh
. ci/nodes/checks.sh

down_at_the_end lab down
lab up --nodes 2 || exit
folder=$(lab folder)
as --32 -o "$BASE/writer.o" ci/nodes/guest/writer.S
ld -m elf_i386 -Ttext 0x7c00 --oformat binary -e start -o "$folder/cluster/writer" "$BASE/writer.o"

# Each node has storage of its own for it, of 1 MiB.
for node in n1 n2; do
  lab shell "$node" sh -c "mkdir -p /srv/small && mount -t tmpfs -o size=1m small /srv/small &&
    cp '$folder/cluster/writer' /srv/small/disk && truncate --size 64M /srv/small/disk"
done
cat >"$folder/cluster/guests/writer.xml" <<X
<domain type='qemu'>
  <name>writer</name>
  <uuid>$(cat /proc/sys/kernel/random/uuid)</uuid>
  <memory unit='MiB'>16</memory>
  <os><type arch='x86_64' machine='pc-i440fx-7.2'>hvm</type><boot dev='hd'/></os>
  <devices>
    <emulator>/usr/bin/qemu-system-x86_64</emulator>
    <controller type='usb' model='none'/>
    <disk type='file' device='disk'>
      <driver name='qemu' type='raw'/>
      <source file='/srv/small/disk'/>
      <target dev='hda' bus='ide'/>
    </disk>
    <serial type='pty'><log file='/var/log/libvirt/writer.console' append='on'/></serial>
    <memballoon model='none'/>
  </devices>
</domain>
X
mkdir -m 700 "$(ci/node --lab disk-fails admin path)/writer"

state() { lab shell "$1" virsh domstate --reason writer 2>&1 | sed -n 1p; }
is() { [[ $(state "$1") == "$2" ]] || { state "$1" && return 1; }; }
fill() { lab shell "$1" sh -c 'cat /dev/zero >/srv/small/filler 2>/dev/null || true'; }
free() { lab shell "$1" rm -f /srv/small/filler; }
policy() {
  pacemaker crm_resource --resource writer --set-parameter on_io_error --parameter-value "$1"
  pacemaker timeout 60 crm_resource --wait
  sleep 3 # the next monitor listens
}
failures_of() {
  pacemaker crm_failcount --query --resource writer --node "$1" | grep -c "value=$2"
}
no_node_was_fenced() {
  local members
  members=$(pacemaker crm_mon -1 --output-as=xml | grep -c '<node .*online="true".*type="member"')
  [[ $members == 2 ]]
}

nvpair() { printf '<nvpair id="writer-%s" name="%s" value="%s"/>' "$1" "$1" "$2"; }
start() {
  pacemaker cibadmin --create --scope resources --xml-text "
    <primitive id='writer' class='ocf' provider='ha-xvm' type='guest'>
      <instance_attributes id='writer-parameters'>
        $(nvpair domain "$folder/cluster/guests/writer.xml")
        $(nvpair admin "$folder/shared/admin")
        $(nvpair peer_uri qemu+tcp://%n/system)
      </instance_attributes>
      <operations>
        <op id='writer-start' name='start' interval='0' timeout='300s'/>
        <op id='writer-stop' name='stop' interval='0' timeout='300s'/>
        <op id='writer-monitor' name='monitor' interval='1s' timeout='30s'/>
      </operations>
    </primitive>"
  pacemaker cibadmin --create --scope constraints --xml-text \
    '<rsc_location id="home" rsc="writer" node="n1" score="200"/>'
  pacemaker timeout 60 crm_resource --wait
  within 30 is n1 'running (booted)'
}
is_paused() {
  fill n1
  within 10 is n1 'paused (I/O error)'
}
is_shown() { pacemaker crm_mon -1 -A | grep 'xvm-writer .*: paused by an I/O error'; }
leave() {
  sleep 3
  is n1 'paused (I/O error)'
  failures_of n1 0
}
resume() {
  policy resume
  is n1 'paused (I/O error)'
  free n1
  within 15 is n1 'running (unpaused)'
  failures_of n1 0
}
restart() {
  policy restart
  fill n1
  within 10 failures_of n1 1
  free n1
  within 20 is n1 'running (booted)'
}
move() {
  policy move
  fill n1
  within 20 is n2 'running (booted)'
}
check 'a guest that writes to its disk runs' start
check 'it is paused when the storage is full' is_paused
check 'crm_mon shows why' within 10 is_shown
check 'leave: it stays paused, and Pacemaker is told of no failure' leave
check 'resume: it goes on when there is room again' resume
check 'restart: it is restarted' restart
check 'move: it runs on the other node' move
check 'no node was fenced' no_node_was_fenced
exit $((FAILURES > 0))
