#!/bin/bash
# true faults: other ports of a bridge hide no dead uplink, and a libvirt that is busy with one
# domain does not count as hung. Exit codes as ci/lab: 3 where no cluster can be made.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
LAB=${XVM_TEST_LAB:-true-faults-$$}
# shellcheck source=ci/tests/pacemaker/two_node_steps.sh
. ci/tests/pacemaker/two_node_steps.sh

set_up() {
  local node card="<interface type='bridge'><source bridge='lan'/><model type='virtio'/>"
  card+="<rom enabled='no'/></interface>"
  for node in n1 n2; do
    on "$node" sh -ec 'ip link add name lan up type bridge
      ip link add name nic up master lan type veth peer name wall
      ip link set wall up
      ip link add name container up master lan type veth peer name inside
      ip link set inside up
      mkdir -p /etc/libvirt/hooks/qemu.d
      cat >/etc/libvirt/hooks/qemu.d/slow
      chmod +x /etc/libvirt/hooks/qemu.d/slow
      systemctl restart libvirtd' <<'END'
#!/bin/sh
[ "$1 $2" != 'slow prepare' ] || sleep 50
END
  done
  ci/node domain web | sed "s|</devices>|$card&|" | create web
  protect web
}
waits_for_a_slow_hook() {
  local began=$SECONDS
  ci/node domain slow | create slow
  ((SECONDS - began >= 50))
  on n1 virsh destroy slow
  fails grep 'libvirt does not answer' <(on n1 journalctl --unit ha-xvm)
}
leaves_a_dead_uplink() {
  on n1 ip link set wall down
  within 90 runs_on web n2
  on n1 ip link set wall up
  rests
}
reports_a_frozen_libvirt() {
  ci/node daemon n1 freeze
  within 90 says 3 'libvirt does not answer \(it hangs' n2 status
  ci/node daemon n1 thaw
  within 90 says 0 . n2 status
}
check 'a guest shares its bridge with a container' set_up
check 'a slow hook is no fault of its node' waits_for_a_slow_hook
check 'the guest leaves a dead uplink' leaves_a_dead_uplink
check 'a libvirt that really hangs is reported' reports_a_frozen_libvirt
exit $((FAILURES > 0))
