# shellcheck shell=bash
# ci/tests/check/ways.sh: ways in which n2 can differ from n1, after what libvirt's domain schema
# lets a definition refer to, and then ways in which Pacemaker can be set up. Files in /srv/local
# are on one node, files in /srv/vm on both.
# shellcheck disable=SC2034 # EDIT, EMULATOR, MACHINE and PARAMETERS are read by trial.sh

local_file() { n1 "truncate -s ${2:-1M} /srv/local/$GUEST.$1" && echo "/srv/local/$GUEST.$1"; }
local_directory() { n1 "mkdir /srv/local/$GUEST" && echo "/srv/local/$GUEST"; }
shared_image() {
  n1 "qemu-img create -q -f qcow2 $* /srv/vm/$GUEST.qcow2 1M" && echo "/srv/vm/$GUEST.qcow2"
}
disk() { # SOURCE [TYPE [FORMAT [TARGET]]]
  echo "<disk type='${2:-file}'><driver type='${3:-qcow2}'/>$1
    <target dev='${4:-vda}' bus='virtio'/></disk>"
}
cdrom() { echo "<disk type='file' device='cdrom'><source $1/><target dev='hdc'/></disk>"; }
card() { echo "<interface type='$1'>$2<model type='virtio'/><rom enabled='no'/></interface>"; }
define_on() { on "$1" virsh -q "${2}define" /dev/stdin <<<"$3"; } # NODE KIND- XML
link() { echo "x$(uuid | cut -c 1-8)"; }
network() { # NODE [XML]
  define_on "$1" net- "<network><name>$GUEST</name><forward mode='bridge'/>
    <bridge name='$(link)'/>${2:-}</network>"
}
bridge() { "$1" "ip link add name $(link) up type bridge"; }
pool() {
  n1 "mkdir -p /srv/vm/$GUEST"
  define_on "$1" pool- "<pool type='dir'><name>$GUEST</name>
    <target><path>/srv/vm/$GUEST</path></target></pool>"
}
secret() { # NODE [ATTRIBUTE]
  define_on "$1" secret- "<secret ${2:-private}='yes'><uuid>$(uuid secret)</uuid></secret>"
}
set_meta() { on n1 crm_resource --quiet --resource "$1" --meta -p "$2" -v "$3" && settled; }

