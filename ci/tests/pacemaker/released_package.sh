#!/bin/bash
# released_package.sh COMMIT: prints the path of that release's package, which is built once, from
# the history. Exit 3: the history lacks the commit.
set -euo pipefail
cd "$(dirname "$0")/../../.."
package=$PWD/ci/cache/release-$1.deb
if [[ ! -e $package ]]; then
  tree=$(mktemp -d)
  trap 'rm -rf "$tree"' EXIT
  git archive "$1" | tar -x -C "$tree" ||
    { echo "not possible here: the history has no commit $1" >&2 && exit 3; }
  cmake -S "$tree" --preset release -DCMAKE_CXX_FLAGS_RELWITHDEBINFO='-O0 -DNDEBUG -w' \
    -DXVM_UNIT_TESTS=OFF -DXVM_BENCHMARKS=OFF -DXVM_LAB_BUILD=ON >/dev/null
  cmake --build "$tree/build/release" --target deb >/dev/null
  mkdir -p "${package%/*}"
  mv "$tree/build/release"/*.deb "$package"
fi
echo "$package"
