#!/bin/bash
# A guest's changes are saved on the node where it executes, whatever Pacemaker believes. Exit codes
# as ci/lab: 3 where no cluster can be made.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
LAB=${XVM_TEST_LAB:-arrival-$$}
export XVM_LAB_SLOW_COPIES=yes
# shellcheck source=ci/tests/pacemaker/two_node_steps.sh
. ci/tests/pacemaker/two_node_steps.sh

TPM="<tpm model='tpm-tis'><backend type='emulator' version='2.0'/></tpm>"

parameter() { on n1 crm_resource -r web -p "$1" -v "$2" && rests n1; }
is_copied_from() { on "$1" virsh domjobinfo web | grep 'Data processed'; }
is_believed_on() { on n1 crm_resource --locate --resource web | grep -w "$1"; }
# In the libvirt of that node, from where it would boot.
has_saved() { # NODE PATTERN
  # shellcheck disable=SC2016 # for the node's shell
  on "$1" sh -c 'for f in /etc/libvirt/secrets/*.base64; do base64 -d "$f"; done' |
    grep -a "$2" >/dev/null
}
pivot() { # NODE IMAGE
  on "$1" virsh blockcopy web vda "$XVM_LAB/storage/$2" --format qcow2 \
    --transient-job --wait --pivot
}

sets_up() {
  ci/node domain web --disk "$(ci/node disk web)" | sed "s|</devices>|$TPM&|" | create web
  ci/node domain old --mode ignore | create old
  protect web old
  on n1 crm_resource -r old --meta -p resource-stickiness -v INFINITY
}
an_edit_during_a_copy_is_reported() {
  parameter migrate_bandwidth 1
  on n1 xvm migrate web n2 &
  within 60 is_copied_from n1
  on n1 virsh dumpxml --inactive web | sed 's|</uuid>|&<title>edited</title>|' |
    on n1 virsh define /dev/stdin
  on n1 virsh migrate-setspeed web 1000
  wait "$!" || (($? == 3))
  within 30 says 3 'has not been applied' n1 status web
  says 0 'defined on n2' n1 definition web --use-edit
  on n2 virsh dumpxml --inactive web | grep '<title>edited'
  parameter migrate_bandwidth 0
}
a_manual_migration_is_followed() {
  says 0 . n1 maintenance web on
  on n2 virsh migrate web qemu+tcp://n1/system --live --p2p --persistent --undefinesource
  pivot n1 by-hand.qcow2
  within 10 has_saved n2 by-hand.qcow2
  within 20 fails on n2 sh -c 'ls /var/lib/ha-xvm/.watched | grep -e -'
  on n1 virsh migrate web qemu+tcp://n2/system --live --p2p --persistent --undefinesource
  says '[03]' . n1 maintenance web off
  within 120 says 0 . n1 migrate web n1
}
# n2 has no guest, and so no monitor.
the_service_replaces_a_watcher() {
  local watcher
  watcher=$(on n2 pgrep --full '^xvm watch')
  on n2 kill -KILL "$watcher"
  within 30 on n2 pgrep --full '^xvm watch'
}
a_tpm_write_before_pacemaker_knows_is_copied() {
  on n1 xvm set web copy_firmware_state=always # only n1 is told of this
  on n1 crm_resource -r old --meta -p target-role -v Stopped
  within 30 on n1 sh -c 'crm_mon -1 | grep "old.*Stopping"'
  on n1 timeout 300 xvm migrate web n2 &
  within 90 runs_on web n2
  on n2 sh -c 'printf vermilion | tee -a /var/lib/libvirt/swtpm/*/tpm2/*.permall'
  within 20 has_saved n1 vermilion
  is_believed_on n1
  on n2 sh -c 'truncate --size -9 /var/lib/libvirt/swtpm/*/tpm2/*.permall'
}
a_pivot_before_pacemaker_knows_is_saved() {
  pivot n2 unknown.qcow2
  sleep 5
  is_believed_on n1
  lab kill n2
  on n1 virsh destroy old
  within 300 runs_on web n1
  on n1 virsh domblklist web | grep unknown.qcow2
  lab witness web
}
a_pivot_while_a_job_waits_is_saved() {
  bring_back n2
  parameter migrate_bandwidth 1
  on n1 virsh blockcopy web vda "$XVM_LAB/storage/awaited.qcow2" --format qcow2 \
    --transient-job --wait
  says 1 'waits for' n2 migrate web n2 --timeout 20
  on n1 virsh blockjob web vda --pivot
  within 60 is_copied_from n1
  lab kill n1
  within 300 runs_on web n2
  on n2 virsh domblklist web | grep awaited.qcow2
  lab witness web
}
check 'two guests are protected' sets_up
check 'an edit during a copy is reported, and can be applied' an_edit_during_a_copy_is_reported
check 'a change after a manual migration is saved' a_manual_migration_is_followed
check 'the service replaces a watcher that has died' the_service_replaces_a_watcher
check 'a TPM is copied from a node that Pacemaker does not know to run its guest' \
  a_tpm_write_before_pacemaker_knows_is_copied
check 'a guest fails over with a disk that it got before Pacemaker knew of its migration' \
  a_pivot_before_pacemaker_knows_is_saved
check 'and with one that it got while its migration waited' a_pivot_while_a_job_waits_is_saved
exit $((FAILURES > 0))
