#!/bin/bash
# ci/tests/tidy_test.sh: what ci/tidy selects and finds, with the real tools in a tiny project.
set -euo pipefail
checkout=$(readlink -f "$(dirname "${BASH_SOURCE[0]}")/../..")
BASE=$(mktemp -d)
trap 'rm -rf "$BASE"' EXIT
# shellcheck source=ci/nodes/checks.sh
. "$checkout/ci/nodes/checks.sh"
export GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_SYSTEM=/dev/null

commit() { git add -A && git -c user.name=test -c user.email=test@localhost commit -qm "$1"; }
flawed() { printf 'inline int* %s_with_a_long_name() {\n  return 0;  // %s\n}\n' "$1" "$1"; }

# tidy EXIT_CODE ARGUMENT...
tidy() {
  local code=0
  ci/tidy "${@:2}" >"$BASE/said" 2>&1 || code=$?
  cat "$BASE/said"
  ((code == $1))
}
said() { grep -qE -- "$1" "$BASE/said"; }
findings() { sed -nE "s|^$PWD/([^:]+:[0-9]+):.*use-nullptr.*|\1|p" "$BASE/said" | sort | xargs; }

mkdir -p "$BASE"/project/{ci,agent,model}
cd -P "$BASE/project"
cp "$checkout"/{.clang-tidy,.gitignore,CMakePresets.json} .
cp "$checkout/ci/tidy" ci/
cat >CMakeLists.txt <<'X'
cmake_minimum_required(VERSION 3.25)
project(tiny CXX)
set(CMAKE_CXX_STANDARD 20)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
include_directories(${PROJECT_SOURCE_DIR})
file(CONFIGURE OUTPUT feed.cpp CONTENT "#include \"model/start_table.hpp\"\n")
add_library(tables ${CMAKE_BINARY_DIR}/feed.cpp)
file(GLOB sources agent/old.cpp agent/split.cpp agent/renamed.cpp)
add_library(agent ${sources})
file(GLOB tests agent/*_test.cpp ci/*.cpp)
add_library(tests ${CMAKE_BINARY_DIR}/feed.cpp ${tests})
X
{ flawed stays && flawed moves; } >agent/old.cpp
flawed renamed >agent/former.cpp
echo '#include "model/row.hpp"' >model/start_table.hpp
flawed row >model/row.hpp
git init -q
commit baseline

moved_lines_are_old() {
  flawed stays >agent/old.cpp
  { echo '// Split off.' && flawed moves; } >agent/split.cpp
  git mv agent/former.cpp agent/renamed.cpp
  commit move
  tidy 0
  said ' 0 files in 0 units'
  tidy 1 --whole agent/split.cpp
  [[ $(findings) == agent/split.cpp:3 ]]
}

only_new_lines_of_old_files() {
  flawed added >>agent/old.cpp
  commit add
  tidy 1
  [[ $(findings) == agent/old.cpp:5 ]]
}

headers_select_a_unit() {
  flawed table >>model/start_table.hpp
  flawed second_row >>model/row.hpp
  flawed unused >model/unused.hpp
  commit table
  tidy 1 model
  said 'model/start_table.hpp \(through build/tidy/feed.cpp\)'
  [[ $(findings) == 'model/row.hpp:5 model/start_table.hpp:3 model/unused.hpp:2' ]]
}

tests_tools_and_fuzzers() {
  flawed test >agent/old_test.cpp
  flawed tool >ci/tool.cpp
  commit tests
  flawed fuzzer >agent/old_fuzz.cpp
  tidy 1 --newest 1
  [[ $(findings) == 'agent/old_fuzz.cpp:2 agent/old_test.cpp:2 ci/tool.cpp:2' ]]
}

the_newest_come_first() {
  tidy 0 --newest 9 --most 2 --list
  [[ $(grep ^selected "$BASE/said" | xargs) == \
    'selected agent/old_fuzz.cpp selected agent/old_test.cpp ci/tool.cpp' ]]
  said '^left out agent/old.cpp'
  rm agent/old_fuzz.cpp
}

time_is_bounded() {
  mkdir "$BASE/tools"
  printf '#!/bin/sh\nwhile :; do :; done\n' >"$BASE/tools/clang-tidy"
  chmod +x "$BASE/tools/clang-tidy"
  PATH=$BASE/tools:$PATH tidy 0 --seconds 1
  said ' 0 clean, 0 with findings, 4 left out'
}

deep_follows_paths() {
  echo 'int divide() { int zero = 0; return 1 / zero; }' >ci/deep.cpp
  tidy 1 --deep ci/deep.cpp
  said core.DivideZero
  rm ci/deep.cpp
}

shallow_clones() {
  git clone -q --depth 2 "file://$PWD" "$BASE/shallow"
  cd -P "$BASE/shallow"
  tidy 1 --newest 10
  said 'lacks the baseline'
  [[ $(findings) == 'agent/old_test.cpp:2 ci/tool.cpp:2' ]]
  rm -rf .git
  export GIT_CEILING_DIRECTORIES=$BASE
  tidy 0 --newest 10
  said 'no history'
  tidy 1 --whole ci
  [[ $(findings) == ci/tool.cpp:2 ]]
}

check 'moved, split and renamed code is old' moved_lines_are_old
check 'of an old file only the new lines count' only_new_lines_of_old_files
check 'headers are checked, also through a generated source' headers_select_a_unit
check 'tests, ci/ and sources that are neither committed nor built' tests_tools_and_fuzzers
check 'a limit takes the newest and names the rest' the_newest_come_first
check 'the CPU time is bounded' time_is_bounded
check '--deep runs the analyzer' deep_follows_paths
check 'a shallow clone, and one without history' shallow_clones
check 'an unknown path is refused' tidy 2 agent/none.cpp
check 'an unknown baseline is refused' tidy 2 --since none
((FAILURES == 0))
