#!/bin/bash
# sick hosts: nodes that stay members while an uplink, libvirt, a disk, the service, a lock manager
# or a QEMU fails. Exit codes as ci/lab: 3 where no cluster can be made.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
LAB=${XVM_TEST_LAB:-sick-hosts-$$}
# shellcheck source=ci/tests/pacemaker/two_node_steps.sh
. ci/tests/pacemaker/two_node_steps.sh

remember() { within 120 boot web && boot web >"$BASE/boot"; }
is_kept_on() { runs_on web "$1" && [[ $(boot web) == "$(<"$BASE/boot")" ]]; }
was_rebooted() { boot web && [[ $(boot web) != "$(<"$BASE/boot")" ]]; }
is_well() { within 90 says 0 . n1 status && rests; }
link() { on "$1" ip link set wall "$2"; }
signal_qemu() { on "$1" sh -c "kill -$2 \$(cat /run/libvirt/qemu/web.pid)"; }
is_reported() { # NODE FAULT PATTERN
  within 90 says 3 "$3" n1 status
  says 3 "$3" n2 status --brief
  says 0 "^xvm_node_fault.node=\"$1\",fault=\"$2\". 1" n1 status --metrics
}
is_home() { within 120 says 0 . n1 start web && says 0 . n1 migrate web n1 && remember; }

