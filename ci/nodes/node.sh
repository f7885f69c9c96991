# shellcheck shell=bash
# ci/nodes/node.sh: a node is a host: a whole Debian with systemd as its init, in namespaces of its
# own, plugged into the lab's bridge. roster.sh has what all nodes have.
#
#   $LAB/nodes/NAME/disk       what the host has written over its system (image.sh)
#   $LAB/nodes/NAME/{etc,lib,log,cache,pki,agent,cluster-log}
#                              folders of the host that others look into (host_init.sh)
#   $LAB/nodes/NAME/power-supply   record of the process that starts it again when it reboots

KEEPALIVE_S=${XVM_LAB_KEEPALIVE_S:-2}
KEEPALIVE_COUNT=${XVM_LAB_KEEPALIVE_COUNT:-2}

# in_node NAME CMD...
in_node() {
  local pid
  pid=$(recorded_pid "$LAB/nodes/$1/init") || fail "node $1 is powered off"
  shift
  "${BASH_SOURCE[0]%/*}/enter.sh" "$pid" "$@"
}

# node_add NAME: gives it a slot and its folders. Called with the exclusive lock held.
node_add() { node_enrol "$1" node_configure; }

node_cgroup() { printf 'ha-xvm-lab.%s.%s\n' "$(lab_network | cut -d. -f3)" "$1"; }