way_nothing_wrong() {
  start_guest "$(disk "<source file='$(shared_image)'/>")"
  green n2
  is_harmless
}
way_iso() {
  start_guest "$(cdrom "file='$(local_file iso)'")"
  red "$GUEST.iso" n2
  breaks "$GUEST.iso"
}
way_optional_iso() {
  start_guest "$(cdrom "file='$(local_file iso)' startupPolicy='optional'")"
  is_harmless
}
way_requisite_iso() {
  start_guest "$(cdrom "file='$(local_file iso)' startupPolicy='requisite'")"
  breaks "$GUEST.iso"
}
way_storage_not_mounted() {
  start_guest "$(disk "<source file='$(shared_image)'/>")"
  afterwards n2 'mount -a'
  n2 'umount /srv/vm'
  breaks "no /srv/vm/$GUEST.qcow2"
}
way_stale_copy_below_the_mount() {
  start_guest "$(disk "<source file='$(shared_image)'/>")"
  afterwards n2 'mount -a'
  n2 "umount /srv/vm && cp $XVM_LAB/storage/vm/$GUEST.qcow2 /srv/vm"
  red 'local file system of n2' n2
  is_cured 'is not the same disk'
}
way_disk_on_each_node() {
  both "truncate -s 1M /srv/local/$GUEST.img"
  start_guest "$(disk "<source file='$(shared_image)'/>")
    $(disk "<source file='/srv/local/$GUEST.img'/>" file raw vdb)"
  n1 "echo written | dd of=/srv/local/$GUEST.img conv=notrunc status=none"
  fails n2 "grep -q written /srv/local/$GUEST.img"
  is_cured 'separate copies'
  n2 "grep -q written \$(virsh domblklist $GUEST | awk '/vdb/ { print \$2 }')"
}
way_backing_file() {
  start_guest "$(disk "<source file='$(shared_image -F raw -b "$(local_file base)")'/>")"
  breaks "$GUEST.base"
}
way_read_only_mount() {
  start_guest "$(disk "<source file='$(shared_image)'/>")"
  afterwards n2 'mount -o remount,bind,rw /srv/vm'
  n2 'mount -o remount,bind,ro /srv/vm'
  red 'read-only file system' n2
  does_not_fail_over
  bring_home
  red 'read-only file system' n2
  type_fixes n2
  green n2
  fails_over
}
advises_autostart() { # net|pool
  local fixes="[f['fix'] for f in all['findings'] if f['node'] == 'n2']"
  green
  answer "$fixes" | grep -F "$1-autostart $GUEST"
  n2 "virsh -q $1-autostart $GUEST"
  green
  answer "$fixes" | fails grep -F "$1-autostart"
  fails_over
}
volume_guest() {
  pool n1
  n1 "mv $(shared_image) /srv/vm/$GUEST && virsh -q pool-start $GUEST"
  # A start waits for a pool as long as it may.
  START_S=60 start_guest "$(disk "<source pool='$GUEST' volume='$GUEST.qcow2'/>" volume)"
}
way_pool_missing() {
  volume_guest
  breaks 'no active storage pool'
}
way_pool_inactive() {
  pool n2
  volume_guest
  breaks 'no active storage pool'
}
way_pool_without_autostart() {
  volume_guest
  pool n2 && n2 "virsh -q pool-start $GUEST"
  advises_autostart pool
}
way_pool_not_refreshed() {
  pool n2 && n2 "virsh -q pool-start $GUEST"
  volume_guest
  breaks 'no volume'
}
encrypted_guest() { # [ATTRIBUTE]
  secret n1 "$@"
  n1 "printf word | virsh -q secret-set-value $(uuid secret) --plain --file /dev/stdin"
  # qemu-img gives up if the timing of its key derivation reads as no CPU time.
  within 30 n1 "qemu-img create -q -f qcow2 --object secret,id=s,data=word \
      -o encrypt.format=luks,encrypt.key-secret=s,encrypt.iter-time=1 /srv/vm/$GUEST.qcow2 1M"
  start_guest "$(disk "<source file='/srv/vm/$GUEST.qcow2'><encryption format='luks'>
    <secret type='passphrase' uuid='$(uuid secret)'/></encryption></source>")"
}
way_secret_missing() {
  encrypted_guest
  breaks 'no secret'
}
way_secret_without_readable_file() { # as every secret is from libvirt 12.1 on
  encrypted_guest ephemeral
  breaks 'no secret'
}
way_secret_without_value() {
  secret n2
  encrypted_guest
  breaks 'has no value'
}
way_nbd_socket() {
  n1 "systemd-run --quiet --unit $GUEST qemu-nbd -t -f raw -k /run/$GUEST.nbd $(local_file img)"
  afterwards n1 "systemctl stop $GUEST"
  within 20 n1 "test -S /run/$GUEST.nbd"
  start_guest "<disk type='network'><source protocol='nbd'>
    <host transport='unix' socket='/run/$GUEST.nbd'/>
    </source><target dev='vda' bus='virtio'/><readonly/></disk>"
  EDIT='/<disk/,/<.disk>/d' breaks "$GUEST.nbd"
}
way_host_directory() {
  start_guest "<filesystem><source dir='/srv/vm'/><target dir='vm'/></filesystem>"
  is_harmless
}
way_host_directory_missing() {
  n1 "mkdir /srv/vm/$GUEST"
  start_guest "<filesystem><source dir='/srv/vm/$GUEST'/><target dir='vm'/></filesystem>"
  afterwards n2 'mount -a'
  n2 'umount /srv/vm'
  breaks "no directory /srv/vm/$GUEST"
}

