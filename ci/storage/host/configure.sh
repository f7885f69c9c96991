#!/bin/bash
# Runs once inside the root of the image: what all hosts of all labs have in common.
set -eu
for modules in /usr/lib/modules/*; do depmod "${modules##*/}"; done
printf '%s\n' '127.0.0.1 localhost' 10.78.1.{'1 n1','2 n2','3 n3','254 outside'} '10.78.2.9 nas' \
  >/etc/hosts
rm -f /etc/hostname /var/lib/dbus/machine-id /usr/sbin/policy-rc.d /etc/iscsi/initiatorname.iscsi \
  /etc/libvirt/qemu/networks/autostart/*
: >/etc/machine-id
: >/etc/resolv.conf

cat >/etc/systemd/system/lab-addresses.service <<END
[Unit]
DefaultDependencies=no
After=local-fs.target
Before=sysinit.target network.target network-online.target
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/usr/sbin/lab-addresses
[Install]
WantedBy=sysinit.target
END
mkdir -p /etc/systemd/system/pacemaker.service.d /var/log/journal
printf '[Unit]\nAfter=remote-fs.target drbd.service\n' \
  >/etc/systemd/system/pacemaker.service.d/storage.conf
# A fenced host keeps its last words.
printf '[Journal]\nSyncIntervalSec=2\n' >/etc/systemd/journald.conf

printf '%s\n' 'auth_tcp = "none"' 'host_uuid_source = "machine-id"' >/etc/libvirt/libvirtd.conf
echo 'LIBVIRTD_ARGS=' >/etc/default/libvirtd
echo 'UsePAM no' >/etc/ssh/sshd_config.d/lab.conf
# Otherwise drbdadm reports each new resource to its makers.
sed -i 's/usage-count yes/usage-count no/' /etc/drbd.d/global_common.conf
# libvirt starts every emulator that it finds, to learn what it can do.
rm -f /usr/bin/qemu-system-i386

systemctl enable lab-addresses libvirtd-tcp.socket
systemctl disable corosync pacemaker sbd nfs-server libvirt-guests open-iscsi iscsid tgt \
  ceph.target rbdmap lvm2-monitor
# Each unit is a second of a host's boot.
systemctl mask getty.target logd systemd-{logind,binfmt,pstore,update-utmp,update-utmp-runlevel} \
  e2scrub_reap nfs-blkmap nvmf-autoconnect blk-availability ceph-crash \
  modprobe@{configfs,drm,efi_pstore,fuse,loop}.service sys-kernel-{config,debug,tracing}.mount \
  {apt-daily,apt-daily-upgrade,dpkg-db-backup,e2scrub_all,fstrim,logrotate}.timer
