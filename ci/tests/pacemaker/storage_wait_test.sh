#!/bin/bash
# docs/manual/storage.md on two real nodes: a start waits for a locked or late disk, and the guest
# comes back without an administrator also when that lasts longer than the start.
# Exit codes as ci/lab: 3 where no cluster can be made.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
# shellcheck source=ci/cluster/guests.sh
. ci/cluster/guests.sh

cluster_up "${STORAGE_WAIT_LAB:-storage-wait}" --guests web
image=$(on "$(home_of web)" virsh domblklist web | awk '$2 ~ /^\// && !n++ { print $2 }')
set_parameters web force_stop=true

set_role() { on n1 crm_resource --quiet --resource web --meta -p target-role -v "$1"; }
stop_guest() { set_role Stopped && settled; }
runs() { is web n1 running || is web n2 running; }
status_says() { grep -F "$1" <(on n2 xvm status web); }
cluster_says() { grep -F "$1" <(on n1 crm_mon -1 | sed 's/_start_0/ start/'); }
has_not_failed() { ! cluster_says 'Failed Resource'; }
# QEMU's own lock, held by one that libvirt does not know. The lab's storage keeps locks by node.
lock_image() {
  local node
  for node in n1 n2; do
    on "$node" rm -f /run/holder
    on "$node" systemd-run --quiet --collect --unit holder qemu-system-x86_64 -S -nodefaults \
      -display none -drive "file=$image,format=raw,if=virtio" -qmp unix:/run/holder,server,nowait
    within 30 on "$node" test -S /run/holder
  done
}
unlock_image() { on n1 systemctl stop holder && on n2 systemctl stop holder; }

outlasts_a_lock() {
  stop_guest
  lock_image
  set_role Started
  within 90 status_says "$image is locked"
  on n1 systemctl is-active --quiet holder
  unlock_image
  within 60 runs
  has_not_failed
}
outlasts_a_late_disk() {
  stop_guest
  on n1 mv "$image" "$image.late"
  set_role Started
  within 90 status_says "$image is missing"
  on n1 mv "$image.late" "$image"
  within 60 runs
  has_not_failed
}
comes_back_after_failed_starts() {
  stop_guest
  on n1 cibadmin --modify --xml-text "<op id='$(on n1 cibadmin --query --xpath \
    "//primitive[@id='web']//op[@name='start']" | grep -oP ' id="\K[^"]+')' timeout='30s'/>"
  lock_image
  set_role Started
  within 120 cluster_says 'a disk is still locked'
  within 120 cluster_says 'web start on n1'
  within 120 cluster_says 'web start on n2'
  unlock_image
  within 180 runs
}
check 'a start waits for a lock, and does not break it' outlasts_a_lock
check 'a start waits for a disk that is late' outlasts_a_late_disk
check 'a lock outlasts the start, and the guest comes back' comes_back_after_failed_starts
exit $((FAILURES > 0))
