#!/usr/bin/env bash
# ci/hunt finds a planted bug, leaves one scenario of each kind that shows it again, and leaves
# nothing behind where every run held.
#
#   ci/tests/hunt_test.sh build/release/bin/xvm-sim build/release/bin/xvm-flaws
set -euo pipefail
shipped=$(realpath "$1")
flawed=$(realpath "$2")
cd "$(dirname "$0")/../.."
folder=$(mktemp -d)
seed=400000000 # fixed: this tests the script, and new seeds are for the hunt itself
trap 'rm -rf "$folder" "failures/hunt-$seed"' EXIT

miss() { printf 'MISS: %s\n' "$1" >&2 && cat "$folder/said" >&2 && exit 1; }
hunt() { ci/hunt --minutes 0.01 --from "$seed" --with "$1" >"$folder/said" 2>&1; }

printf '#!/bin/sh\nexec "%s" --plant leftovers-stay "$@"\n' "$flawed" >"$folder/planted"
chmod +x "$folder/planted"
code=0
hunt "$folder/planted" || code=$?
[ "$code" = 1 ] || miss "the planted bug ends the hunt with $code, not with 1"
grep -q 'times: S2-defined-twice' "$folder/said" || miss 'its kind is not told'
kinds=$(grep -c ' times: ' "$folder/said")
scenarios=("failures/hunt-$seed"/*.scn)
[ "${#scenarios[@]}" = "$kinds" ] || miss "$kinds kinds, but ${#scenarios[@]} scenarios"
for scenario in "${scenarios[@]}"; do
  if "$folder/planted" replay "$scenario" >/dev/null 2>&1; then miss "$scenario shows nothing"; fi
done
rm -r "failures/hunt-$seed"

hunt "$shipped" || miss 'a run of the product did not hold: mend that first'
[ ! -e "failures/hunt-$seed" ] || miss 'a hunt that found nothing leaves files'
for words in '--minutes x' '--from -1' '--with /no/such' '--colour'; do
  code=0
  # shellcheck disable=SC2086  # an option and its value
  ci/hunt $words >"$folder/said" 2>&1 || code=$?
  [ "$code" = 2 ] || miss "'ci/hunt $words' ends with $code, not with 2"
done
