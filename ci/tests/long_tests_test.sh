#!/bin/bash
# ci/tests/long_tests_test.sh: what ci/test --long repeats, and in which order, with the real CMake
# and CTest in a tiny project.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
checkout=$(readlink -f "$(dirname "${BASH_SOURCE[0]}")/../..")
BASE=$(mktemp -d)
trap 'rm -rf "$BASE"' EXIT
# shellcheck source=ci/nodes/checks.sh
. "$checkout/ci/nodes/checks.sh"
export GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_SYSTEM=/dev/null XDG_STATE_HOME=$BASE/state BASE
unset CI

mkdir -p "$BASE"/project/{ci/tools,lab,docs/manual}
cd -P "$BASE/project"
cp -r "$checkout"/ci/{long,test} ci/
cp "$checkout/ci/tools/steps.sh" ci/tools/
cp "$checkout"/{.gitignore,CMakePresets.json} .
cat >CMakeLists.txt <<X
cmake_minimum_required(VERSION 3.25)
project(tiny NONE)
enable_testing()
include($checkout/cmake/long_tests.cmake)
file(GLOB as_in_the_project CONFIGURE_DEPENDS lab/*)
if(NOT XVM_SANITIZE)
  add_custom_command(OUTPUT bin/program DEPENDS source
    COMMAND grep -v comment \${PROJECT_SOURCE_DIR}/source >bin/program)
  add_custom_target(programs DEPENDS bin/program)
  xvm_long_test(first TIMEOUT_S 100 COMMAND lab/first_test.sh INPUTS lab bin/program)
  xvm_long_test(second TIMEOUT_S 100 COMMAND lab/second_test.sh INPUTS lab docs/manual/page.md)
  xvm_long_test(third TIMEOUT_S 100 COMMAND lab/third_test.sh INPUTS lab)
  include(more.cmake OPTIONAL)
endif()
X
# Each does what $BASE/NAME says.
for name in first second third; do
  # shellcheck disable=SC2016 # for that script
  printf '#!/bin/sh\necho %s >>"$BASE/ran"\n. "$BASE/%s"\n' "$name" "$name" >"lab/${name}_test.sh"
  echo true >"$BASE/$name"
done
printf '#!/bin/sh\ntouch installed\n' >ci/install
chmod +x lab/*_test.sh ci/install
echo one | tee source lab/part.sh >undeclared
# shellcheck disable=SC2016 # Markdown
printf '## Try it\n\nType this:\n\n```\nxvm check\n```\n' >docs/manual/page.md
git init -q

# long EXIT_CODE OPTION...: on one CPU, so that the tests run one after the other.
long() {
  local code=0
  : >"$BASE/ran"
  taskset -c "$(taskset -cp $$ | sed -E 's/.*: ([0-9]+).*/\1/')" ci/test --long "${@:2}" \
    >"$BASE/said" 2>&1 || code=$?
  cat "$BASE/said"
  ((code == $1))
}
said() { grep -qE -- "$1" "$BASE/said"; }
ran() { [[ $(xargs <"$BASE/ran") == "$1" ]]; }

files() { find "$BASE" -mindepth 2 -printf '%p %s %T@\n' | sort; }

# query EXIT_CODE: fails if any file of the checkout, its builds or the results has changed.
query() {
  local before
  before=$(files)
  long "$1" --status
  diff <(echo "$before") <(files)
  ran ''
}

a_query_builds_nothing() {
  query 1
  said '^not built: .*build/release'
  cmake --preset release
  cmake --preset asan
  query 1
  said '^not built +first .*build/release/bin/program is missing; never run$'
  said '^0 passed, 0 failed, 2 outstanding, 1 not built'
}

an_old_build_proves_nothing() {
  long 0 --status --record
  echo '# another comment' >>source
  query 1
  said '^not built +first .*is out of date; last run passed$'
  said '^passed +second'
  long 1 --status --record
  grep ^first ci/tools/long-passed
  rm ci/tools/long-passed
  echo '# edited' >>CMakeLists.txt
  query 1
  said "^not built +second .*CMake's files have changed"
  long 0 --build
  ran ''
}

each_runs_once() {
  long 1 --build
  said '^0 passed, 0 failed, 3 outstanding; about 60 s left'
  long 0
  ran 'first second third'
  query 0
}

only_content_counts() {
  echo '# a comment' >>source
  printf '\n## More\n\nOther words.\n' >>docs/manual/page.md
  echo two >undeclared
  touch lab/*
  long 0
  ran ''
}

what_changed_is_repeated() {
  echo two >>source
  echo '# edited' >>lab/third_test.sh
  long 1 --build
  said '^outstanding +first .*changed: build/release/bin/program$'
  said '^passed +second'
  said '^outstanding +third .*changed: lab/third_test.sh$'
  sed -i 's/xvm check/xvm status/' docs/manual/page.md
  long 0 --only 'first|second'
  ran 'first second'
}

failures_and_the_oldest_come_first() {
  echo false >"$BASE/second"
  echo two >lab/part.sh
  long 1
  ran 'third first second'
  said '^failed +second'
  echo true >"$BASE/second"
  long 0 --again
  ran 'second third first'
  said '^passed +second .*but it failed on the same inputs'
}

recorded_passes_count_elsewhere() {
  long 0 --status --record
  local -x XDG_STATE_HOME=$BASE/another-machine
  rm -r build
  long 0 --build
  said '^passed +first .*recorded on [0-9-]+$'
  said '^passed +second .*but it failed on the same inputs'
  echo '# edited elsewhere' >>lab/third_test.sh
  long 0 --record --only third
  ran third
  long 0 --status
  echo false >"$BASE/first"
  long 1 --again --record --only first
  said '^failed +first'
  fails grep ^first ci/tools/long-passed
  echo true >"$BASE/first"
}

a_skip_is_no_pass() {
  echo 'exit 3' >"$BASE/third"
  echo '# edited again' >>lab/third_test.sh
  long 0
  said '^outstanding +third .*skipped'
  CI=true long 1
}

the_time_is_bounded() {
  echo 'exec sleep 100' >"$BASE/third"
  echo '# and again' >>lab/third_test.sh
  long 0 --for 10s
  said '^outstanding +third .*interrupted'
}

only_inputs_are_seen() {
  echo 'cat lab/part.sh && ! cat undeclared && ! cat lab/first_test.sh' >"$BASE/third"
  long 0
  ran third
}

a_test_without_a_run_is_refused() {
  echo 'add_test(NAME forgotten COMMAND true)' >more.cmake
  long 1 --build
  said 'no run includes forgotten'
}

check 'a query installs, builds and changes nothing' a_query_builds_nothing
check 'each test runs once' each_runs_once
check 'a query tells an old build, and keeps its recorded passes' an_old_build_proves_nothing
check 'prose, comments in sources and other files do not count' only_content_counts
check "a program, a test's own script and the manual's commands do" what_changed_is_repeated
check 'failures come first, then what has waited longest' failures_and_the_oldest_come_first
check 'a recorded pass counts elsewhere, until a change or failure' recorded_passes_count_elsewhere
check 'a skip is no pass, and fails with CI=true' a_skip_is_no_pass
check '--for bounds the time' the_time_is_bounded
if unshare --mount true 2>/dev/null; then
  check 'a test sees only its inputs' only_inputs_are_seen
else
  echo 'skipped: a test sees only its inputs: that needs root'
fi
check 'a test that no run includes is an error' a_test_without_a_run_is_refused
check 'a wrong duration is refused' long 2 --for soon
((FAILURES == 0))
