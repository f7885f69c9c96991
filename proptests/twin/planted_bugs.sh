#!/usr/bin/env bash
# Plants the same bugs in the twin and in front of the shipped machine (docs/developers/twin.md):
# each must break one invariant, the same one on both sides; with none planted the twin breaks
# nothing.
#
#   proptests/twin/planted_bugs.sh build/release/bin/xvm-flaws
set -euo pipefail
# shellcheck source=proptests/twin/run_spin.sh
. "$(dirname "$0")/run_spin.sh"
flaws=$1

# Two nodes, one order of an administrator, and one crash: the twin's own bounds. Exit 1: violated.
search() {
  "$flaws" --plant "$1" explore --engine gds --faults command=1,host-crash=1 \
    --save "$folder" >"$folder/found" ||
    [ $? = 1 ]
  sed -n 's/^VIOLATED: \([^ ]*\) .*/\1/p' "$folder/found"
}

broken_twin() { run_spin "-D$1" | sed -n 's/^breaks //p' | sort -u; }

expect() {
  local bug=$1 expected=$2 flag=${1//-/_} of_twin of_machine
  of_twin=$(broken_twin "${flag^^}")
  of_machine=$(search "$bug")
  printf '%s: the twin breaks %s, ' "$bug" "${of_twin:-nothing}"
  printf 'the machine %s\n' "${of_machine:-nothing}"
  if [ "$of_twin" != "$expected" ] || [ "$of_machine" != "$expected" ]; then
    printf 'expected of both: %s\n' "$expected" >&2
    exit 1
  fi
}

found=$(broken_twin NOTHING_PLANTED)
if [ -n "$found" ]; then
  printf 'with nothing planted the twin breaks %s\n' "$found" >&2
  exit 1
fi
expect plain-migration S1b-stale-executes
expect no-op-believed S4-unproven-start
expect refuses-running-guest S8b-good-copy-refused
