# shellcheck shell=bash
# ci/storage/kinds/drbd.sh: one DRBD resource for each guest, as docs/manual/drbd.md sets it up.

drbd_up() {
  on_hosts 'has no DRBD' 'modprobe drbd && systemctl --quiet enable drbd.service'
}

# After each installation of the package.
drbd_hook() {
  on_hosts 'does not take the hook' '
    install -D -m 0755 /opt/SUNWscxvm/bin/drbd-hook /etc/libvirt/hooks/qemu.d/drbd-hook
    systemctl reload libvirtd'
}

drbd_disk() {
  local letters=(a b c d e)
  cat >"$LAB/cluster/guests/$1.res" <<END
resource $1 {
  volume 0 { device /dev/drbd$2; disk /dev/ubd${letters[$2]}; meta-disk internal; }
  on n1 { address 10.78.2.1:$((7788 + $2)); }
  on n2 { address 10.78.2.2:$((7788 + $2)); }
  net { protocol C; allow-two-primaries yes; }
  disk { fencing resource-and-stonith; }
  handlers { fence-peer "/usr/lib/drbd/stonith_admin-fence-peer.sh"; }
}
END
  on_hosts "does not bring up the DRBD resource $1" "cp $LAB/cluster/guests/$1.res /etc/drbd.d/
    drbdadm create-md $1 && drbdadm up $1"
  # Both sides are zeros: there is nothing to copy.
  in_node n1 bash -ec "timeout $FORMATION_S drbdadm wait-connect $1
    drbdadm new-current-uuid --clear-bitmap $1/0
    drbdadm primary $1
    dd of=/dev/drbd$2 bs=1M conv=fsync status=none
    udevadm settle
    drbdadm secondary $1" <"$LAB/cluster/disk" || fail "cannot fill the DRBD resource $1"
  use_disk block "<source dev='/dev/drbd/by-res/$1/0'/>"
}
