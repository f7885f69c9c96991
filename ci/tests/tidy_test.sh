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

mkdir -p "$BASE"/project/{ci/tools,agent,model}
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
git rev-parse HEAD >ci/tools/tidy-passed

moved_lines_are_old() {
  flawed stays >agent/old.cpp
  { echo '// Split off.' && flawed moves; } >agent/split.cpp
  git mv agent/former.cpp agent/renamed.cpp
  commit move
  tidy 0
  said ' 0 files have new lines'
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
  tidy 1 --since HEAD~
  [[ $(findings) == 'agent/old_fuzz.cpp:2 agent/old_test.cpp:2 ci/tool.cpp:2' ]]
  rm agent/old_fuzz.cpp
}

a_killed_linter_has_not_passed() {
  mkdir "$BASE/tools"
  printf '#!/bin/sh\nkill -KILL $$\n' >"$BASE/tools/clang-tidy"
  chmod +x "$BASE/tools/clang-tidy"
  PATH=$BASE/tools:$PATH tidy 1
  said ' 4 units with findings'
}

deep_follows_paths() {
  echo 'int divide() { int zero = 0; return 1 / zero; }' >ci/deep.cpp
  tidy 1 --deep ci/deep.cpp
  said core.DivideZero
  rm ci/deep.cpp
}

only_a_pass_is_recorded() {
  tidy 1 --record
  git diff --exit-code ci/tools/tidy-passed
  git ls-files '*pp' | xargs sed -i 's/return 0;/return nullptr;/'
  tidy 2 --record
  commit mend
  tidy 0 --record
  [[ $(<ci/tools/tidy-passed) == "$(git rev-parse HEAD)" ]]
  commit record
}

a_file_is_checked_until_it_passes() {
  echo 'int one() { return 1; }' >>agent/old.cpp
  tidy 0
  said ' 0 passed before, 1 checked'
  tidy 0
  said ' 1 passed before, 0 checked'
  flawed later >>agent/old.cpp
  tidy 1
  tidy 1
  git checkout agent/old.cpp
}

without_the_history_it_fails() {
  git clone -q --depth 1 "file://$PWD" "$BASE/shallow"
  cd -P "$BASE/shallow"
  tidy 1
  said 'git fetch --unshallow'
  rm -rf .git
  export GIT_CEILING_DIRECTORIES=$BASE
  tidy 1
  tidy 0 --whole ci
}

check 'moved, split and renamed code is old' moved_lines_are_old
check 'of an old file only the new lines count' only_new_lines_of_old_files
check 'headers are checked, also through a generated source' headers_select_a_unit
check 'tests, ci/ and sources that are neither committed nor built' tests_tools_and_fuzzers
check 'a linter that is killed has not passed' a_killed_linter_has_not_passed
check '--deep runs the analyzer' deep_follows_paths
check 'only a commit that passes is recorded' only_a_pass_is_recorded
check 'a file is checked until it has passed' a_file_is_checked_until_it_passes
check 'without the commit that passed last, it fails' without_the_history_it_fails
check 'an unknown path is refused' tidy 2 agent/none.cpp
check 'an unknown baseline is refused' tidy 2 --since none
((FAILURES == 0))