way_bridge() {
  bridge n1
  start_guest "$(card bridge "<source bridge='$(link)'/>")"
  breaks 'no bridge'
}
way_bridge_without_carrier() {
  bridge n1 && bridge n2 # without a port, that on n2 has no carrier
  start_guest "$(card bridge "<source bridge='$(link)'/>")"
  is_harmless
}
network_guest() { # [XML OF THE NETWORK ON n1 [ATTRIBUTES]]
  bridge n1 && network n1 "${1:-}" && n1 "virsh -q net-start $GUEST"
  start_guest "$(card network "<source network='$GUEST' ${2:-}/>")"
}
way_network_missing() {
  bridge n2
  network_guest
  breaks 'no active network'
}
way_network_inactive() {
  bridge n2 && network n2
  network_guest
  breaks 'no active network'
}
way_network_without_autostart() {
  bridge n2 && network n2 && n2 "virsh -q net-start $GUEST"
  network_guest
  advises_autostart net
}
way_network_without_its_bridge() {
  bridge n2 && network n2 && n2 "virsh -q net-start $GUEST && ip link delete $(link)"
  network_guest
  breaks "for network $GUEST"
}
way_port_group() {
  bridge n2 && network n2 && n2 "virsh -q net-start $GUEST"
  network_guest "<portgroup name='office'/>" "portgroup='office'"
  # libvirt starts the guest, but without the group's VLAN and bandwidth.
  expect '3 yes'
  type_fixes
  is_harmless
}
way_unmanaged_tap() {
  n1 "ip tuntap add $(link) mode tap vnet_hdr"
  start_guest "$(card ethernet "<target dev='$(link)' managed='no'/>")"
  EDIT='/<interface/,/<.interface>/d' breaks 'no network device'
}
way_interface_script() {
  n1 "cp /bin/true /srv/local/$GUEST.up"
  start_guest "$(card ethernet "<script path='/srv/local/$GUEST.up'/>")"
  EDIT='/<script/d' breaks "$GUEST.up"
}

way_kernel() {
  local kernel
  kernel=$(ci/node domain any | sed -n 's|.*<kernel>\(.*\)</kernel>|\1|p')
  n1 "cp $kernel /srv/local/$GUEST.kernel"
  start_guest '' "<kernel>/srv/local/$GUEST.kernel</kernel>"
  breaks "$GUEST.kernel"
}
way_loader() {
  n1 "cp /usr/share/seabios/bios-256k.bin /srv/local/$GUEST.bios"
  start_guest '' "<loader type='rom'>/srv/local/$GUEST.bios</loader>"
  breaks "$GUEST.bios"
}
uefi_guest() { # NVRAM
  n1 "cp /usr/share/OVMF/OVMF_VARS_4M.fd /srv/local/$GUEST.vars"
  MACHINE=pc-q35-7.2 start_guest '' "
    <loader readonly='yes' type='pflash'>/usr/share/OVMF/OVMF_CODE_4M.fd</loader>
    <nvram template='/srv/local/$GUEST.vars'>$1</nvram>"
}
way_nvram_template() {
  uefi_guest "/var/lib/libvirt/qemu/nvram/$GUEST.fd"
  breaks "$GUEST.vars"
}
way_shared_nvram_needs_no_template() {
  uefi_guest "/srv/vm/$GUEST.fd"
  is_harmless
}
way_acpi_table() {
  n1 "printf 'SLIC\x24' >/srv/local/$GUEST.slic && truncate -s 36 /srv/local/$GUEST.slic"
  start_guest '' "<acpi><table type='slic'>/srv/local/$GUEST.slic</table></acpi>"
  breaks "$GUEST.slic"
}
way_firmware_configuration() {
  start_guest '' '' "<sysinfo type='fwcfg'>
    <entry name='opt/org.example/x' file='$(local_file cfg 16)'/></sysinfo>"
  breaks "$GUEST.cfg"
}
way_emulator() {
  n1 'ln -sf /usr/bin/qemu-system-x86_64 /srv/local/qemu-system-x86_64'
  EMULATOR=/srv/local/qemu-system-x86_64 start_guest
  EDIT='s|/srv/local/qemu|/usr/bin/qemu|' breaks 'no /srv/local/qemu-system-x86_64'
}

