# shellcheck shell=bash
# ci/storage/hosts.sh: hosts of user-mode Linux, their two networks and their power. The networks
# exist only in the lab's namespace, so every lab has the same addresses: 10.78.1.SLOT for the
# cluster, 10.78.2.SLOT for storage, and .254 for what runs beside the hosts.
#
#   $LAB/{debian,image}              links into the cache (image.sh)
#   $LAB/cluster/                    the hosts see it at the same path
#   $LAB/nodes/NAME/, $LAB/nas/      a member of the cluster (ci/nodes/roster.sh); the NFS server
#     root.cow, disk1 to disk4       its system, and its local disks /dev/ubdb to /dev/ubde
#     kernel.log                     its console
#   $LAB/nodes/sbd                   the disk that all hosts share as /dev/ubdf

NAS_SLOT=9
MOST_GUESTS=4 # one local disk and one port of console_recorder.py for each

host_directory() { if [[ $1 == nas ]]; then echo "$LAB/nas"; else echo "$LAB/nodes/$1"; fi; }
host_slot() { if [[ $1 == nas ]]; then echo "$NAS_SLOT"; else echo "${1#n}"; fi; }
host_is_up() { recorded_pid "$(host_directory "$1")/init" >/dev/null; }

# inside_lab NAME CMD...: in the background, in the lab's network; it ends with the lab.
inside_lab() {
  setsid -f nsenter -t "$(recorded_pid "$LAB/init")" --net --pid -- "${@:2}" \
    </dev/null >>"$1" 2>&1 9>&-
}

network_make() {
  local network
  # shellcheck disable=SC2016 # expanded by the inner shell
  unshare --net --pid -- bash -c 'setsid "$1" "$2" </dev/null >"$2/init.log" 2>&1 &' \
    - "$CI/nodes/lab_init.sh" "$LAB"
  wait_for_file "$LAB/init" 30 || fail "the lab's init did not start: $(tail -n 3 "$LAB/init.log")"
  in_switch ip link set lo up
  for network in 1 2; do
    in_switch ip -batch - <<END
link add net$network address 02:00:00:00:0$network:fe up type bridge
address add 10.78.$network.254/24 dev net$network
END
  done
}

# cable HOST NETWORK in|out: the host sees no loss of its link, only silence.
cable() {
  if [[ $3 == in ]]; then
    in_switch ip link set "$1-$2" master "net$2" up
  else
    in_switch ip link set "$1-$2" nomaster
  fi
}

host_make() {
  local directory network disk
  directory=$(host_directory "$1")
  mkdir -p "$directory/log"
  for ((disk = 1; disk <= MOST_GUESTS; ++disk)); do truncate -s 8M "$directory/disk$disk"; done
  for network in 1 2; do
    in_switch ip tuntap add "$1-$network" mode tap
    cable "$1" "$network" in
  done
  echo "10.78.1.$(host_slot "$1")" >"$directory/addr"
  host_slot "$1" >"$directory/slot"
}

host_power_on() {
  local directory slot network disk words=() cpus
  ! host_is_up "$1" || return 0
  host_power_off "$1"
  directory=$(host_directory "$1") slot=$(host_slot "$1")
  # Without gro, a fifth of all TCP segments is sent twice.
  for network in 1 2; do
    words+=("vec$((network - 1)):transport=tap,gro=1,ifname=$1-$network")
    words[-1]+=",mac=02:00:00:00:0$network:0$slot"
  done
  for ((disk = 1; disk <= MOST_GUESTS; ++disk)); do words+=("ubd$disk=$directory/disk$disk"); done
  [[ $1 != nas ]] || words+=(systemd.mask={libvirtd,apparmor}.service)
  # The kernel and its processes take turns, which is fastest on one CPU.
  mapfile -t cpus < <(python3 -c 'import os; print(*os.sched_getaffinity(0), sep="\n")')
  inside_lab "$directory/kernel.log" taskset -c "${cpus[slot % ${#cpus[@]}]}" \
    unshare --pid --fork "$STORAGE_ROOM/run_kernel.sh" "$directory" \
    "$LAB/debian/uml/usr/bin/linux.uml" mem=1024M "${words[@]}" \
    "ubd0=$directory/root.cow,$(readlink "$LAB/image")/root.img" "ubd5c=$LAB/nodes/sbd" \
    root=/dev/ubda rw "hostfs=$LAB/cluster" con=null ssl=null con0=null,fd:1 quiet \
    lsm=yama,apparmor pty.legacy_count=0 net.ifnames=0 "lab_slot=$slot" "systemd.hostname=$1"
  wait_for_file "$directory/init" 30 || fail "$1 does not start: see $directory/kernel.log"
}

host_await() {
  local deadline=$((SECONDS + FORMATION_S)) log
  log=$(host_directory "$1")/kernel.log
  until in_node "$1" true </dev/null 2>/dev/null; do
    host_is_up "$1" || fail "the kernel of $1 has ended: $(tail -n 3 "$log")"
    ((SECONDS < deadline)) || fail "$1 does not answer within $FORMATION_S s: $(tail -n 3 "$log")"
    sleep 1
  done
}

host_power_off() {
  local directory
  directory=$(host_directory "$1")
  end_recorded "$directory/init"
  rm -f "$directory/init"
  [[ ! -S $directory/ssh ]] || host_ssh "$1" -O exit 2>/dev/null || rm -f "$directory/ssh"
}

# host_signal HOST STOP|CONT: no process of a host gets past a system call without its kernel.
host_signal() {
  kill "-$2" "$(pgrep -P "$(recorded_pid "$(host_directory "$1")/init")" | head -n 1)"
}

host_ssh() {
  in_switch ssh -F none -i "$LAB/image/key" -o BatchMode=yes -o LogLevel=error \
    -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null -o ConnectTimeout=20 \
    -o KexAlgorithms=curve25519-sha256 -o ServerAliveInterval=15 -o ServerAliveCountMax=4 \
    -o ControlMaster=auto -o ControlPersist=600 -o "ControlPath=$(host_directory "$1")/ssh" \
    "root@10.78.1.$(host_slot "$1")" "${@:2}" 9>&-
}

# in_node HOST CMD...
in_node() { host_ssh "$1" -- "$(printf '%q ' "${@:2}")"; }

# on_hosts WHAT SCRIPT: on all members at once; "a host WHAT" is what a failure is called.
on_hosts() {
  local node running=()
  for node in $(node_names); do
    in_node "$node" bash -ec "$2" </dev/null >"$LAB/nodes/$node/last-command.log" 2>&1 &
    running+=("$!:$node")
  done
  for node in "${running[@]}"; do
    wait "${node%%:*}" ||
      fail "${node#*:} $1: $(tail -n 3 "$LAB/nodes/${node#*:}/last-command.log")"
  done
}

# in_server CMD...: in a writable copy of the hosts' system, but under this machine's kernel, which
# costs far less: for storage servers that are plain processes.
in_server() {
  in_switch unshare --pid --fork --kill-child --root="$LAB/server" --mount-proc \
    env -i PATH=/usr/sbin:/usr/bin "$@"
}

server_make() {
  local work=$LAB/nodes/.server
  mkdir -p "$LAB/server" "$work"/{upper,work}
  mount -t overlay xvm-server "$LAB/server" \
    -o "lowerdir=$(readlink "$LAB/debian")/root,upperdir=$work/upper,workdir=$work/work"
}

# server_start SCRIPT: runs until the lab ends.
server_start() {
  inside_lab "$LAB/server.log" unshare --pid --fork --root="$LAB/server" --mount-proc \
    env -i PATH=/usr/sbin:/usr/bin sh -ec "$1"
}
