#!/bin/bash
# ci/nodes/host_init.sh LAB NODE GROUP CHECKOUT: pid 1 of a host, in net, mount, UTS, IPC and pid
# namespaces of its own: puts its system together, waits for its cable and becomes systemd.
set -euo pipefail
for part in process cgroups; do
  # shellcheck source=/dev/null
  . "$(dirname "$(readlink -f "$0")")/$part.sh"
done
lab=$1 node=$2 group=$3 checkout=$4
dir=$lab/nodes/$node
root=/mnt # of this mount namespace alone

if [[ $group != inside ]]; then
  record_self "$dir/init"
  cgroup_join "$group"
  exec unshare --cgroup -- "$0" "$lab" "$node" inside "$checkout"
fi

cd /
mount -t overlay "$node" "$root" \
  -o "lowerdir=$(cat "$lab/system"),upperdir=$dir/disk/upper,workdir=$dir/disk/work"
mount -t proc proc "$root/proc"
mount -t sysfs -o ro sysfs "$root/sys"
cgroup_mount "$root" "$(cat "$lab/cgroups" 2>/dev/null || echo here)"
mount -t tmpfs -o mode=0755 tmpfs "$root/run"
mount -t tmpfs -o mode=0755 tmpfs "$root/dev"
mkdir "$root"/dev/{net,pts,shm}
for device in null zero full random urandom tty kvm fuse net/tun; do
  [[ -c /dev/$device ]] || continue
  : >"$root/dev/$device"
  mount --bind "/dev/$device" "$root/dev/$device"
done
mount -t devpts -o newinstance,ptmxmode=0666,mode=620,gid=5 devpts "$root/dev/pts"
mount -t tmpfs -o mode=1777 tmpfs "$root/dev/shm"
ln -s pts/ptmx "$root/dev/ptmx"
ln -s /proc/self/fd "$root/dev/fd"
for stream in 0:stdin 1:stdout 2:stderr; do
  ln -s "/proc/self/fd/${stream%:*}" "$root/dev/${stream#*:}"
done

# The same folder as on this machine: the lab with ADMIN, and the checkout with its programs.
for folder in "$checkout" "$lab"; do
  mkdir -p "$root$folder"
  mount --rbind "$folder" "$root$folder"
done
# Folders of the host that others look into, whether it has power or not.
while read -r from to; do
  mkdir -p "$root$to"
  mount --bind "$dir/$from" "$root$to"
done <<X
etc /etc/libvirt
lib /var/lib/libvirt
log /var/log/libvirt
cache /var/cache/libvirt
pki /etc/pki
agent /var/lib/ha-xvm
cluster-log /var/log/pacemaker
X
mount --bind "$lab/hosts" "$root/etc/hosts"
mkdir -p "$root/var/lib/libvirt/secrets" # libvirt 12 keeps its key there
hostname "$node"
: >"$dir/mounted"
wait_for_file "$dir/wired" 60

cd "$root"
pivot_root . mnt
umount -l /mnt
# libvirt migrates no guest whose image is on a local file system, so FUSE plays GlusterFS. Each
# host has its own mount, and so its own locks: QEMU's must not hide a guest that runs twice.
mkdir /run/brick
mount --move "$lab/storage" /run/brick # libvirt judges a path by its first mount
# A host boots without it too: 'ci/node disk' reports that.
# A newer bindfs takes the subtype from its own name.
(exec -a glusterfs bindfs -o subtype=glusterfs,attr_timeout=0,entry_timeout=0 \
  /run/brick "$lab/storage") || true
# As on an installed Debian: without this target, a shutdown unmounts the storage under the guests.
mkdir -p /etc/systemd/system/multi-user.target.wants
ln -sf /lib/systemd/system/remote-fs.target /etc/systemd/system/multi-user.target.wants/
words=()
# systemd takes hierarchies of version 1 only when told so, a newer one only when told twice.
[[ ! -d /sys/fs/cgroup/systemd ]] || words=(systemd.unified_cgroup_hierarchy=0)
exec env -i container=lab PATH=/usr/sbin:/usr/bin:/sbin:/bin SYSTEMD_CGROUP_ENABLE_LEGACY_FORCE=1 \
  /lib/systemd/systemd "${words[@]}"
