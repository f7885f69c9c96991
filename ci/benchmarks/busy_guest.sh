#!/bin/bash
# ci/benchmarks/busy_guest.sh [MIB_PER_S]: a guest that rewrites 32 MiB without a pause moves over a
# link of 48 MiB/s, once in each way that ha-xvm has and once under VirtualDomain. Exit 0: each of
# our ways brought it there; 1: one did not; 3: no cluster can be made here.
set -euo pipefail
cd "$(dirname "$0")/../.."
# shellcheck source=ci/cluster/guests.sh
. ci/cluster/guests.sh
patience_s=60

cluster_up "bench-$$"
for node in n1 n2; do limit_link "$node" "${1:-48}"; done

move() { # GUEST AGENT PARAMETER...
  local guest=$1 from to boot began_ms took fate='runs on' status=0
  ci/lab guest "$guest" "$2" <(XVM_LAB_SLOW_COPIES=yes ci/node domain "$guest" --dirty 32)
  set_parameters "$guest" force_stop=true "${@:3}"
  from=$(home_of "$guest") to=$(other "$from")
  boot=$(boot_of "$guest" "$from")
  began_ms=$(now_ms)
  on n1 crm_resource --quiet --resource "$guest" --move --node "$to"
  if on n1 timeout "$patience_s" crm_resource --wait; then
    took="$((($(now_ms) - began_ms) / 1000)) s"
    [[ $(boot_of "$guest" "$to" 10) == "$boot" ]] || fate='is lost' status=1
  else
    took="> $patience_s s" fate='does not arrive' status=1
  fi
  printf '%-14s %-44s %7s  %s\n' "$2" "${*:3}" "$took" "$fate"
  on n1 crm_resource --quiet --resource "$guest" --meta --set-parameter target-role \
    --parameter-value Stopped
  # The next one has the link for itself.
  ! is "$guest" "$from" running || on "$from" virsh --quiet destroy "$guest" || true
  return "$status"
}

worst=0
move slowed ha-xvm || worst=1
move packed ha-xvm migrate_compress=true || worst=1
move parallel ha-xvm migrate_compress=true migrate_parallel=2 || worst=1
move ahead ha-xvm migrate_post_copy=true || worst=1
move theirs VirtualDomain || true
echo "load average $(cut -d' ' -f1-3 /proc/loadavg)"
exit "$worst"