# edited SED: the running guest's definition changes, so that it could boot nowhere.
edited() {
  start_guest
  n1 "virsh dumpxml --inactive $GUEST | sed -E \"$1\" | virsh -q define /dev/stdin"
  within 20 red "$2"
  EDIT=$3 type_fixes
  within 10 green
  fails_over
  on n1 crm_resource --quiet --cleanup --resource "$GUEST"
  n2 "virsh dumpxml --inactive $GUEST | sed -E \"$1\" | virsh -q define /dev/stdin"
  within 20 red "$2"
  n2 "virsh -q destroy $GUEST"
  within 60 n1 "crm_mon -1 | grep -q '${GUEST}.start.* on n1'"
  settled
  ! is "$GUEST" n1 running
}
way_cpu_pinning() {
  edited "s|</vcpu>|&<cputune><vcpupin vcpu='0' cpuset='900'/></cputune>|" \
    'no online host CPU' /vcpupin/d
}
way_numa_node() {
  edited "s|</vcpu>|&<numatune><memory nodeset='9'/></numatune>|" \
    'no NUMA node 9' '/<numatune/,/<.numatune/d'
}
way_cpu_feature() {
  edited "s|check='none'|check='partial'|; s|</cpu>|<feature name='vmx'/>&|" \
    CPU '/<feature /d'
}
way_memory() {
  edited "s|>16384<|>8589934592<|" 'of memory' 's/8589934592/16384/'
}
way_security_driver() {
  edited "s|</devices>|&<seclabel type='dynamic' model='selinux'/>|" \
    'no security driver selinux' /seclabel/d
}
way_pci_device() {
  local address="<address bus='0xee' slot='1' function='0'/>"
  edited "s|</devices>|<hostdev type='pci'><source>$address</source></hostdev>&|" \
    'no host device' '/<hostdev/,/<.hostdev>/d'
}
way_pinned_to_a_cpu_of_both() {
  start_guest '' '' "<cputune><vcpupin vcpu='0' cpuset='0'/></cputune>"
  is_harmless
}

