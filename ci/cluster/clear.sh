# shellcheck shell=bash
# ci/cluster/clear.sh: a cluster that is used again: no guests, no faults, nothing remembered. Nodes
# that are sound keep running, which is several times faster than a cluster of their own each time.

cluster_clear() {
  local engine
  engine=$(engine)
  cluster_forget "$engine"
  "${engine}_again"
}

# cluster_forget ENGINE: leaves nodes without a cluster.
cluster_forget() {
  local node clearing=()
  "$1_clear" # what would start guests, or fence nodes, again
  [[ ! -s $LAB/rules ]] || "$CI_NODE" heal
  [[ $(admin_state) == good ]] || admin_set back
  rm -f "$LAB"/cluster/fencing-fails.*
  for node in $(node_names); do
    rm -f "$(refusal_flag "$node")"
    clear_node "$node" &
    clearing+=("$!")
  done
  for node in "${clearing[@]}"; do wait "$node" || fail "a node cannot be cleared"; done
  find "$LAB"/{shared/admin,storage} -mindepth 1 -delete
  rm -rf "$LAB"/cluster/{guests,stage} "$LAB"/nodes/*/agent/{*,.definitions}
  mkdir -p "$LAB/cluster/guests"
}

clear_node() {
  if is_xen; then
    "$CI_NODE" power-on "$1" # its disk remembers guests
    in_node "$1" timeout 120 xen-lab-clear >/dev/null
    rm -f "$LAB/cluster/log/$1"/guest-*.log
    return
  fi
  if node_is_up "$1" && ! is_frozen "$1" &&
    in_node "$1" timeout 10 "$ROOM/node_clear.sh" </dev/null >/dev/null; then
    rm -f "$LAB/nodes/$1/log"/*.console
    return
  fi
  "$CI_NODE" power-off "$1"
  rm -rf "$LAB/nodes/$1"/{etc/qemu,lib/qemu/{save,snapshot,checkpoint},log/*.console}
  "$CI_NODE" power-on "$1"
}
