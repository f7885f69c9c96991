#!/bin/bash
# disk_lock_test.sh: the one thing that forbids two guests on one disk, whoever starts one:
# libvirt's lock manager, set up as the manual says (docs/manual/nodes.md). Without it
# the second start goes through. Exit codes: 0 good, 1 a check failed, 3 not possible here.
set -euo pipefail

CI=$(readlink -f "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../..")
[ -n "${XVM_LAB:-}" ] || exec "$CI/node" run A B -- "$0"
FAILED=0

on() { "$CI/node" exec "$@"; }
check() { # WHAT CMD...
  local what=$1
  shift
  if "$@" >"$SCRATCH/said" 2>&1; then
    printf 'ok   %s\n' "$what"
  else
    printf 'FAIL %s: %s\n' "$what" "$(tail -n 2 "$SCRATCH/said")" && FAILED=$((FAILED + 1))
  fi
}
starts_on() { on "$1" virsh start web; }
is_refused_on() { ! starts_on "$1" && grep -qi 'lock' "$SCRATCH/said"; }

SCRATCH=$(mktemp -d)
trap 'rm -r "$SCRATCH"' EXIT
# The same path on both nodes, and locks that do not reach the other: like a raw shared device.
disk=/var/lib/libvirt/images/web.img
locks=$("$CI/node" admin path)/locks
"$CI/node" domain web | sed "s|<devices>|&<disk type='file'><driver name='qemu' type='raw'/>\
<source file='$disk'/><target dev='vda' bus='virtio'/></disk>|" >"$SCRATCH/web.xml"
for node in A B; do
  on "$node" sh -c "mkdir -p ${disk%/*} && truncate -s 1M $disk"
  on "$node" sh -c 'cat >/tmp/web.xml && virsh -q define /tmp/web.xml' <"$SCRATCH/web.xml"
done

check 'without a lock the guest starts on one node' starts_on A
check '... and on the other beside it' starts_on B
for node in A B; do on "$node" virsh -q destroy web; done

mkdir "$locks"
for node in A B; do
  on "$node" sh -c "echo 'lock_manager = \"lockd\"' >>/etc/libvirt/qemu.conf
    echo 'file_lockspace_dir = \"$locks\"' >>/etc/libvirt/qemu-lockd.conf
    systemctl restart libvirtd"
done
check 'with it the guest starts on one node' starts_on A
check 'and libvirt refuses it on the other' is_refused_on B
printf '     %s\n' "$(grep -i lock "$SCRATCH/said" | head -n 1)"
on A virsh -q destroy web
check 'once it is off it starts there' starts_on B
((FAILED == 0))
