#!/bin/bash
# Runs once inside the root of the real guest's image. What Debian does at a panic, at the power
# button and in qemu-guest-agent stays as it is installed: that is what the tests are about.
set -eu
echo shop >/etc/hostname
echo '127.0.0.1 localhost shop' >/etc/hosts
echo '/dev/vda1 / ext4 defaults 0 0' >/etc/fstab
: >/etc/resolv.conf
rm /usr/sbin/policy-rc.d
printf '%s\n' '[Match]' 'Name=e*' '[Network]' 'Address=192.0.2.10/24' \
  >/etc/systemd/network/lan.network

# A write is on the disk before it is acknowledged.
printf '%s\n' 'appendonly yes' 'appendfsync always' 'save ""' 'bind *' 'protected-mode no' \
  >>/etc/redis/redis.conf

cat >/etc/systemd/system/ticks.service <<END
[Unit]
DefaultDependencies=no
[Service]
ExecStart=/usr/local/sbin/ticks.sh
Restart=always
[Install]
WantedBy=sysinit.target
END
cat >/etc/systemd/system/slow-stop.service <<END
[Unit]
Description=Once started, it delays the shutdown while the database still serves
After=redis-server.service
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStop=/bin/sleep 60
END
# Only late in the boot: a panic before udev has loaded pvpanic would hang the guest for good.
cat >/etc/systemd/system/nmi-panic.service <<END
[Unit]
Description=Lets 'virsh inject-nmi' crash the kernel
Before=redis-server.service
[Service]
Type=oneshot
ExecStart=/bin/sh -c 'udevadm settle; echo 1 >/proc/sys/kernel/unknown_nmi_panic'
[Install]
WantedBy=multi-user.target
END
# An emulated guest on a crowded machine is slow, not broken.
printf 'Default%sSec=600\n' TimeoutStart DeviceTimeout >>/etc/systemd/system.conf
systemctl enable systemd-networkd ticks nmi-panic
systemctl mask getty.target systemd-networkd-wait-online e2scrub_reap \
  {apt-daily,apt-daily-upgrade,dpkg-db-backup,e2scrub_all,fstrim}.timer

printf '%s\n' virtio_pci virtio_blk ext4 >>/etc/initramfs-tools/modules
printf '%s\n' MODULES=list RESUME=none >/etc/initramfs-tools/conf.d/lab
update-initramfs -u

mkdir -p /boot/grub
cat >/boot/grub/grub.cfg <<END
linux /vmlinuz root=/dev/vda1 console=ttyS0 quiet systemd.show_status=no no_timer_check
initrd /initrd.img
boot
END
# grub-install wants a block device. This is what it would write before the partition.
grub-mkimage -O i386-pc -p '(hd0,msdos1)/boot/grub' biosdisk part_msdos ext2 normal linux |
  cat /usr/lib/grub/i386-pc/boot.img - >/disk.img
truncate -s 1G /disk.img
printf '%s\n' 'label: dos' 'start=2048, bootable' | sfdisk --quiet --no-tell-kernel /disk.img