way_log_directory() {
  start_guest "<serial type='pty'><log file='$(local_directory)/console'/></serial>"
  breaks "no directory /srv/local/$GUEST"
}
way_log_file_is_a_directory() {
  start_guest "<serial type='file'><source path='/srv/local/$GUEST.log'/></serial>"
  n2 "mkdir /srv/local/$GUEST.log"
  red 'is a directory, not a file' n2
  does_not_fail_over
}
way_log_file_is_created() {
  start_guest "<serial type='file'><source path='/srv/local/$GUEST.log'/></serial>"
  is_harmless
}
way_socket_directory() {
  start_guest "<channel type='unix'><source mode='bind' path='$(local_directory)/agent'/>
    <target type='virtio' name='org.example'/></channel>"
  breaks "no directory /srv/local/$GUEST"
}
way_pipe() {
  n1 "mkfifo /srv/local/$GUEST.pipe"
  start_guest "<serial type='pipe'><source path='/srv/local/$GUEST.pipe'/></serial>"
  EDIT='/<(serial|console)/,/<.(serial|console)>/d' breaks "$GUEST.pipe"
}
way_pipe_on_both() {
  both "mkfifo /srv/local/$GUEST.pipe"
  start_guest "<serial type='pipe'><source path='/srv/local/$GUEST.pipe'/></serial>"
  is_harmless
}
way_random_source() {
  n1 "ln -s /dev/urandom /srv/local/$GUEST.rng"
  start_guest "<rng model='virtio'><backend model='random'>/srv/local/$GUEST.rng</backend></rng>"
  EDIT='s|/srv/local/.*rng<|/dev/urandom<|' breaks "$GUEST.rng"
}
way_swtpm() {
  PARAMETERS=(migrate_tls=false) # these nodes have no certificates
  start_guest "<tpm model='tpm-tis'><backend type='emulator' version='2.0'/></tpm>"
  afterwards n2 'mv /usr/bin/swtpm.away /usr/bin/swtpm'
  n2 'mv /usr/bin/swtpm /usr/bin/swtpm.away'
  EDIT='/<tpm/,/<.tpm>/d' breaks swtpm
}
way_listen_address() {
  start_guest "<graphics type='vnc' autoport='yes' listen='$(ci/node addr n1)'/>"
  EDIT="s/$(ci/node addr n1)/127.0.0.1/" breaks 'to listen on'
}
vnc_on() { echo "<graphics type='vnc' port='$1' autoport='no'/>"; }
way_port_in_use() {
  start_guest "$(vnc_on 5977)"
  GUEST=other-$GUEST definition "$(vnc_on 5977)" | on n2 virsh -q create /dev/stdin
  afterwards n2 "virsh destroy other-$GUEST"
  EDIT='s/5977/5978/' breaks 'TCP port 5977 is in use'
}
way_fixed_port_is_free() {
  start_guest "$(vnc_on 5979)"
  is_harmless
}

# The service ha-xvm would remove the definition at its next sweep. A sweep that has begun is a
# process of its own, which goes on while the service is stopped.
leave_on_n2() {
  afterwards n2 'systemctl kill --signal CONT --kill-whom main ha-xvm'
  n2 'systemctl kill --signal STOP --kill-whom main ha-xvm'
  within 120 fails on n2 pgrep --full " reconcile $GUEST"
  define_on n2 '' "$1"
}
only_misses_the_service() {
  expect '3 unknown'
  fails grep -v 'the service ha-xvm does not run there' <(findings text)
}
way_name_taken() {
  start_guest
  define_on n2 '' "$(definition | sed "s/$(uuid)/$(uuid other)/")"
  breaks 'has its name'
}
way_uuid_taken() {
  start_guest
  leave_on_n2 "$(definition | sed "s/<name>/&old-/")"
  red 'has its UUID'
  does_not_fail_over
  bring_home
  leave_on_n2 "$(definition | sed "s/<name>/&old-/")" # the failed start has removed it
  red 'has its UUID'
  type_fixes
  only_misses_the_service
  fails_over
}
way_autostart() {
  start_guest
  leave_on_n2 "$(definition)"
  n2 "virsh -q autostart $GUEST"
  ask
  findings text | grep -F 'it has autostart there'
  fails_over
}
way_leftover_definition() {
  start_guest
  leave_on_n2 "$(definition)"
  only_misses_the_service
  fails_over
}
way_plugin_probe() {
  n1 "cp /bin/true /srv/local/$GUEST.probe"
  PARAMETERS=("plugin_probe=/srv/local/$GUEST.probe")
  start_guest
  breaks 'no plugin probe'
}
way_unconnected() {
  start_guest
  set_parameters "$GUEST" peer_uri=none
  expect '3 unknown'
  green n2
  fails_over
}
way_libvirt_is_down() {
  start_guest
  afterwards ci/node daemon n2 start
  ci/node daemon n2 stop
  expect '3 unknown'
  ci/node daemon n2 start
  is_harmless
}

