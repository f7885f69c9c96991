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
refuses() { answers 1 "$@" && grep 'stop storage under replica' "$BASE/said"; }
opposite_rule_is_refused() {
  answers 1 xvm rule add apart storage web --must
  grep 'contradicts.*xvm-rule-web-together-storage' "$BASE/said"
}
drain_spares_guest_started_by_hand() {
  local id
  on n1 virsh dumpxml --inactive app >"$FOLDER/cluster/app.xml"
  on n2 xvm stop app
  on n2 virsh create "$FOLDER/cluster/app.xml"
  answers 1 xvm drain n2 --allow-stop
  grep 'under app on n2: Pacemaker does not know' "$BASE/said"
  answers 0 xvm adopt app
  grep 'to keep it running: xvm start app' "$BASE/said"
  id=$(on n2 virsh domid app)
  on n2 xvm start app
  [[ $(on n2 virsh domid app) == "$id" ]]
}
# define_empty_guest NODE NAME DIRECTORY [DEVICE]
define_empty_guest() {
  on "$1" qemu-img create -q -f qcow2 "$3/$2.qcow2" 1M
  on "$1" sh -ec "echo \"<domain type='qemu'><name>$2</name><memory>32768</memory>
    <os><type>hvm</type></os><devices><disk type='file'><driver type='qcow2'/><target dev='vda'/>
    <source file='$3/$2.qcow2'/></disk>${4:-}</devices></domain>\" >/tmp/$2.xml
    virsh define /tmp/$2.xml"
}
# The command is typed on n2, whose links lead elsewhere.
guest_behind_a_link_is_spared() {
  local node link
  for node in n1 n2; do
    on "$node" sh -ec 'mkdir /run/local; ln -s local /run/everywhere; ln -s local /run/differs'
  done
  on n1 sh -ec 'ln -sfn /srv/cluster/images /run/differs; ln -s /srv/cluster/images /run/lone'
  define_empty_guest n1 linked /run/everywhere
  on n1 virsh start --paused linked
  answers 0 xvm drain n1 --dry-run --allow-reboot
  grep 'linked is not protected' "$BASE/said"
  on n1 sh -ec 'virsh destroy linked; virsh undefine linked; rm /run/local/linked.qcow2'
  for link in lone differs; do
    define_empty_guest n1 linked "/run/$link"
    on n1 virsh start --paused linked
    answers 1 xvm rule add only storage n2 n3 --must --allow-reboot
    grep 'unknown whether linked has files' "$BASE/said"
    is_mounted n1
    on n1 sh -ec 'virsh destroy linked; virsh undefine linked'
  done
}
# It runs on n1, on a bridge that no other node has.
protect_bridged_guest() { # GUEST FOLDER BRIDGE
  on n1 ip link add "$3" type bridge
  define_empty_guest n1 "$1" "$2" "<interface type='bridge'><source bridge='$3'/></interface>"
  on n1 virsh start "$1"
  on n1 xvm protect "$1" --peer-uri 'qemu+tcp://%n/system' || (($? == 3))
  on n1 xvm set "$1" stop_grace=0
}
guest_moves_with_its_own_storage() {
  mkdir -p "$FOLDER/cluster/own"
  on n1 cibadmin --create --scope resources --xml-text "<primitive id='own' class='ocf'
    provider='heartbeat' type='Filesystem'><instance_attributes id='own-parameters'>
    <nvpair id='own-device' name='device' value='$FOLDER/cluster/own'/>
    <nvpair id='own-directory' name='directory' value='/srv/cluster/own'/>
    <nvpair id='own-fstype' name='fstype' value='none'/>
    <nvpair id='own-options' name='options' value='bind'/></instance_attributes></primitive>"
  on n1 xvm rule add only own n1 --must
  within 120 on n1 mountpoint -q /srv/cluster/own # or the mount would hide the new disk
  on n1 timeout 120 crm_resource --wait
  protect_bridged_guest solo /srv/cluster/own inner
  on n1 xvm rule add together own solo --must
  on n1 xvm rule remove only own n1
  answers 1 xvm migrate solo n3 --allow-reboot
  grep 'to n3: no bridge inner; it stays' "$BASE/said"
  on n3 ip link add inner type bridge
  answers 1 xvm migrate solo n3
  grep -e --allow-reboot "$BASE/said"
  answers 3 xvm migrate solo n3 --allow-reboot
  grep 'rebooted instead of migrated: its orders' "$BASE/said"
  on n3 virsh domstate solo | grep running
  fails on n1 mountpoint -q /srv/cluster/own
}
guest_moves_in_a_group() {
  on n1 xvm stop solo
  on n1 xvm rule remove after solo own
  on n1 xvm rule remove together own solo
  on n1 crm --force configure group pair own solo
  on n1 xvm start solo
  local to=n1
  ! on n1 mountpoint -q /srv/cluster/own || to=n3
  on n1 xvm status solo >"$BASE/said" || :
  grep '^solo .* runs on' "$BASE/said"
  fails grep /srv/cluster/own "$BASE/said"
  answers 3 xvm migrate solo "$to" --allow-reboot
  on "$to" virsh domstate solo | grep running
  on n1 xvm stop solo
}
guest_that_never_migrates_is_kept() {
  local id
  protect_bridged_guest fixed /srv/cluster/images lonely
  on n1 crm_resource --resource fixed --meta --set-parameter allow-migrate --parameter-value false
  on n1 timeout 120 crm_resource --wait
  id=$(on n1 virsh domid fixed)
  answers 1 xvm migrate fixed n3 --allow-reboot
  grep 'to n3: no bridge lonely; it stays' "$BASE/said"
  [[ $(on n1 virsh domid fixed) == "$id" ]]
  on n1 xvm stop fixed
}
drain_spares_released_guest() {
  on n2 xvm release replica
  refuses xvm drain n2 --allow-stop
  fails on n1 xvm drain n2 >"$BASE/said" 2>&1
  grep 'under replica' "$BASE/said"
  answers 3 xvm plan --leave n2
  grep '^replica .*stops storage under it' "$BASE/said"
  on n2 systemctl stop 'libvirtd*'
  answers 1 xvm drain n2
  grep 'hypervisor cannot be asked' "$BASE/said"
  on n2 systemctl start --all 'libvirtd*'
  is_mounted n2
  is_kept_on replica n2
}
other_commands_spare_it() {
  refuses xvm rule add only storage n1 n3 --must --allow-stop
  on n2 xvm rule remove after legacy storage
  answers 1 xvm rule add after storage legacy --must
  grep 'legacy has files or devices on storage' "$BASE/said"
  on n2 cibadmin --create --scope constraints \
    --xml-text "<rsc_order id='reversed' first='legacy' then='storage'/>"
  answers 3 xvm check legacy
  grep 'error: legacy: .*storage is ordered after it' "$BASE/said"
  answers 1 xvm restart legacy
  grep 'stop storage under' "$BASE/said"
  answers 1 xvm stop legacy
  grep 'stop storage under' "$BASE/said"
  on n2 xvm rule remove after storage legacy
  on n2 xvm rule add after legacy storage --must
  is_kept_on replica n2
}
drain_waits_for_late_guest() {
  local drain code=0
  parameter db migrate_downtime 15000
  parameter db migrate_bandwidth 1
  define_empty_guest n1 late /srv/cluster/images
  on n3 xvm drain n1 >"$BASE/said" 2>&1 &
  drain=$!
  within 120 is_copied db n1
  on n1 sh -ec 'virsh start --paused late; virsh migrate-setspeed db 1000'
  wait "$drain" || code=$?
  cat "$BASE/said"
  ((code == 3))
  grep 'stop storage under late on n1' "$BASE/said"
  grep 'NOT safe to reboot' "$BASE/said"
  is_mounted n1
  on n1 virsh destroy late
  parameter db migrate_bandwidth 1000
  on n3 xvm drain n1
  fails is_mounted n1
  on n3 xvm undrain n1
}
check_names_the_rules() {
  on n2 xvm protect replica --peer-uri 'qemu+tcp://%n/system' || (($? == 3))
  on n2 xvm rule remove after replica storage
  on n2 xvm rule remove together replica storage
  answers 3 xvm check replica
  grep 'warning: replica: .*needs the resource storage' "$BASE/said"
  sed -n 's/^ *fix: \(xvm rule .*\)/\1/p' "$BASE/said" >"$BASE/fix"
}
drain_needs_the_rules() {
  refuses xvm drain n2
  on n2 xvm maintenance replica on
  refuses xvm drain n2
  on n2 xvm maintenance replica off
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
  grep 'after replica storage --must' "$BASE/said"
  is_kept_on replica "$node"
}
check 'xvm check says nothing of guests that have their rules' tied_guests_are_not_named
check 'a rule against the colocation with the storage is refused' opposite_rule_is_refused
check 'a drain spares a protected guest that was started by hand' drain_spares_guest_started_by_hand
check 'a rule spares a guest whose link to the storage is on one node' guest_behind_a_link_is_spared
check 'a guest moves with its own file system' guest_moves_with_its_own_storage
check 'so it does in a group' guest_moves_in_a_group
check 'a guest that never migrates is not sent to a node without its bridge' \
  guest_that_never_migrates_is_kept
check 'a drain refuses to unmount the storage under a released guest' drain_spares_released_guest
check 'so do a rule, a restart and a stop' other_commands_spare_it
check 'a drain waits for a guest that was started meanwhile' drain_waits_for_late_guest
check 'xvm check names the rules that the guest has lost' check_names_the_rules
check 'a drain refuses without them, in maintenance too' drain_needs_the_rules
check 'the fix adds the rules without a reboot' fix_adds_the_rules
check 'with them it survives a standby' standby_waits_for_the_copy
check 'a drain spares a VirtualDomain that lacks the order' drain_spares_guest_of_other_agent
exit $((FAILURES > 0))
