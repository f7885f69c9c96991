# shellcheck shell=bash
# ci/cluster/real_guest.sh: the guest 'shop', a Debian that virt-install creates, with its network
# and the client of its database (docs/developers/lab.md, "A real guest").

REAL_GUEST=shop
REAL_GUEST_MIB=256

# The guests' network is apart from the cluster's, and has no way out of the lab.
lan_up() {
  local node switch=(nsenter -t "$(recorded_pid "$LAB/init")" -n)
  in_switch ip link add name lan up type bridge
  in_switch ip address add 192.0.2.254/24 dev lan
  bind_to_lab uplinks "${switch[@]}" "$ROOM/uplinks.py" "$LAB"
  for node in $(node_names); do
    within "$FORMATION_S" in_switch ip link show "lan-$node" >/dev/null 2>&1 ||
      fail "node $node gets no uplink: $(tail -n 2 "$LAB/cluster/uplinks.log")"
  done
  bind_to_lab client "${switch[@]}" "$ROOM/ledger.py" write "$LAB"
}

uplink() {
  need_running_node "$1"
  [[ $2 =~ ^(up|down)$ ]] || refuse "uplink $1 '$2': use down or up"
  has_real_guest || fail "the nodes have no uplinks: 'ci/lab real-guest' makes them"
  in_switch ip link set "lan-$1" "$2"
}

has_real_guest() { [[ -e $LAB/cluster/bound.client ]]; }

# For the reasons of odd_memory and domain_text in ci/nodes/domain.sh.
emulation_options() {
  local arguments
  arguments=$(odd_memory "$REAL_GUEST_MIB" | grep -oP "value='\K[^']+" | paste -sd ' ')
  printf '%s\n' --virt-type=qemu "--qemu-commandline=$arguments" \
    --xml=./features/tcg/tb-cache=128 --xml=./features/tcg/tb-cache/@unit=MiB
}

# real_guest_install DIRECTORY [OPTION...]: it runs on n1, unknown to the cluster. The directory is
# where the nodes see the shared storage; the options are virt-install's.
real_guest_install() {
  local image raw=$LAB/tmp/$REAL_GUEST.raw disk=$1/$REAL_GUEST.qcow2 emulation
  ! is_xen || refuse "real-guest: not under Xen"
  ! has_real_guest || fail "this lab has its real guest already"
  image=$("$ROOM/real_guest/image.sh")
  "$CI_NODE" fetch n1 virtinst
  typical_step env DEBIAN_FRONTEND=noninteractive \
    apt-get -qq -y --no-install-recommends install virtinst
  "$CI_NODE" disk "$REAL_GUEST" >/dev/null
  cp --sparse=always "$image" "$raw"
  typical_step qemu-img convert -f raw -O qcow2 "$raw" "$disk"
  rm "$raw"
  lan_up
  mapfile -t emulation < <(emulation_options)
  typical_step virt-install --connect qemu:///system --import --name "$REAL_GUEST" \
    --osinfo debian11 --memory "$REAL_GUEST_MIB" --vcpus 1 --disk "$disk,cache=none" \
    --network bridge=lan --graphics none --noautoconsole \
    --serial "pty,log.file=/var/log/libvirt/$REAL_GUEST.console,log.append=on" \
    "${emulation[@]}" "${@:2}"
  "$CI_NODE" virsh n1 dumpxml --inactive "$REAL_GUEST" >"$LAB/cluster/guests/$REAL_GUEST.xml"
  within $((2 * FORMATION_S)) test -s "$LAB/cluster/acknowledged" ||
    fail "$REAL_GUEST acknowledges no write: $(tail -n 3 "$LAB/nodes/n1/log/$REAL_GUEST.console")"
}

real_guest_join_typical() {
  real_guest_install "$TYPICAL_IMAGES" --panic isa
  protect_guests "$REAL_GUEST"
}
