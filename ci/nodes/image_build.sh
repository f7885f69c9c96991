#!/bin/bash
# ci/nodes/image_build.sh SYSTEM WORK: in mount and pid namespaces of its own: leaves in WORK/upper
# what turns the system below the folder SYSTEM into a host of the lab (image.sh). With what
# modular_build.sh left in WORK/made its daemons are libvirt's modular ones.
set -euo pipefail
system=$1 work=$2 root=$2/root

mkdir -p "$work"/{upper,work,root}
mount -t overlay -o "lowerdir=$system,upperdir=$work/upper,workdir=$work/work" host "$root"
mount -t proc proc "$root/proc"
mount --rbind /dev "$root/dev"
mount -t tmpfs tmpfs "$root/run"
mount -t tmpfs tmpfs "$root/tmp"
mkdir -p "$root/tmp/archives/partial"

# What is installed starts no service here.
printf '#!/bin/sh\nexit 101\n' >"$root/usr/sbin/policy-rc.d"
chmod +x "$root/usr/sbin/policy-rc.d"
install_packages() {
  chroot "$root" env DEBIAN_FRONTEND=noninteractive apt-get -qq -y --no-install-recommends \
    -o Dir::Cache::archives=/tmp/archives install \
    systemd systemd-sysv dbus systemd-container libvirt-daemon-system qemu-utils bindfs
}
install_packages || { chroot "$root" apt-get -qq update && install_packages; }
rm "$root/usr/sbin/policy-rc.d"

# The machine's own services, timers and disks are none of the host's.
find "$root"/etc/systemd/system -path '*.wants/*' -delete
find "$root"/etc/rc?.d -type l -delete
find "$root"/etc/systemd/system -maxdepth 1 -type l -lname /dev/null -delete
: >"$root/etc/fstab"
# Files of the machine's /tmp, where tests keep theirs, stay to be seen.
ln -sf /dev/null "$root/etc/tmpfiles.d/tmp.conf"
rm -f "$root/etc/libvirt/qemu/networks/autostart/default.xml" # dnsmasq and firewall rules
# Whoever looks on sees by its pid whether the daemon is dead: it does not end when it is idle.
echo 'LIBVIRTD_ARGS=' >"$root/etc/default/libvirtd"
mkdir -p "$root/var/log/journal" # what was logged before a reboot can be read after it
chroot "$root" systemctl set-default multi-user.target
chroot "$root" systemctl enable libvirtd.service libvirtd-tcp.socket libvirt-guests.service
[[ -d $work/made ]] || exit 0

# As https://libvirt.org/daemons.html tells administrators to switch.
cp -a "$work/made/." "$root/"
chroot "$root" systemctl disable libvirtd.service libvirtd{,-ro,-admin,-tcp,-tls}.socket
for daemon in "$root"/usr/sbin/virt{qemu,network,storage,secret,nodedev,nwfilter,interface}d; do
  daemon=${daemon##*/}
  chroot "$root" systemctl enable "$daemon.service" "$daemon"{,-ro,-admin}.socket
done
chroot "$root" systemctl enable virtproxyd.service virtproxyd{,-ro,-admin,-tcp}.socket
# The others end when they are idle, as everywhere.
mkdir -p "$root/etc/sysconfig"
echo 'VIRTQEMUD_ARGS=' | tee "$root/etc/sysconfig/virtqemud" >"$root/etc/default/virtqemud"
