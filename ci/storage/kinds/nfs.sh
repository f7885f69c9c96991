# shellcheck shell=bash
# ci/storage/kinds/nfs.sh: image files on a hard mount of Linux's NFS server, a host of its own.

nfs_up() {
  local version=4.2
  [[ $KIND == nfs4 ]] || version=3
  host_await nas
  in_node nas bash -ec 'mkdir -p /srv/nfs
    echo "/srv/nfs 10.78.2.0/24(rw,sync,no_root_squash,no_subtree_check)" >/etc/exports
    # A new server has no clients that could reclaim anything.
    printf "[nfsd]\ngrace-time=10\n" >/etc/nfs.conf.d/lab.conf
    echo "options lockd nlm_grace_period=10" >/etc/modprobe.d/lab.conf
    systemctl start nfs-server' </dev/null || fail "the NFS server does not start"
  on_hosts 'does not mount NFS' "mkdir -p /global
    echo 'nas:/srv/nfs /global nfs vers=$version,hard' >>/etc/fstab
    mount /global"
}

nfs_disk() {
  in_node nas dd "of=/srv/nfs/$1.img" conv=fsync status=none <"$LAB/cluster/disk"
  use_disk file "<source file='/global/$1.img'/>"
}
