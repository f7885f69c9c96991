#!/bin/bash
# ci/benchmarks/monitor_on_node.sh BIN RUNS: inside a lab (ci/node run): the monitor of
# ocf:ha-xvm:guest and that of Debian's ocf:heartbeat:VirtualDomain in turn, on the same running
# guest; then proves that ours makes no process.
set -euo pipefail
bin=$1
runs=$2
here=$(dirname "$(readlink -f "$0")")
node=$here/../node
theirs=/usr/lib/ocf/resource.d/heartbeat/VirtualDomain
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT

mkdir -m 700 "$folder/admin" "$folder/admin/vm1" "$folder/state"
"$node" domain web >"$folder/web.xml"
# VirtualDomain writes the utilization of a resource: Pacemaker's own tools take the file for the
# cluster's configuration.
cp "$here/../../agent/cluster/ocf/recorded/four_nodes.xml" "$folder/cib.xml"
variables=(
  OCF_ROOT=/usr/lib/ocf OCF_RESOURCE_INSTANCE=vm1 OCF_RESOURCE_PROVIDER=heartbeat
  OCF_RESOURCE_TYPE=VirtualDomain HA_RSCTMP="$folder/state" HA_LOGD=no CIB_file="$folder/cib.xml"
  OCF_RESKEY_CRM_meta_timeout=60000 OCF_RESKEY_CRM_meta_interval=10000
  OCF_RESKEY_CRM_meta_on_node=A OCF_RESKEY_crm_feature_set=3.16.1
  OCF_RESKEY_domain="$folder/web.xml" OCF_RESKEY_admin="$folder/admin" OCF_RESKEY_nodelist=A
  OCF_RESKEY_uri=qemu:///system OCF_RESKEY_state_folder="$folder/state"
)
# Ours says of each that it is none of its parameters, which a monitor does not mind.
theirs_too=(OCF_RESKEY_config="$folder/web.xml" OCF_RESKEY_hypervisor=qemu:///system)
without=()
for what in cpu host_memory hv_memory; do
  without+=("OCF_RESKEY_autoset_utilization_$what=false")
done
"$node" exec A env "${variables[@]}" "$bin/guest" start

# The guest's boot would use the processors that are measured.
console=$("$node" console A web)
for _ in $(seq 300); do
  if grep -qs READY "$console"; then break; fi
  sleep 0.1
done

# compare LIMIT VARIABLE...
compare() {
  local limit=$1
  shift
  "$node" exec A env "${variables[@]}" "${theirs_too[@]}" "$@" \
    "$bin/in_turn" --runs "$runs" --limit "$limit" --cpu-alone \
    --first "$bin/guest monitor" --second "$theirs monitor" 2>/dev/null
}
status=0
echo 'against VirtualDomain without its utilization parameters'
compare 0.3 "${without[@]}" || status=$?
echo 'against VirtualDomain as it comes'
compare 0.1 || status=$?

"$node" exec A env "${variables[@]}" strace -f -qq -e trace=fork,vfork,clone,clone3 \
  -o "$folder/calls" "$bin/guest" monitor
processes=$(grep -E 'fork|clone' "$folder/calls" | grep -vc -E 'CLONE_THREAD|resumed' || true)
printf 'made  %s processes (limit 0)\n' "$processes"
[ "$processes" = 0 ] || status=1
exit "$status"
