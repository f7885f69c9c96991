# shellcheck shell=bash
# ci/cluster/guests.sh: for tests and benchmarks that move guests in a lab under Pacemaker. What a
# guest does is read from its consoles, which repeat the id that it drew when it booted.

BASE=$(mktemp -d)
POLL_S=0.3 # the guests want the processors
# shellcheck source=ci/nodes/checks.sh
. ci/nodes/checks.sh
# shellcheck source=ci/tests/manual.sh
. ci/tests/manual.sh

# cluster_up NAME [OPTION...]: two nodes, n1 and n2, which go with this script.
cluster_up() {
  XVM_LAB=$(ci/lab --lab "$1" folder)
  export XVM_LAB
  down_at_the_end ci/lab down
  ci/lab up --nodes 2 "${@:2}" >/dev/null || exit
}

on() { ci/lab shell "$@"; }
other() { [[ $1 == n1 ]] && echo n2 || echo n1; }
settled() { on n1 timeout 280 crm_resource --wait; }
both_are_members() { on n1 crm_mon -1 2>&1 | grep -F 'Online: [ n1 n2 ]' >/dev/null; }
state() { on "$2" virsh domstate --reason "$1" 2>&1 | sed -n 1p; } # GUEST NODE
is() { [[ $(state "$1" "$2") == "$3"* ]]; }                        # GUEST NODE STATE
home_of() { if is "$1" n1 running; then echo n1; else echo n2; fi; }

limit_link() { # NODE MIB_PER_S, of what it sends
  local link
  link=$(on "$1" ip -o -4 address show scope global | awk 'NR == 1 { print $2 }')
  on "$1" tc qdisc add dev "$link" root tbf rate "${2}mibps" burst 1mb latency 20ms
}

set_parameters() { # GUEST NAME=VALUE...
  local pair
  for pair in "${@:2}"; do
    on n1 crm_resource --quiet --resource "$1" --set-parameter "${pair%%=*}" \
      --parameter-value "${pair#*=}"
  done
  settled
}

console() { echo "$XVM_LAB/nodes/$2/log/$1.console"; } # GUEST NODE
console_size() { stat -c %s "$(console "$@")" 2>/dev/null || echo 0; }
ticks_behind() { # GUEST NODE OFFSET
  tail -c "+$(($3 + 1))" "$(console "$1" "$2")" 2>/dev/null |
    sed -n "s/^\[$1 \([0-9a-f]*\) up=.*tick.*/\1/p" | tail -n 1 | grep .
}
# boot_of GUEST NODE [SECONDS]: the id in its next tick there.
boot_of() { within "${3:-90}" ticks_behind "$1" "$2" "$(console_size "$1" "$2")"; }

# tell GUEST NODE LINE: types on its console (ci/nodes/guest/init.c).
tell() {
  # shellcheck disable=SC2016 # for the node's shell
  on "$2" sh -c '(sleep 2; echo "$2"; sleep 1) >"$(virsh ttyconsole "$1")"' sh "$1" "$3"
}

# with_device XML: the definition on standard input, with one device more.
with_device() {
  local definition
  definition=$(cat)
  printf '%s\n' "${definition/<\/devices>/$1</devices>}"
}

# drbd_resource NAME: as the manual has it, on the stand-in. Its loop device goes with this script.
drbd_resource() {
  local state=$XVM_LAB/cluster/drbd loop node held
  mkdir -p "$state"
  manual 'drbd.md#The resource' >"$state/$1.res"
  truncate --size 8M "$BASE/$1.disk"
  loop=$(losetup --find --show "$BASE/$1.disk") || { echo 'no loop devices here' && exit 3; }
  # shellcheck disable=SC2034 # open until the end
  exec {held}<"$loop"
  losetup --detach "$loop"
  stat -c %Lr "$loop" >"$state/$1.minor"
  for node in n1 n2; do
    on "$node" sh -ec "ln -sfT '$state' /etc/drbd.d
      cp '$PWD/fakes/drbd/drbdadm' /usr/sbin && ln -sf drbdadm /usr/sbin/drbdsetup
      drbdadm up $1"
  done
}
drbd_hook() {
  on n1 sh -ec "$(manual 'drbd.md#The hook')"
  on n2 sh -ec "$(manual 'drbd.md#The hook')"
}
drbd_guest() { # NAME: its definition
  ci/node domain "$1" | with_device "$(manual "drbd.md#The guest's disk" | sed "s/web/$1/")"
}
