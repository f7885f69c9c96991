# shellcheck shell=bash
# ci/storage/guests.sh: the disk and the definition of a guest that counts (counter.S).
#
#   $LAB/cluster/disk              what a new disk holds
#   $LAB/cluster/guests/order      the names of the guests: line N is guest number N
#   $LAB/cluster/guests/NAME.xml

guests_prepare() {
  local disk=$LAB/cluster/disk
  mkdir -p "$LAB/cluster/guests"
  : >"$LAB/cluster/guests/order"
  as --32 -o "$disk.o" "$STORAGE_ROOM/counter.S"
  ld -m elf_i386 -Ttext 0x7c00 -e 0x7c00 --oformat binary -o "$disk" "$disk.o"
  truncate -s 1M "$disk"
}

# use_disk TYPE SOURCE: how the function KIND_disk GUEST NUMBER tells what it has made.
use_disk() { DISK_TYPE=$1 DISK_SOURCE=$2; }

guest_make() {
  local order=$LAB/cluster/guests/order number DISK_TYPE DISK_SOURCE
  ! grep -qxF "$1" "$order" || fail "the guest $1 exists"
  number=$(($(wc -l <"$order") + 1))
  ((number <= MOST_GUESTS)) || fail "these hosts take at most $MOST_GUESTS guests"
  echo "$1" >>"$order"
  "${KIND%[34]}_disk" "$1" "$number"
  # Without that capability, libvirt does not ask about the CPU: that takes 20 s here.
  cat >"$LAB/cluster/guests/$1.xml" <<END
<domain type='qemu' xmlns:qemu='http://libvirt.org/schemas/domain/qemu/1.0'>
  <name>$1</name>
  <uuid>$(uuid_of "$1")</uuid>
  <memory unit='MiB'>16</memory>
  <os><type arch='x86_64' machine='pc-i440fx-7.2'>hvm</type></os>
  <features><tcg><tb-cache unit='MiB'>16</tb-cache></tcg></features>
  <devices>
    <disk type='$DISK_TYPE' device='disk'>
      <driver name='qemu' type='raw' cache='none' error_policy='stop'/>
      $DISK_SOURCE
      <target dev='vda' bus='virtio'/>
    </disk>
    <serial type='udp'><source mode='connect' host='10.78.1.254' service='$((7000 + number))'/></serial>
    <controller type='usb' model='none'/>
    <memballoon model='none'/>
  </devices>
  <qemu:capabilities><qemu:del capability='cpu-unavailable-features'/></qemu:capabilities>
</domain>
END
}

guest_has_written() { grep -qs ' wrote record ' "$LAB"/nodes/*/log/"$1.console"; }
