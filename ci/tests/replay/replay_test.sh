#!/bin/bash
# replay_test.sh PROGRAMS: the scenarios of ci/tests/replay/performances.txt on real nodes, each
# cluster manager in a lab of its own; the two labs work side by side, because most of their time is
# waiting. Exit codes: 0 good, 1 a performance failed, 3 not possible here (with the reason).
set -euo pipefail

ROOM=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")
export XVM_PROGRAMS=$1
BASE=$(mktemp -d /var/tmp/xvm-replay-test.XXXXXX)
export XDG_RUNTIME_DIR=$BASE/runtime
unset XVM_LAB XVM_LAB_RUN
mkdir "$XDG_RUNTIME_DIR"
cd "$ROOM/../../.."
declare -A players

# shellcheck disable=SC2317 # the trap calls it
tidy() {
  local code=$?
  trap '' INT TERM HUP
  for player in "${players[@]}"; do kill -TERM "$player" 2>/dev/null || true; done
  wait
  rm -rf --one-file-system "$BASE"
  exit "$code"
}
trap tidy EXIT
trap 'exit 130' INT
trap 'exit 143' TERM HUP

play() { # ENGINE FILE...
  local engine=$1
  shift
  exec ci/lab --lab "$engine" replay --engine "$engine" "$@"
}

worst=0
for engine in gds pacemaker; do
  mapfile -t files < <(awk -v engine="$engine" '$1 == engine { print $2 }' "$ROOM/performances.txt")
  # As it comes: whoever ends this test, because it takes too long, sees how far it got.
  play "$engine" "${files[@]}" > >(exec sed -u "s/^/$engine: /") 2>&1 &
  players[$engine]=$!
done
for engine in gds pacemaker; do
  code=0
  wait "${players[$engine]}" || code=$?
  unset "players[$engine]"
  ((code <= worst)) || worst=$code
done
((worst == 0)) || exit "$worst"

# A judge that cannot say no proves nothing.
sed 's/^expect web lost its memory$/expect web kept its memory/' \
  scenarios/design-2008/failover-type-normal-shuts-down-and-boots.scn >"$BASE/false.scn"
if (play gds "$BASE/false.scn") >"$BASE/false" 2>&1 ||
  ! grep -q 'expected web kept its memory, found' "$BASE/false"; then
  echo 'a file with a false expectation did not fail:'
  cat "$BASE/false"
  exit 1
fi
echo "all as expected, and a false expectation failed; $SECONDS s"
