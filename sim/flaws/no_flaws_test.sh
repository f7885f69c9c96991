#!/usr/bin/env bash
# With nothing planted xvm-flaws is xvm-sim, under both cluster managers: runs event by event, and
# searches in their numbers of states. No shipped program contains anything of the flaws.
#
#   sim/flaws/no_flaws_test.sh build/release/bin/xvm-sim build/release/bin/xvm-flaws
set -euo pipefail
shipped=$1
flawed=$2

# Totals with the hash of every event and its moment; the first line tells real time.
totals() { "$@" 2>/dev/null | grep hash; }

for words in '--seeds 1..60' '--seeds 1..40 --domains 1 --engine pacemaker'; do
  # shellcheck disable=SC2086  # several words
  one=$(totals "$shipped" run $words)
  # shellcheck disable=SC2086
  other=$(totals "$flawed" run $words)
  if [ -z "$one" ] || [ "$one" != "$other" ]; then
    printf "MISS: 'run %s' differs:\n  shipped: %s\n  flawed:  %s\n" "$words" "$one" "$other" >&2
    exit 1
  fi
done

# "18977 states, 27288 transitions, depth 210": what follows tells speed.
counts() { "$1" explore "${@:2}" | grep -o '^[0-9]* states, [0-9]* transitions, depth [0-9]*'; }

for words in '--engine gds --faults all=1 --any-faults 1' \
  '--engine gds --faults command=1,agent-kill=1' '--faults xvm-migrate=1 --quick-copies' \
  '--engine pacemaker --faults command=1'; do
  # shellcheck disable=SC2086  # several words
  one=$(counts "$shipped" $words)
  # shellcheck disable=SC2086
  other=$(counts "$flawed" $words)
  if [ -z "$one" ] || [ "$one" != "$other" ]; then
    printf "MISS: 'explore %s' differs: %s, but flawed: %s\n" "$words" "$one" "$other" >&2
    exit 1
  fi
done

symbols=$(nm -C "$flawed" | grep -c 'xvm::sim::planted_flaws') || true
if [ "$symbols" -eq 0 ]; then
  echo "MISS: xvm-flaws has no flaws: what is looked for is misspelt" >&2
  exit 1
fi
if nm -C "$shipped" | grep 'xvm::sim::planted_flaws\|flawed_feed\|sound_judge'; then
  echo "MISS: xvm-sim contains flaws" >&2
  exit 1
fi
