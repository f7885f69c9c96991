#!/bin/bash
# ci/long/isolate.sh INPUTS CMD...: in a mount namespace of its own: runs CMD with the directory
# INPUTS in the place of the checkout, whose path programs and commands have in them.
set -euo pipefail
checkout=$PWD inputs=$1
shift

# What tests keep from one run to the next, or leave for people.
for kept in ci/cache build/proofs build/asan/fuzz build/release/report failures; do
  mkdir -p "$checkout/$kept" "$inputs/$kept"
  mount --bind "$checkout/$kept" "$inputs/$kept"
done
# Earlier releases are built from the history.
[[ ! -d .git ]] || { mkdir -p "$inputs/.git" && mount --bind -o ro .git "$inputs/.git"; }
mount --rbind "$inputs" "$checkout"
cd "$checkout"
exec "$@"
