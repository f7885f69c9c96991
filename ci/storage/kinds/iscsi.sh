# shellcheck shell=bash
# ci/storage/kinds/iscsi.sh: one volume group on an iSCSI disk of tgt. Its volumes are active on all
# hosts, and only n1 ever changes its metadata, so there is no lvmlockd.

ISCSI_TARGET=iqn.2008-01.invalid.lab:guests

iscsi_up() {
  server_make
  truncate -s 64M "$LAB/server/srv/lun"
  server_start 'exec tgtd --foreground --iscsi portal=10.78.2.254:3260'
  within 60 in_server tgtadm --op show --mode sys >/dev/null 2>&1 ||
    fail "tgtd does not start: $(tail -n 3 "$LAB/server.log")"
  in_server sh -ec "tgtadm --op new --mode target --tid 1 --targetname $ISCSI_TARGET
    tgtadm --op new --mode logicalunit --tid 1 --lun 1 --backing-store /srv/lun
    tgtadm --op bind --mode target --tid 1 --initiator-address 10.78.2.0/24"
  on_hosts 'does not log in to the iSCSI target' "
    echo InitiatorName=iqn.2008-01.invalid.lab:\$HOSTNAME >/etc/iscsi/initiatorname.iscsi
    sed -i 's/^node.startup = .*/node.startup = automatic/' /etc/iscsi/iscsid.conf
    systemctl --quiet enable --now iscsid
    iscsiadm --mode discovery --type sendtargets --portal 10.78.2.254
    systemctl --quiet enable --now open-iscsi
    udevadm wait --timeout=$FORMATION_S /dev/sda"
  in_node n1 vgcreate -qq guests /dev/sda </dev/null || fail 'cannot create the volume group'
}

iscsi_disk() {
  in_node n1 bash -ec "lvcreate -qq --yes --name $1 --size 4M guests </dev/null
    dd of=/dev/guests/$1 bs=1M conv=fsync status=none" <"$LAB/cluster/disk" ||
    fail "cannot create the volume $1"
  on_hosts "does not activate the volume $1" "lvchange --activate y guests/$1"
  use_disk block "<source dev='/dev/guests/$1'/>"
}
