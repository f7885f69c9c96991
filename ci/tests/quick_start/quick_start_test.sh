#!/bin/bash
# ci/tests/quick_start/quick_start_test.sh [--system S] [--daemons D] [STORY...]: the manual's first
# page and its page on certificates, typed on three hosts with Pacemaker, fencing, the package and
# plain libvirt guests. Stories: first_page renewal kill diagnosis other_ways firewalld
# (default: all).
# Exit codes: 0 good, 1 a check failed, 3 not possible here (with the reason).
set -euo pipefail
cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../../.."

options=()
while [[ ${1:-} == --* ]]; do options+=("$1" "$2") && shift 2; done
(($# > 0)) || set -- first_page renewal kill diagnosis other_ways firewalld

BASE=$(mktemp -d)
POLL_S=0.5
XVM_LAB=$(ci/lab --lab "quick-start-$$" folder)
export XVM_LAB
# shellcheck source=ci/nodes/checks.sh
. ci/nodes/checks.sh
# shellcheck source=ci/tests/manual.sh
. ci/tests/manual.sh
# shellcheck source=ci/tests/quick_start/steps.sh
. ci/tests/quick_start/steps.sh
# shellcheck source=ci/tests/quick_start/stories.sh
. ci/tests/quick_start/stories.sh

down_at_the_end ci/lab down
ci/lab up --nodes 3 --guests '' "${options[@]}" >/dev/null || exit
check 'hosts with ssh, and libvirt as Debian installs it' prepare_hosts
check 'a plain guest on n1' start_plain_guest web n1
check 'a plain guest on n2' start_plain_guest db n2
((FAILURES == 0)) || exit 1

for story in "$@"; do "story_$story"; done
check 'no guest was restarted by all this' guests_kept_their_boots

if ((FAILURES > 0)); then
  echo "$FAILURES checks failed" && exit 1
fi
echo "all checks passed in $SECONDS s"
