#!/bin/sh
# ci/tests/dev_build_test.sh: every file compiles by itself, and shadows no name.
set -eu
cd "$(dirname "$0")/../.."
cmake --preset dev
cmake --build --preset dev -j "$(nproc)" -- -k 0
