# shellcheck shell=bash
# ci/storage/kinds/ceph.sh: RBD images that QEMU opens itself, with cephx. The cluster is one
# monitor and one OSD that keeps its data in memory.

CEPH_SECRET=6c1d7a52-3b0e-4c57-9a41-0d5e8f2b7c13 # the UUID under which libvirt keeps the key

ceph_up() {
  local key
  server_make
  cat >"$LAB/server/etc/ceph/ceph.conf" <<END
[global]
fsid = $(</proc/sys/kernel/random/uuid)
mon_host = 10.78.2.254
public_network = 10.78.2.0/24
osd_objectstore = memstore
osd_pool_default_size = 1
osd_crush_chooseleaf_type = 0
run_dir = /tmp
mon_data = /srv/mon
osd_data = /srv/osd
END
  # shellcheck disable=SC2016 # for the server's shell
  server_start 'mkdir /srv/mon /srv/osd
    keys=/etc/ceph/ceph.client.admin.keyring
    ceph-authtool --create-keyring $keys --gen-key -n mon. --cap mon "allow *"
    ceph-authtool $keys --gen-key -n client.admin --cap mon "allow *" --cap osd "allow *"
    ceph-mon -i a --mkfs --keyring $keys
    ceph-mon -i a
    ceph osd create
    ceph auth get-or-create osd.0 mon "allow profile osd" osd "allow *" -o /srv/osd/keyring
    ceph-osd -i 0 --mkfs
    ceph-osd -i 0
    ceph osd pool create rbd 1
    rbd pool init rbd
    ceph auth get-or-create-key client.libvirt mon "profile rbd" osd "profile rbd pool=rbd" \
      -o /srv/key.new
    mv /srv/key.new /srv/key
    exec sleep infinity'
  wait_for_file "$LAB/server/srv/key" "$FORMATION_S" ||
    fail "Ceph does not start: $(tail -n 3 "$LAB/server.log")"
  key=$(<"$LAB/server/srv/key")
  on_hosts "does not take Ceph's key" "cat >secret.xml <<END
<secret><uuid>$CEPH_SECRET</uuid><usage type='ceph'><name>client.libvirt</name></usage></secret>
END
    virsh secret-define secret.xml
    virsh secret-set-value $CEPH_SECRET --base64 $key"
}

ceph_disk() {
  in_server rbd import --no-progress - "rbd/$1" <"$LAB/cluster/disk" ||
    fail "cannot create the RBD image $1"
  use_disk network "<source protocol='rbd' name='rbd/$1'>
        <host name='10.78.2.254' port='6789'/>
        <auth username='libvirt'><secret type='ceph' uuid='$CEPH_SECRET'/></auth></source>"
}