way_standby() {
  start_guest
  afterwards n1 'crm_standby --node n2 --delete'
  n1 'crm_standby --node n2 --update on' && settled
  breaks standby
}
way_node_that_only_votes() {
  afterwards n1 'crm_standby --node n2 --delete'
  afterwards ci/node daemon n2 start
  n1 'crm_standby --node n2 --update on'
  ci/node daemon n2 stop
  add_guest
  settled
  fails is "$GUEST" n1 running
  expect '3 stopped'
  findings fix | grep -F nodelist >"$BASE/fix"
  as_typed_on n1 "$(<"$BASE/fix")"
  within 180 is "$GUEST" n1 running
}
way_forgotten_ban() {
  start_guest
  n1 "crm_resource --quiet --ban --resource $GUEST --node n2" && settled
  breaks "cli-ban-$GUEST"
}
way_colocated_with_a_resource_of_n1() {
  start_guest
  afterwards n1 "crm_resource --delete --resource with-$GUEST --resource-type primitive"
  on n1 cibadmin --modify --allow-create --scope configuration --xml-text "<configuration>
    <resources><primitive id='with-$GUEST' class='ocf' provider='pacemaker' type='Dummy'/>
    </resources><constraints>
    <rsc_location id='with-$GUEST-ban' rsc='with-$GUEST' node='n2' score='-INFINITY'/>
    <rsc_colocation id='$GUEST-with' rsc='$GUEST' with-rsc='with-$GUEST' score='INFINITY'/>
    </constraints></configuration>"
  settled
  red 'Pacemaker would'
  does_not_fail_over
  bring_home
  n1 "cibadmin --delete --xml-text '<rsc_location id=\"with-$GUEST-ban\"/>'" && settled
  is_harmless
}
# The service lifts such a ban once the guest runs nowhere, so no failover can confirm it.
way_ban_after_a_failure() {
  start_guest
  on n1 crm_resource --resource "$GUEST" --move --node n2
  within 180 is "$GUEST" n2 running
  settled
  on n1 crm_resource --resource "$GUEST" --meta --set-parameter resource-stickiness -v 100
  on n1 crm_resource --resource "$GUEST" --clear
  settled
  n2 "virsh -q destroy $GUEST"
  within 180 is "$GUEST" n1 running
  settled
  red 'after a failure'
  is_cured 'after a failure'
}
way_unmanaged() {
  start_guest
  afterwards set_meta "$GUEST" is-managed true
  set_meta "$GUEST" is-managed false
  red is-managed
  does_not_fail_over
  n1 "virsh -q start $GUEST"
  bring_home
  is_cured is-managed
}
way_unprotected_guest() {
  start_guest
  GUEST=other-$GUEST definition | on n2 virsh -q create /dev/stdin
  afterwards n2 "virsh destroy other-$GUEST"
  on n1 xvm check >"$BASE/all" || (($? == 3))
  grep -Fx "  fix: xvm protect other-$GUEST" "$BASE/all"
  is_harmless
}
way_service_stopped() {
  start_guest
  afterwards n2 'systemctl start ha-xvm.service'
  n2 'systemctl stop ha-xvm.service'
  expect '3 unknown'
  findings text | grep -F 'ha-xvm.service is not running'
  type_fixes
  is_harmless
}
way_fence_device_disabled() {
  start_guest
  afterwards n2 'crm_resource --resource fencing --meta -p target-role -v Started'
  set_meta fencing target-role Stopped
  red 'cannot be fenced'
  lose_n1 no
  # Only now can n1 be fenced.
  as_typed_on n2 "$(findings fix)"
  within 180 is "$GUEST" n2 running
}
set_two_node() {
  both "sed -i 's/two_node: ./two_node: $1/' /etc/corosync/corosync.conf"
  n1 'corosync-cfgtool -R'
}
way_quorum_needs_both() {
  start_guest
  afterwards set_two_node 1
  set_two_node 0
  red 'quorum is lost if'
  lose_n1 no
}
way_power_loss() {
  start_guest "$(disk "<source file='$(shared_image)'/>")"
  green
  lose_n1 yes
}
