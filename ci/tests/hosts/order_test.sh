#!/bin/bash
# order_test.sh: ci/tests/hosts/order on a cluster of its own, which leaves nothing behind. Exit
# codes: 0 good, 1 a check failed, 3 not possible here (with the reason).
set -euo pipefail

CI=$(readlink -f "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../..")
BASE=$(mktemp -d /var/tmp/xvm-hosts-test.XXXXXX)
export XDG_RUNTIME_DIR=$BASE/runtime
unset XVM_LAB XVM_LAB_RUN
mkdir "$XDG_RUNTIME_DIR"

tidy() {
  local code=$?
  "$CI/lab" down >/dev/null 2>&1 || true
  rm -rf --one-file-system "$BASE"
  exit "$code"
}
trap tidy EXIT
trap 'exit 130' INT
trap 'exit 143' TERM HUP

"$CI/lab" up --guests web
"$CI/lab" guest twin VirtualDomain
"$CI/tests/hosts/order" "$@"
