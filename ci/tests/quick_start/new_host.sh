#!/bin/bash
# ci/tests/quick_start/new_host.sh KEYS: on a host of the lab: libvirt as Debian installs it (no
# TCP, no certificates), and ssh for root with the keys in the directory KEYS.
set -euo pipefail
keys=$1

daemon=libvirtd
[[ ! -e /usr/sbin/virtproxyd ]] || daemon=virtproxyd
systemctl --quiet disable "$daemon-tcp.socket"
sed -i '/^auth_tcp/d' "/etc/libvirt/$daemon.conf"
sed -i '/^migration_/d' /etc/libvirt/qemu.conf
: >/etc/default/libvirtd
systemctl stop "$daemon*"
systemctl start sockets.target "$daemon"

cat >/etc/ssh/ssh_config <<X
IdentityFile $keys/root
IdentitiesOnly yes
UserKnownHostsFile $keys/known_hosts
X
cat >/etc/ssh/lab_sshd_config <<X
HostKey $keys/host
AuthorizedKeysFile $keys/root.pub
StrictModes no
PermitRootLogin yes
X
cat >/etc/systemd/system/lab-sshd.service <<X
[Service]
ExecStart=/usr/sbin/sshd -D -f /etc/ssh/lab_sshd_config
RuntimeDirectory=sshd
[Install]
WantedBy=multi-user.target
X
echo "root:$(cat "$keys/password")" | chpasswd
systemctl --quiet enable --now lab-sshd
