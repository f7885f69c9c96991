#!/bin/bash
# ci/tests/steps_test.sh: the order and table of ci/test (ci/tools/steps.sh), with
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
step check last unit './stub last'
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
row() { sed -n '/^Summary/,$p' said | grep -E -- "^  $1"; }
last_line_is() { [[ $(tail -n 1 said) == "$1" ]]; }
afresh() { rm -rf logs ./*.code ./*.hangs; }

all_pass() {
  afresh
  ends 0 ./run run_steps logs
  [[ $(sort ran | xargs) == 'build last style t1 t2 t3' && $(tail -n 1 ran) == last ]]
  row 'ok +unit .* 3 passed, 0 failed, 0 skipped$'
  last_line_is '3 passed, 0 failed'
}

a_failed_test_counts() {
  afresh
  echo 1 >t2.code
  ends 1 ./run run_steps logs
  row 'not run +last'
  grep '^failed: t2 (of 3): ' said
  last_line_is '2 passed, 1 failed'
}

an_interrupt_ends_the_steps() {
  afresh
  touch t2.hangs
  : >ran
  ./run run_steps logs >said 2>&1 &
  within 60 grep -qx t2 ran
  kill $!
  fails wait $!
  row 'stopped +unit'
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

a_program_is_repeated_until_it_passes_unchanged() {
  local once=("$checkout/ci/tools/unless_passed.sh" "$BASE/build/results/copy.xml" ./copy)
  cp /bin/sh copy
  ends 1 "${once[@]}" -c './stub copy; : >build/results/copy.xml; test -e mended'
  touch mended
  for expected in copy ''; do
    ends 0 "${once[@]}" -c './stub copy; : >build/results/copy.xml; test -e mended'
    [[ $(<ran) == "$expected" ]]
  done
  echo >>copy
  ends 0 "${once[@]}" -c './stub copy; : >build/results/copy.xml; test -e mended'
  [[ $(<ran) == copy ]]
}

check 'a test program runs until it has passed, and again when it changes' \
  a_program_is_repeated_until_it_passes_unchanged
check 'the steps run in order, and the table counts their tests' all_pass
check 'a test that fails is counted' a_failed_test_counts
check 'an interrupt ends the steps' an_interrupt_ends_the_steps
check 'a run ends at its first failure' the_first_failure_ends_all
((FAILURES == 0))
