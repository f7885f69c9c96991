#!/bin/bash
# patching: in the typical cluster, "safe to reboot" counts drained hosts as gone and goes by the
# hypervisor, and xvm undrain fails for a host whose update has broken its mount.
# Exit codes as ci/lab: 3 where no cluster can be made.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
LAB=${XVM_TEST_LAB:-patching-$$}
# shellcheck source=ci/tests/pacemaker/typical_steps.sh
. ci/tests/pacemaker/typical_steps.sh

# says CODE PATTERN ARGUMENT...: xvm on n3.
says() {
  local code=0
  on n3 timeout 600 xvm "${@:3}" >"$BASE/said" 2>&1 || code=$?
  cat "$BASE/said"
  ((code == $1)) && grep -qE -- "$2" "$BASE/said"
}

lists_the_hosts() {
  remember
  says 0 '^n1 +online +[1-9][0-9]* +[1-9][0-9]* of [1-9][0-9]* +no +-$' nodes
  says 0 '"safe_to_reboot": false' nodes --json
}
spares_an_unprotected_guest() {
  start_by_hand build n1 1
  says 3 'NOT safe to reboot' drain n1 --reason 'new kernel'
  grep 'build is not protected' "$BASE/said"
  says 0 'n1: not safe to reboot: guest build' nodes
  on n1 virsh destroy build
  says 0 ': safe to reboot' drain n1
  says 0 '^n1 +standby +0 .* yes .* by .*: new kernel$' nodes
}
counts_a_drained_host_as_gone() {
  says 0 'undrain n1 first' drain n2 --dry-run --allow-reboot --allow-stop
}
stops_at_a_broken_mount() {
  on n1 sh -c 'rmdir /srv/cluster/images && touch /srv/cluster/images'
  says 1 'n1 is NOT fit for guests: the resource images has failed' undrain n1
  says 1 'n1 is NOT fit' undrain n1
  says 3 'n1: the resource images has failed' nodes
  says 3 'images has failed' status web --timeout 20
  says 0 'xvm_node_fault.node="n1",fault="storage". 1' status --metrics --timeout 20
}
returns_after_the_repair() {
  on n1 sh -c 'rm /srv/cluster/images && mkdir /srv/cluster/images'
  says 0 'It is fit for guests' undrain n1
  for guest in "${OF_N1[@]}"; do within 30 runs_on "$guest" n1; done
  for guest in db app web; do within 30 has_same_boot "$guest"; done
  says 0 '^n1 +online' nodes
}

check 'xvm nodes lists the hosts' lists_the_hosts
mapfile -t OF_N1 < <(on n1 virsh --quiet list --name | grep .)
check 'a host with an unprotected guest is not safe to reboot' spares_an_unprotected_guest
check 'nor is one that quorum needs beside a drained host' counts_a_drained_host_as_gone
check 'an undrain fails if the storage does not start' stops_at_a_broken_mount
check '... and brings the guests back after the repair' returns_after_the_repair
exit $((FAILURES > 0))
