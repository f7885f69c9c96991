#!/bin/bash
# ci/tests/steps_test.sh: the order, resumption and table of ci/test (ci/tools/steps.sh), with
# stub steps and a real ctest.
set -euo pipefail
checkout=$(readlink -f "$(dirname "${BASH_SOURCE[0]}")/../..")
BASE=$(mktemp -d)
trap 'rm -rf "$BASE"' EXIT
# shellcheck source=ci/nodes/checks.sh
. "$checkout/ci/nodes/checks.sh"
unset CI
cd "$BASE"

# "./stub NAME" notes that it ran. It ends with the code in NAME.code, or hangs while NAME.hangs is.
cat >stub <<'X'
#!/bin/sh
echo "$1" >>ran
[ ! -e "$1.hangs" ] || exec sleep 100
exit "$(cat "$1.code" 2>/dev/null || echo 0)"
X
chmod +x stub
cp "$checkout/CMakePresets.json" .
mkdir -p build/release
for name in excluded unlabelled t1 t2 t3; do
  echo "add_test(\"$name (of 3)\" $BASE/stub $name)"
  echo "set_tests_properties(\"$name (of 3)\" PROPERTIES WORKING_DIRECTORY $BASE LABELS $name)"
done >build/release/CTestTestfile.cmake

cat >run <<X
#!/bin/bash
set -euo pipefail
. "$checkout/ci/tools/steps.sh"
step build build '' './stub build'
step check style '' './stub style'
tests unit build release 1 "-E excluded -L '^t|excluded'"
step lab xen unit './stub xen'
"\$@"
X
chmod +x run

# ends EXIT_CODE CMD...
ends() {
  local code=0
  : >ran
  "${@:2}" >said 2>&1 || code=$?
  cat said
  ((code == $1))
}
ran() { [[ $(xargs <ran) == "$1" ]] || { echo "ran: $(xargs <ran)" && return 1; }; }
row() { sed -n '/^Summary/,$p' said | grep -E -- "^  $1"; }
last_line_is() { [[ $(tail -n 1 said) == "$1" ]]; }
afresh() { rm -rf logs ./*.code ./*.hangs; }

all_pass() {
  afresh
  ends 0 ./run resume_steps logs one
  ran 'build style t1 t2 t3 xen'
  row 'ok +unit .* 3 passed, 0 failed, 0 skipped$'
  last_line_is '3 passed, 0 failed'
}

nothing_is_repeated() {
  ends 0 ./run resume_steps logs one
  ran build
  row 'ok +xen .* in an earlier run'
  last_line_is '3 passed, 0 failed'
  ends 0 ./run resume_steps logs another
  ran 'build style t1 t2 t3 xen'
}

failures_are_repeated() {
  afresh
  echo 1 | tee style.code >t2.code
  ends 1 ./run resume_steps logs one
  ran 'build style t1 t2 t3'
  row 'FAILED +style'
  row 'not run +xen'
  last_line_is '2 passed, 1 failed'
  rm ./*.code
  ends 0 ./run resume_steps logs one
  ran 'build style t2 xen'
  last_line_is '3 passed, 0 failed'
}

an_interrupted_run_resumes() {
  afresh
  rm -f build/release/Testing/Temporary/CTestCostData.txt
  touch t2.hangs
  : >ran
  ./run resume_steps logs one >said 2>&1 &
  within 60 grep -qx t2 ran
  kill $!
  fails wait $!
  row 'stopped +unit'
  rm t2.hangs
  ends 0 ./run resume_steps logs one
  ran 'build t2 t3 xen'
  last_line_is '3 passed, 0 failed'
}

a_skip_fails_in_ci() {
  afresh
  echo 3 >xen.code
  ends 0 ./run resume_steps logs one
  row 'skipped +xen'
  CI=true ends 1 ./run resume_steps logs one
  row 'FAILED +xen'
}

the_first_failure_ends_all() {
  afresh
  touch build.hangs
  echo 1 >style.code
  ends 1 ./run run_steps logs
  row 'stopped +build'
  row 'not run +unit'
  grep -x '  ./stub style' said
}

nothing_is_remembered() {
  afresh
  ends 0 ./run run_steps logs
  ends 0 ./run run_steps logs
  [[ $(sort ran | xargs) == 'build style t1 t2 t3 xen' && $(tail -n 1 ran) == xen ]]
}

check 'the steps run in order, and the table counts their tests' all_pass
check 'what has passed is repeated only under another key' nothing_is_repeated
check 'a long run goes on after failures, and repeats only these' failures_are_repeated
check 'an interrupted run resumes at its test' an_interrupted_run_resumes
check 'a lab that cannot run is skipped, but fails with CI=true' a_skip_fails_in_ci
check 'a usual run ends at its first failure' the_first_failure_ends_all
check 'a usual run repeats everything' nothing_is_remembered
((FAILURES == 0))
