# shellcheck shell=bash
# ci/nodes/checks.sh: for tests of the lab: one line for each check, and how many failed. BASE is a
# folder of the test's own.

FAILURES=0

now_ms() { printf '%s\n' $(($(date +%s%N) / 1000000)); }

# check WHAT CMD...: one line, with the time it took. Every command of a function must succeed: its
# subshell stands alone, because the shell forgets 'set -e' to the left of '||'.
check() {
  local what=$1 start verdict=ok code
  shift
  start=$(now_ms)
  set +e
  (
    set -e
    "$@"
  ) >"$BASE/output" 2>&1
  code=$?
  set -e
  ((code == 0)) || verdict=FAILED
  printf '%-6s %s (%d ms)\n' "$verdict" "$what" $(($(now_ms) - start))
  [[ $verdict == ok ]] && return 0
  uniq "$BASE/output" | sed 's/^/         /'
  FAILURES=$((FAILURES + 1))
}

# within SECONDS CMD...: until it succeeds. Ever more seldom: asking takes the nodes' CPU time.
within() {
  local deadline=$((SECONDS + $1)) pause_ms=20
  shift
  until "$@"; do
    ((SECONDS < deadline)) || { echo "not within the limit: $*" && return 1; }
    sleep "${POLL_S:-${pause_ms}e-3}"
    pause_ms=$((pause_ms < 500 ? pause_ms * 5 / 4 : pause_ms))
  done
}

# fails CMD...: a command that is missing, or a grep without its file, has shown nothing.
fails() {
  local code=0
  "$@" || code=$?
  ((code != 0 && code != 126 && code != 127)) && [[ $1:$code != grep:2 ]]
}

# down_at_the_end CMD...: however the test ends, CMD takes its lab down, and BASE goes with it. With
# XVM_LAB_KEEP=1 both stay, to be looked at.
down_at_the_end() {
  DOWN=("$@")
  trap end_of_test EXIT
  trap 'exit 130' INT
  trap 'exit 143' TERM HUP
}
end_of_test() {
  local code=$?
  [[ -z ${XVM_LAB_KEEP:-} ]] || exit "$code"
  "${DOWN[@]}" >/dev/null 2>&1 || true
  rm -rf --one-file-system "$BASE"
  exit "$code"
}

# explain_at_the_end NODE: the same for a test with the function 'lab'. An emulated guest's own
# crash looks like a reboot by the cluster, and the logs go with the lab.
explain_at_the_end() {
  HISTORY_NODE=$1
  down_at_the_end lab down
  trap 'explain_failures && :; end_of_test' EXIT
}
explain_failures() {
  local code=$?
  if ((FAILURES > 0)); then
    lab shell "$HISTORY_NODE" timeout 60 xvm history
    grep -aE 'Kernel panic|BUG:|Oops' "$(lab folder)"/nodes/*/log/*.console
  fi
  return "$code"
}
