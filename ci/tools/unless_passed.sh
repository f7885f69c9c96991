#!/bin/bash
# ci/tools/unless_passed.sh RESULT.xml PROGRAM ARGUMENT...: runs a test program that reads no file
# of the checkout and runs no other program of the build. If it has passed with the same content and
# libraries, the result of that run is given again.
set -euo pipefail
result=$1
shift
kept=${result%/*/*}/passed/${result##*/}
key=$(ldd "$1" | sed -nE "s|.* => (${result%/*/*}/.*) \(0x.*|\1|p" | xargs -d '\n' cksum "$1")
key+=" $* ${GTEST_TOTAL_SHARDS:-} ${RC_PARAMS:-}"

mkdir -p "${kept%/*}" "${result%/*}"
if [[ -e $kept.key && $(<"$kept.key") == "$key" ]]; then
  cp "$kept" "$result"
  echo 'not repeated: it has passed, and has not changed since'
  exit
fi
rm -f "$kept.key"
"$@"
cp "$result" "$kept"
echo "$key" >"$kept.key"
