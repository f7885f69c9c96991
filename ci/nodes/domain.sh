# shellcheck shell=bash
# ci/nodes/domain.sh: the definition of a test guest. The same name gives the same UUID everywhere.

# uuid_of TEXT: a UUID (version 4 in form) made from the text.
uuid_of() {
  printf '%s' "$1" | md5sum |
    sed -E 's/^(.{8})(.{4}).(.{3}).(.{3})(.{12}).*/\1-\2-4\3-8\4-\5/'
}

need_number() {
  [[ $2 =~ ^[0-9]{1,6}$ ]] || refuse "$1 '$2': use a whole number, 0 to 999999"
}

# domain_xml NAME [--mode M] [--memory-mib N] [--uuid U] [--dirty MB] [--tick MS] [--uefi FILE]
#   [--disk IMAGE] [--dirty-rate MB]
domain_xml() {
  (($# > 0)) || refuse "domain: name the domain, e.g. 'ci/node domain web'"
  local name=$1 mode=normal memory='' uuid='' dirty=0 tick=500 variables='' image='' rate=0
  shift
  while (($# > 0)); do
    (($# > 1)) || refuse "domain $name: $1 wants a value"
    case $1 in
      --mode) mode=$2 ;;
      --memory-mib) need_number "$1" "$2" && memory=$2 ;;
      --uuid) uuid=$2 ;;
      --dirty) need_number "$1" "$2" && dirty=$2 ;;
      --dirty-rate) need_number "$1" "$2" && rate=$2 ;;
      --tick) need_number "$1" "$2" && tick=$2 ;;
      --uefi) [[ $2 == /* ]] || refuse "--uefi '$2': use a whole path" && variables=$2 ;;
      --disk) [[ $2 == /* ]] || refuse "--disk '$2': use an absolute path" && image=$2 ;;
      *) refuse "domain $name: unknown option '$1'" ;;
    esac
    shift 2
  done
  [[ $name =~ ^[A-Za-z0-9][A-Za-z0-9._-]{0,49}$ ]] ||
    refuse "domain name '$name': use up to 50 letters, digits, '.', '_' or '-'"
  [[ $mode =~ ^(normal|ignore|slow:[0-9]{1,4})$ ]] ||
    refuse "domain $name: mode '$mode': use normal, ignore or slow:SECONDS"
  : "${uuid:=$(uuid_of "$name")}"
  [[ $uuid =~ ^[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}$ ]] ||
    refuse "domain $name: '$uuid' is no UUID"
  : "${memory:=$((96 + (dirty > 0 ? dirty + 32 : 0) + (${#variables} > 0 ? 160 : 0)))}"
  ((rate == 0)) || dirty+=" guest.dirty_rate=$rate"
  domain_text "guest.name=$name guest.mode=$mode guest.dirty=$dirty guest.tick=$tick"
}

# QEMU 7.2 tracks all writes of an emulated guest only if its memory is no multiple of 256 KiB
# (docs/developers/lab.md), and libvirt rounds to MiB.
odd_memory() {
  local size=$(($1 * 1024 + 8))k
  printf "<commandline xmlns='http://libvirt.org/schemas/domain/qemu/1.0'>"
  printf "<arg value='%s'/>" -object "memory-backend-ram,id=odd,size=$size" -m "size=$size" \
    -machine memory-backend=odd
  printf '</commandline>'
}

# domain_text GUEST: with the name, uuid, memory, variables and image of domain_xml; GUEST is what
# the kernel is told.
domain_text() {
  local type accel='' machine=pc-i440fx-7.2 kernel firmware='' tpm='' disk='' options=''
  kernel=$(guest_kernel)
  if [[ -n $variables ]]; then
    machine=pc-q35-7.2 kernel=${kernel%/*}/vmlinuz
    firmware="
    <loader readonly='yes' type='pflash'>/usr/share/OVMF/OVMF_CODE_4M.fd</loader>
    <nvram template='/usr/share/OVMF/OVMF_VARS_4M.fd'>$variables</nvram>"
    tpm="<tpm model='tpm-crb'><backend type='emulator' version='2.0'/></tpm>"
  fi
  if [[ -n $image ]]; then
    set -- "$1 guest.records=yes"
    disk="
    <disk type='file' device='disk'>
      <driver name='qemu' type='qcow2' cache='none'/>
      <source file='$image'/>
      <target dev='vda' bus='virtio'/>
    </disk>"
  fi
  type=$(accelerator)
  if [[ $type == tcg ]]; then
    type=qemu accel="<tcg><tb-cache unit='MiB'>32</tb-cache></tcg>"
    # Tests edit the memory of the smaller ones, which these options would overrule.
    [[ $memory -lt 512 && -z ${XVM_LAB_SLOW_COPIES:-} ]] || options=$(odd_memory "$memory")
  fi
  cat <<X
<domain type='$type'>
  <name>$name</name>
  <uuid>$uuid</uuid>
  <memory unit='MiB'>$memory</memory>
  <vcpu>1</vcpu>
  <os>
    <type arch='x86_64' machine='$machine'>hvm</type>$firmware
    <kernel>$kernel</kernel>
    <initrd>$(guest_initrd)</initrd>
    <cmdline>console=ttyS0 quiet no_timer_check panic=1 unknown_nmi_panic $1</cmdline>
  </os>
  <features><acpi/>$accel</features>
  <on_poweroff>destroy</on_poweroff>
  <on_reboot>restart</on_reboot>
  <on_crash>preserve</on_crash>
  <devices>
    <emulator>/usr/bin/qemu-system-x86_64</emulator>$disk
    <controller type='usb' model='none'/>
    <serial type='pty'>
      <log file='/var/log/libvirt/$name.console' append='on'/>
      <target port='0'/>
    </serial>
    $tpm<memballoon model='none'/>
    <panic model='isa'/>
  </devices>$options
</domain>
X
}
