#!/bin/bash
# ci/benchmarks/dirtying_guest.sh RUNS: the lab for dirtying_guest.py, with its exit code; 3 where
# no cluster can be made.
set -euo pipefail
cd "$(dirname "$0")/../.."
export XVM_LAB_SLOW_COPIES=yes
# shellcheck source=ci/cluster/guests.sh
. ci/cluster/guests.sh

link_mib_s=48
domain() { ci/node domain "$1" --dirty 96 --dirty-rate $((link_mib_s / 3)) --tick 10; }

cluster_up "bench-$$" --guests ''
for node in n1 n2; do limit_link "$node" "$link_mib_s"; done
ci/lab guest ours ha-xvm <(domain ours)
ci/lab guest theirs VirtualDomain <(domain theirs)
PYTHONPATH=ci/cluster ci/benchmarks/dirtying_guest.py "$XVM_LAB" "$PWD/ci" "$1"
