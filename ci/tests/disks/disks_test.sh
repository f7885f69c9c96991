#!/bin/bash
# disks_test.sh [--system here|debian13] [--list] [STORY...]: a guest never boots from an
# old disk or definition. Runs these stories (stories.sh; default: all) on two nodes under
# Pacemaker, each with two new guests: one with its records in the cluster, one with admin=.
# Exit codes: 0 good, 1 a story failed, 2 wrong use, 3 no cluster is possible here.
set -euo pipefail
cd "$(dirname "$0")/../../.."
export XVM_LAB_SLOW_COPIES=yes # these guests write during every copy
# shellcheck source=ci/tests/disks/stories.sh
. ci/tests/disks/stories.sh

mapfile -t known < <(sed -n 's/^story_\(.*\)() {$/\1/p' ci/tests/disks/stories.sh | tr _ -)
system=here stories=()
while (($# > 0)); do
  if [[ $1 == --list ]]; then
    printf '%s\n' "${known[@]}" && exit
  elif [[ $1 == --system && $# -gt 1 ]]; then
    system=$2 && shift
  elif [[ " ${known[*]} " == *" $1 "* ]]; then
    stories+=("$1")
  else
    echo "usage: $0 [--system here|debian13] [--list] [STORY...]; stories: ${known[*]}" >&2
    exit 2
  fi
  shift
done
((${#stories[@]} > 0)) || stories=("${known[@]}")

# shellcheck source=ci/cluster/guests.sh
. ci/cluster/guests.sh
# shellcheck source=ci/tests/disks/steps.sh
. ci/tests/disks/steps.sh

cluster_up "disks-$$" --guests '' --agent ha-xvm --system "$system"
STORAGE=$XVM_LAB/storage
for story in "${stories[@]}"; do
  IN_CLUSTER=$story-cluster IN_FOLDER=$story-folder
  check "$story" perform "story_${story//-/_}"
  [[ $story == "${stories[-1]}" ]] || check '... and is cleared away' clear_away
done
exit $((FAILURES > 0))