node_configure() {
  local name=$1 addr=$2 dir=$LAB/nodes/$1 system upper id pair from
  system=$(cat "$LAB/system")
  upper=$dir/disk/upper
  printf '%s\n' "$DAEMONS" >"$dir/daemons"
  mkdir -p "$dir"/{disk/work,etc,lib,log,cache,pki,agent,cluster-log}
  cp -a "$(image_folder "$system" "$DAEMONS")" "$upper"
  # As the packages made them; what this machine keeps there is none of the host's.
  for pair in lib:/var/lib/libvirt log:/var/log/libvirt cache:/var/cache/libvirt \
    cluster-log:/var/log/pacemaker; do
    for from in "$upper" "${system%/}"; do
      [[ -d $from${pair#*:} ]] || continue
      chown --reference="$from${pair#*:}" "$dir/${pair%%:*}"
      chmod --reference="$from${pair#*:}" "$dir/${pair%%:*}"
      break
    done
  done
  capabilities_seed "$name"
  id=$(uuid_of "$LAB/$name")
  printf '%s\n' "$name" >"$upper/etc/hostname"
  printf '%s\n' "${id//-/}" >"$upper/etc/machine-id"
  # Two equal host UUIDs refuse to migrate.
  cat >"$dir/etc/libvirtd.conf" <<X
auth_tcp = "none"
host_uuid = "$id"
keepalive_interval = $KEEPALIVE_S
keepalive_count = $KEEPALIVE_COUNT
log_outputs = "3:file:/var/log/libvirt/libvirtd.log"
X
  # Guests are root's: their kernels and consoles are files of this machine. The emulator writes its
  # console itself, since virtlogd begins a new file after 2 MB.
  cat >"$dir/etc/qemu.conf" <<X
user = "root"
group = "root"
dynamic_ownership = 0
remember_owner = 0
security_driver = "none"
stdio_handler = "file"
migration_address = "$addr"
migration_host = "$addr"
keepalive_interval = $KEEPALIVE_S
keepalive_count = $KEEPALIVE_COUNT
X
  [[ $DAEMONS != modular ]] || modular_configure "$dir/etc"
}

# modular_configure FOLDER: the same for the modular daemons; virtlogd and virtlockd have work, too.
modular_configure() {
  sed 's/^auth_tcp.*//; s/libvirtd.log/virtqemud.log/' "$1/libvirtd.conf" >"$1/virtqemud.conf"
  sed 's/libvirtd.log/virtproxyd.log/' "$1/libvirtd.conf" >"$1/virtproxyd.conf"
  sed -i 's/^stdio_handler.*/stdio_handler = "logd"/' "$1/qemu.conf"
  echo 'lock_manager = "lockd"' >>"$1/qemu.conf"
  echo 'max_size = 0' >"$1/virtlogd.conf" # a console stays one file
}

# node_power_on NAME: idempotent; finishes or replaces what an interrupted call left.
node_power_on() {
  node_lock "$1"
  if ! node_is_up "$1" || [[ ! -e $LAB/nodes/$1/wired ]]; then node_boot "$1"; fi
  daemon_await "$1"
  exec 8>&-
}

# node_reboot NAME: when the host asks for it, unless somebody switched it off meanwhile.
node_reboot() {
  node_lock "$1"
  if [[ -e $LAB/nodes/$1/wired ]] && ! node_is_up "$1"; then node_boot "$1"; fi
  exec 8>&-
}

node_boot() {
  local dir=$LAB/nodes/$1
  node_kill "$1"
  # Both locks are inherited (power_supply.sh).
  setsid "$LAB_ROOM/power_supply.sh" "$LAB" "$1" </dev/null >"$dir/console" 2>&1 &
  wait_for_file "$dir/mounted" 30 || fail "node $1 did not start: $(tail -n 3 "$dir/console")"
  node_wire "$1"
  rules_apply "$1"
  : >"$dir/wired"
}

# node_wire NAME: fixed MAC, else the peers' ARP tables would point to a node that is no more; and
# the old cable is removed by name, because orphaned TCP sockets may keep a dead node's net alive.
node_wire() {
  local dir=$LAB/nodes/$1 slot addr pid mac
  slot=$(cat "$dir/slot")
  addr=$(cat "$dir/addr")
  pid=$(recorded_pid "$dir/init")
  mac=$(printf '02:00:0a:4d:%02x:%02x' "$(cut -d. -f3 <<<"$addr")" "$slot")
  in_switch ip link del "p$slot" 2>/dev/null || true
  in_switch ip -batch - <<X
link add p$slot type veth peer name eth0 address $mac netns $pid
link set p$slot master $SWITCH
link set p$slot up
X
  nsenter -t "$pid" -n ip -batch - <<X
link set lo up
addr add $addr/24 dev eth0
link set eth0 up
X
}

# node_kill NAME: power loss. The cable goes first so that no connection is closed politely.
node_kill() {
  local dir=$LAB/nodes/$1
  rm -f "$dir/wired"
  in_switch ip link del "p$(cat "$dir/slot")" 2>/dev/null || true
  end_recorded "$dir/init" || fail "node $1 does not end"
  rm -f "$dir/init" "$dir/mounted"
  cgroup_remove "$(node_cgroup "$1")"
}

node_power_off() {
  node_lock "$1"
  node_kill "$1"
  exec 8>&-
}

# node_fetch NAME PACKAGE...: into apt's cache on the node, by this machine's way to the archive.
node_fetch() {
  local pid name=$1
  shift
  pid=$(recorded_pid "$LAB/nodes/$name/init")
  cat /etc/resolv.conf >"/proc/$pid/root/etc/resolv.conf"
  set -- install --reinstall --download-only --no-install-recommends "$@"
  nsenter -t "$pid" -m -- apt-get -qq -y "$@" 2>/dev/null ||
    nsenter -t "$pid" -m -- sh -c 'apt-get -qq update && exec apt-get -qq -y "$@"' - "$@" >&2 ||
    fail "apt cannot fetch for node $name: see the lines above"
}

# disk_create NAME: an empty image on the shared storage, unless it exists; prints its path.
disk_create() {
  local node image=$LAB/storage/$1.qcow2
  [[ $1 =~ ^[A-Za-z0-9][A-Za-z0-9._-]*$ ]] || refuse "disk '$1': use a name like web"
  for node in $(node_names); do
    node_is_up "$node" || continue
    in_node "$node" findmnt --types fuse.glusterfs "$LAB/storage" >/dev/null ||
      impossible "node $node has no shared storage, which needs /dev/fuse:" \
        "$(grep -am1 -e fuse -e bindfs "$LAB/nodes/$node/console")"
    [[ -e $image ]] || in_node "$node" qemu-img create -q -f qcow2 "$image" 256M
    printf '%s\n' "$image"
    return
  done
  fail "disk $1: all nodes are powered off"
}

# node_signal NAME SIGNAL: to every process on the node; again, until no new one has turned up.
node_signal() {
  local init pid before=-1 seen=()
  init=$(recorded_pid "$LAB/nodes/$1/init") || fail "node $1 is powered off"
  while ((${#seen[@]} != before)); do
    before=${#seen[@]} seen=()
    for pid in /proc/[0-9]*; do
      [[ $pid/ns/pid -ef /proc/$init/ns/pid ]] || continue
      kill "-$2" "${pid#/proc/}" 2>/dev/null || continue
      seen+=("$pid")
    done
  done
}

# node_report NAME: one line for 'status'.
node_report() {
  local power=off daemon=- domains=- listing
  if node_is_up "$1"; then
    power=on daemon=$(daemon_state "$1")
    if [[ $daemon == answers ]]; then
      listing=$(node_virsh "$1" list --all --name 2>/dev/null || true)
      domains=$(grep -c . <<<"$listing" || true)
    fi
  fi
  printf '%-15s %-12s power=%s daemon=%s domains=%s\n' \
    "$1" "$(node_addr "$1")" "$power" "$daemon" "$domains"
}
