#!/bin/bash
# storage rules: in the typical cluster, a guest runs on the storage that Pacemaker mounts, and
# Pacemaker does not know. Exit codes as ci/lab: 3 where no cluster can be made.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
LAB=${XVM_TEST_LAB:-storage-rules-$$}
export XVM_LAB_SLOW_COPIES=yes
# shellcheck source=ci/tests/pacemaker/typical_steps.sh
. ci/tests/pacemaker/typical_steps.sh

# answers CODE CMD...: on n2. Its output is kept in $BASE/said.
answers() {
  local code=0
  on n2 "${@:2}" >"$BASE/said" 2>&1 || code=$?
  cat "$BASE/said"
  ((code == $1))
}

tied_guests_are_not_named() {
  within 120 boot replica
  boot replica >"$BASE/replica"
  on n2 xvm check >"$BASE/said" || :
  grep '^replica ' "$BASE/said"
  fails grep 'needs the resource' "$BASE/said"
}
drain_spares_released_guest() {
  on n2 xvm release replica
  answers 1 xvm drain n2 --allow-stop
  grep 'stop the resource storage under guest replica' "$BASE/said"
  fails on n1 xvm drain n2 >"$BASE/said" 2>&1
  grep 'under guest replica' "$BASE/said"
  on n2 systemctl stop 'libvirtd*'
  answers 1 xvm drain n2
  grep 'cannot ask libvirt on n2' "$BASE/said"
  on n2 systemctl start --all 'libvirtd*'
  is_mounted n2
  is_kept_on replica n2
}
protect_names_the_rules() {
  answers 3 xvm protect replica --peer-uri 'qemu+tcp://%n/system'
  grep 'warning: replica: .*needs the resource storage' "$BASE/said"
  sed -n 's/^ *fix: \(xvm rule .*\)/\1/p' "$BASE/said" >"$BASE/fix"
}
drain_spares_guest_in_maintenance() {
  on n2 xvm maintenance replica on
  answers 1 xvm drain n2
  grep 'under guest replica' "$BASE/said"
  on n2 xvm maintenance replica off
  is_kept_on replica n2
}
drain_migrates_it_first() {
  on n2 xvm drain n2
  fails is_mounted n2
  within 20 has_same_boot replica
  on n2 xvm undrain n2
  is_kept_on replica n2
}
fix_adds_the_rules() {
  on n2 sh -ec "$(<"$BASE/fix")"
  on n2 xvm check replica >"$BASE/said" || :
  grep '^replica ' "$BASE/said"
  fails grep 'needs the resource' "$BASE/said"
  is_kept_on replica n2
}
standby_waits_for_the_copy() {
  on n2 xvm set replica migrate_bandwidth=1 migrate_downtime=15000
  standby n2 on
  within 60 is_copied replica n2
  sleep 15
  is_mounted n2
  on n2 virsh migrate-setspeed replica 1000
  within 240 fails is_mounted n2
  within 20 has_same_boot replica
  is_released
}
drain_spares_guest_of_other_agent() {
  local node
  standby n2 off
  within 120 is_mounted n2
  on n1 timeout 120 crm_resource --wait
  node=$(place replica)
  on n1 xvm release replica --to VirtualDomain
  on n1 xvm drain "$node" --dry-run --allow-reboot --allow-stop
  on n1 xvm rule remove after replica storage
  answers 1 xvm drain "$node" --allow-reboot --allow-stop
  grep 'xvm rule add after replica storage' "$BASE/said"
  is_kept_on replica "$node"
}
check 'xvm check says nothing of guests that have their rules' tied_guests_are_not_named
check 'a drain refuses to unmount the storage under a released guest' drain_spares_released_guest
check 'xvm protect names the rules that the guest has lost' protect_names_the_rules
check 'a drain spares it in maintenance too' drain_spares_guest_in_maintenance
check 'a drain migrates it before the standby' drain_migrates_it_first
check 'the fix adds the rules without a reboot' fix_adds_the_rules
check 'with them it survives a standby' standby_waits_for_the_copy
check 'a drain spares a guest of VirtualDomain that lacks the order' drain_spares_guest_of_other_agent
exit $((FAILURES > 0))
