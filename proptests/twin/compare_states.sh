#!/usr/bin/env bash
# Compares the states that Spin finds in the twin with those that the explorer reaches in the
# simulated world (docs/developers/twin.md):
#
#   proptests/twin/compare_states.sh build/release/bin/twin-states
set -euo pipefail
# shellcheck source=proptests/twin/run_spin.sh
. "$(dirname "$0")/run_spin.sh"

"$1" 2>"$folder/worlds" | sort >"$folder/world" || {
  cat "$folder/worlds" >&2
  exit 1
}
run_spin -DNOTHING_PLANTED | sort -u >"$folder/found"
if ! diff -U0 --label world --label twin "$folder/world" "$folder/found"; then
  printf 'the twin (+) and the simulated world (-) do not reach the same states\n' >&2
  exit 1
fi
visited=$(sed -n 's/^ *\([0-9]*\) states, stored.*/\1/p' "$folder/pan.log")
printf 'the twin and the world reach the same %s states: Spin in %s, the explorer in %s\n' \
  "$(wc -l <"$folder/world")" "$visited" "$(cat "$folder/worlds")"
