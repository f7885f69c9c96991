#!/bin/bash
# ci/tests/check/prediction_test.sh [--list | WAY...]: breaks a real cluster in one way at a time
# (ways.sh), asks `xvm check`, and fails the guest over. No failover may fail after a green answer,
# none may succeed after a red one, and the printed fixes must work as typed.
# CHECK_LAB names the lab; with XVM_LAB_KEEP=1 it stays up, and the next run uses it again.
# Exit codes as ci/lab: 3 where no cluster can be made.
set -euo pipefail
cd "$(dirname "$0")/../../.."
# shellcheck source=ci/cluster/guests.sh
. ci/cluster/guests.sh
# shellcheck source=ci/tests/check/trial.sh
. ci/tests/check/trial.sh
# shellcheck source=ci/tests/check/ways.sh
. ci/tests/check/ways.sh

all_ways() { sed -n 's/^way_\([a-z_0-9]*\)().*/\1/p' ci/tests/check/ways.sh; }
[[ ${1:-} != --list ]] || { all_ways && exit; }
(($# > 0)) || { mapfile -t ways < <(all_ways) && set -- "${ways[@]}"; }
for way; do
  declare -F "way_$way" >/dev/null || { echo "no such way: $way (see --list)" >&2 && exit 2; }
done

XVM_LAB=$(ci/lab --lab "${CHECK_LAB:-check}" folder)
export XVM_LAB
if both_are_members 2>/dev/null; then
  down_at_the_end ci/lab down
else
  cluster_up "${CHECK_LAB:-check}" --guests ''
fi
prepare_cluster
for way; do
  GUEST=${way//_/-}-$((RANDOM % 1000))
  check "$way" "way_$way"
  remove_guest
done
exit $((FAILURES > 0))
