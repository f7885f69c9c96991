#!/usr/bin/env bash
# xvm-sim explore with a planted bug: what it finds is saved as a way that it goes again, as a page,
# and as a scenario that `replay` performs with the same violation.
#
#   sim/program/explore_words_test.sh build/release/bin/xvm-flaws
set -euo pipefail
# shellcheck source=sim/program/words_checks.sh
. "$(dirname "$0")/words_checks.sh"
cd "$scratch"

refused '--faults' explore --faults earthquake
refused '--nodes' explore --nodes 4

# found BUG VIOLATION WORDS...: at rest or on the way, it is saved and gone again
found() {
  local bug=$1 what=$2
  shift 2
  rm -rf failures
  ended 1 "VIOLATED: $what" --plant "$bug" explore --engine gds "$@"
  ended 1 "VIOLATED: $what" --plant "$bug" explore --engine gds "$@" \
    --follow failures/explored-2x1-gds.path
  grep -q "$what" failures/explored-2x1-gds.html || miss "the page of $bug does not name $what"
}
# ... and the scenario fails in the same way, but for the shipped machine.
told() {
  found "$@"
  ended 1 "$2" --plant "$1" replay failures/explored-2x1-gds.scn
  ended 0 'ok  failures' replay failures/explored-2x1-gds.scn
}
found no-peer-check S2-defined-twice --faults all --any-faults 1
told no-op-believed S4-unproven-start --faults command,guest-crash --claim-first
told plain-migration S1-two-execute --faults command,cut-one-way
finish