set_up() {
  local node devices="<watchdog model='ib700' action='reset'/><interface type='bridge'>"
  devices+="<source bridge='lan'/><model type='virtio'/><rom enabled='no'/></interface>"
  mkdir "$XVM_LAB/cluster/locks"
  for node in n1 n2; do
    on "$node" sh -ec "ip link add name lan up type bridge
      ip link add name nic type veth peer name wall
      ip link set nic master lan up
      ip link set wall up
      echo 'lock_manager = \"lockd\"' >>/etc/libvirt/qemu.conf
      echo 'file_lockspace_dir = \"$XVM_LAB/cluster/locks\"' >/etc/libvirt/qemu-lockd.conf
      systemctl restart libvirtd"
  done
  ci/node domain web --disk "$(ci/node disk web)" | sed "s|</devices>|$devices&|" | create web
  protect web
  remember
  is_well
}
stays_if_all_are_cut_off() {
  link n1 down
  sleep 5
  link n2 down
  is_reported n1 uplink 'cut off on n1'
  sleep 25
  is_kept_on n1
}
can_be_switched_off() {
  on n1 crm_resource -r web --meta -p xvm-ignore-faults -v true
  link n2 up
  sleep 30
  is_kept_on n1
}
leaves_a_dead_uplink() {
  on n1 cibadmin --create --scope constraints \
    --xml-text "<rsc_location id='likes' rsc='web' node='n1' score='INFINITY'/>"
  on n1 crm_resource -r web --meta --delete-parameter xvm-ignore-faults
  within 45 is_kept_on n2
  sleep 20
  is_kept_on n2
  says 0 'migrated from n1 to n2: the uplink of bridge lan was down' n1 history web
  on n1 cibadmin --delete --xml-text "<rsc_location id='likes'/>"
  says 1 'would go to n1, where the uplink' n1 migrate web n1
  says 1 'would go to n1, where the uplink' n1 drain n2
  link n1 up
  is_well
  is_home
}
has_port() { on "$1" ip -o link show master lan | grep vnet; }
new_bridge() { on "$1" sh -ec 'ip link add name lan up type bridge; ip link set nic master lan'; }
puts_a_port_back() {
  on n1 ip link delete lan
  new_bridge n1
  within 15 has_port n1
  is_well
  is_kept_on n1
}
leaves_a_missing_bridge() {
  on n1 ip link delete lan
  within 60 is_kept_on n2
  says 0 'its port had left its bridge' n1 history web
  new_bridge n1
  is_well
  is_home
}
reports_the_node() {
  local began=$SECONDS
  on n2 mount --bind -o ro /var/lib/ha-xvm /var/lib/ha-xvm
  is_reported n2 state-directory 'Read-only'
  says 1 'would go to n2' n1 migrate web n2
  on n2 umount --lazy /var/lib/ha-xvm
  on n1 mount --bind -o ro /var/lib/ha-xvm /var/lib/ha-xvm
  is_reported n1 state-directory 'n1: .*Read-only'
  link n1 down
  is_reported n1 uplink 'cut off on n1'
  link n1 up
  sleep 5
  says 0 'safe to reboot' n2 drain n1
  within 30 is_kept_on n2
  on n1 umount --lazy /var/lib/ha-xvm
  within 20 says 0 'cut off on n1' n1 history web --since "$((SECONDS - began))s"
  within 90 says 0 . n1 undrain n1
  within 60 is_kept_on n1
  on n2 systemctl stop ha-xvm
  is_reported n2 service 'n2: the service ha-xvm is not running'
  on n2 systemctl start ha-xvm
  is_well
}
reports_a_frozen_qemu() {
  signal_qemu n1 STOP
  is_reported n1 emulator 'is frozen'
  says 0 . n1 restart --force web
  within 60 was_rebooted
  says 0 'restarted on n1: its QEMU process did not answer; down for about' n1 history web
  is_well
}
names_the_watchdog() {
  remember
  on n1 virsh qemu-monitor-command web --hmp 'o /b 0x443 14'
  within 60 was_rebooted
  says 0 'its watchdog fired on n1: reset' n2 history web
}
recovers_from_a_refused_resume() {
  remember
  says '[03]' 'a lock would bar a second start' n1 check --rehearse
  on n2 mount --bind -o ro "$XVM_LAB/cluster/locks" "$XVM_LAB/cluster/locks"
  says 3 'scratch disk .* did not start there: .*Read-only' n1 check --rehearse
  fails on n1 timeout 40 xvm migrate web n2
  within 30 says 3 'cannot resume it: .*Read-only' n1 status
  within 540 was_rebooted
  says 0 'stayed paused after its migration from n1: .*Read-only' n1 history web
  on n2 umount --lazy "$XVM_LAB/cluster/locks"
  is_home
  says '[03]' 'a lock would bar' n1 check --rehearse
  fails grep 'Read-only' "$BASE/said"
}
remembers_a_failed_migration() {
  lab migrations n2 refused
  says 1 . n1 migrate web n2
  lab migrations n2 accepted
  says 3 'its last migration there failed' n1 check
  says 0 . n1 migrate web n2
}
fails_over_without_libvirt() {
  remember
  ci/node daemon n2 freeze
  is_reported n2 hypervisor 'libvirt does not answer'
  signal_qemu n2 KILL
  within 180 was_rebooted
}
names_the_quorum() {
  lab kill n1
  lab kill n2
  ci/node power-on n2
  within 180 says 3 'no quorum' n2 status
  fails grep -e --confirm "$BASE/said"
}
check 'a guest on a bridge is protected' set_up
check 'it stays while all uplinks are down' stays_if_all_are_cut_off
check 'and with xvm-ignore-faults' can_be_switched_off
check 'otherwise it leaves even a node that it prefers, which is no target' leaves_a_dead_uplink
check 'its port is put back into a bridge that was made anew' puts_a_port_back
check 'it leaves a node whose bridge is gone' leaves_a_missing_bridge
check 'a read-only state directory and a stopped service are reported' reports_the_node
check 'a frozen QEMU is reported, and counts as downtime' reports_a_frozen_qemu
check 'the history names a watchdog' names_the_watchdog
check 'a broken lockspace is found, and its guest is restarted' recovers_from_a_refused_resume
check 'a failed migration counts against its target' remembers_a_failed_migration
check 'the death of a migrated guest is noticed while libvirt hangs' fails_over_without_libvirt
check 'after a blackout, the status names the quorum' names_the_quorum
exit $((FAILURES > 0))
