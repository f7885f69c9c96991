#!/bin/bash
# protect_disks: xvm protect ties guests to the storage that Pacemaker mounts, and asks before it
# takes a disk that nothing locks. Exit codes as ci/lab: 3 where no cluster can be made.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
LAB=${XVM_TEST_LAB:-protect-disks-$$}
# shellcheck source=ci/tests/pacemaker/two_node_steps.sh
. ci/tests/pacemaker/two_node_steps.sh

has_rules() {
  says 0 "$1 must start after storage" n2 rule list "$1" &&
    grep "$1 must run together with storage" "$BASE/said"
}
# define_small NAME TYPE SOURCE: on n1; it has nothing to boot.
define_small() {
  on n1 virsh define /dev/stdin <<<"<domain type='qemu'><name>$1</name><memory>32768</memory>
    <os><type>hvm</type></os><devices><disk type='$2'><driver type='qcow2' cache='none'/>$3
    <target dev='vda'/></disk></devices></domain>"
}

storage_is_mounted() {
  for node in n1 n2; do
    # The Filesystem agent insists on these two programs, and uses neither for a bind mount.
    on "$node" sh -ec 'mount -t tmpfs tmpfs /srv; mkdir /srv/vm; ln -s vm /srv/link
      command -v modprobe || ln -s /bin/true /usr/sbin/modprobe
      command -v fuser || ln -s /bin/true /usr/sbin/fuser'
  done
  on n1 cibadmin --create --scope resources --xml-text "<clone id='storage'><primitive id='images'
    class='ocf' provider='heartbeat' type='Filesystem'><instance_attributes id='images-parameters'>
    <nvpair id='images-device' name='device' value='$XVM_LAB/storage'/>
    <nvpair id='images-directory' name='directory' value='/srv/vm'/>
    <nvpair id='images-fstype' name='fstype' value='none'/>
    <nvpair id='images-options' name='options' value='bind'/>
    <nvpair id='images-force' name='force_unmount' value='false'/></instance_attributes>
    </primitive></clone>"
  for node in n1 n2; do within 120 on "$node" mountpoint -q /srv/vm; done
  rests
}
running_guest_gets_its_rules() {
  local before
  ci/node disk web
  ci/node domain web --disk /srv/link/web.qcow2 | create web
  before=$(boot web)
  protect web
  fails grep 'needs the resource' "$BASE/said"
  has_rules web
  on n1 xvm rule remove after web storage
  protect web
  has_rules web
  # A clone without interleave, whose other instance comes and goes.
  for state in on off; do on n1 crm_standby --node n2 --update "$state" && rests; done
  runs_on web n1
  [[ $(boot web) == "$before" ]]
}
linked_clone_gets_them_under_a_new_name() {
  on n1 qemu-img create -q -f qcow2 /srv/vm/base.qcow2 1M
  on n1 qemu-img create -q -f qcow2 -F qcow2 -b /srv/vm/base.qcow2 "$XVM_LAB/storage/copy.qcow2"
  define_small copy file "<source file='$XVM_LAB/storage/copy.qcow2'/>"
  protect copy
  has_rules copy
  on n1 xvm release copy --node n1
  on n1 virsh domrename copy shop
  protect shop
  has_rules shop
}
unlocked_disks_need_consent() {
  local peers=(--peer-uri 'qemu+tcp://%n/system')
  on n1 ln -s /dev/vg/san /srv/san
  define_small san block "<source dev='/srv/san'/>"
  define_small ceph network "<source protocol='rbd' name='vms/ceph'><host name='n2'/></source>"
  says 1 'cannot protect san: nothing locks its disk vda.*lockspace' n1 protect --all "${peers[@]}"
  grep 'cannot protect ceph: .*--allow-unlocked-disks' "$BASE/said"
  fails on n1 crm_resource --resource san --locate
  protect san --allow-unlocked-disks
  protect san
}
check 'Pacemaker mounts the storage' storage_is_mounted
check 'a running guest gets its rules, and keeps running' running_guest_gets_its_rules
check 'so does a linked clone, also under a new name' linked_clone_gets_them_under_a_new_name
check 'a disk that nothing locks needs consent' unlocked_disks_need_consent
exit $((FAILURES > 0))
