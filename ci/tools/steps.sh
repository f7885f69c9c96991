# shellcheck shell=bash
# ci/tools/steps.sh: runs the steps of ci/test, and ends with one table. The caller declares them:
#
#   step KIND NAME 'NEEDED STEPS' COMMAND      KIND: build or check
#   tests NAME 'NEEDED STEPS' PRESET JOBS [SELECTION OF CTEST]
#
# run_steps LOGS begins each step as soon as those that it needs have passed, and stops at the first
# failure.

STEP_TOOLS=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")
HEARTBEAT_S=20

steps=()
declare -A kind_of=() needs_of=() command_of=() preset_of=()
declare -A pid_of=() begun_of=() result_of=() took_of=() note_of=()
passed=0
failed=0

# COMMAND is printed, and can be pasted into a shell in the checkout.
step() {
  local need
  for need in $3; do
    [[ -v kind_of[$need] ]] || { echo "step $2 needs the unknown step $need" >&2 && exit 2; }
  done
  steps+=("$2")
  kind_of[$2]=$1 needs_of[$2]=$3 command_of[$2]=$4
}

tests() {
  preset_of[$1]=$3
  step tests "$1" "$2" "ctest --preset $3 --no-tests=error -j $4 ${5:-}"
}

# In a process group of its own, so that an interrupt ends its compilers too.
begin() {
  local command=${command_of[$1]}
  begun_of[$1]=$SECONDS
  printf '[%d/%d] %-18s %4d s  %s\n' "${#begun_of[@]}" "${#steps[@]}" "$1" \
    $((SECONDS - started)) "$command"
  [[ ${kind_of[$1]} != tests ]] || command+=" --output-junit $(printf %q "$logs/$1.xml")"
  set -m
  bash -c "set -o pipefail; $command" >"$logs/$1.log" 2>&1 </dev/null &
  pid_of[$1]=$!
  set +m
}

count_tests() {
  local counted good bad skipped
  counted=$("$STEP_TOOLS/test_results.py" "$logs/$1.xml" "build/${preset_of[$1]}/results")
  read -r good bad skipped <<<"$(tail -n 1 <<<"$counted")"
  passed=$((passed + good))
  failed=$((failed + bad))
  note_of[$1]="$good passed, $bad failed, $skipped skipped"
  sed '$d' <<<"$counted"
  grep -hE '\*\*\*(Failed|Timeout|Exception|Not Run)' "$logs/$1.log" || true
}

last_line() { tail -n 1 "$logs/$1.log" | tr -d '\r' | cut -c1-140; }

# Takes the result of a step that has ended.
conclude() {
  local status=0 free_mb
  wait "${pid_of[$1]}" || status=$?
  unset "pid_of[$1]"
  took_of[$1]=$((SECONDS - begun_of[$1]))
  case ${kind_of[$1]} in
    tests) count_tests "$1" ;;
    check) note_of[$1]=$(last_line "$1") ;;
  esac
  if ((status == 0)); then
    result_of[$1]=ok
  else
    result_of[$1]=FAILED
    tail -n 80 "$logs/$1.log"
    free_mb=$(df -Pm . | awk 'NR == 2 { print $4 }')
    ((free_mb >= 500)) || printf '\nci/test: the disk is full: %d MB are left\n' "$free_mb"
    printf '\nci/test: step %s failed (whole log: %s); repeat it with:\n  %s\n' \
      "$1" "$logs/$1.log" "${command_of[$1]}"
    finish 1
  fi
}

# Steps that still run are ended, and get a minute to take their labs down.
end_running() {
  local name deadline=$((SECONDS + 60))
  for name in "${!pid_of[@]}"; do kill -- "-${pid_of[$name]}" 2>/dev/null || true; done
  for name in "${!pid_of[@]}"; do
    while kill -0 "${pid_of[$name]}" 2>/dev/null && ((SECONDS < deadline)); do sleep 0.1; done
    result_of[$name]=stopped took_of[$name]=$((SECONDS - begun_of[$name]))
  done
}

finish() { # EXIT_CODE
  local name
  trap - INT TERM
  end_running
  printf '\nSummary (%d s; logs in %s)\n' $((SECONDS - started)) "$logs"
  for name in "${steps[@]}"; do
    printf '  %-8s %-18s %5d s  %s\n' "${result_of[$name]:-not run}" "$name" \
      "${took_of[$name]:-0}" "${note_of[$name]:-}"
  done
  printf '%d passed, %d failed\n' "$passed" "$failed"
  exit "$1"
}

can_begin() {
  local need
  [[ ! -v begun_of[$1] ]] || return 1
  for need in ${needs_of[$1]}; do
    [[ ${result_of[$need]:-} == ok ]] || return 1
  done
}

run_steps() {
  local name shown=$SECONDS
  started=$SECONDS
  mkdir -p "$1"
  logs=$(readlink -f "$1")
  for name in "${steps[@]}"; do rm -f "$logs/$name".{log,xml}; done
  rm -rf build/*/results
  trap 'finish 130' INT
  trap 'finish 143' TERM
  while :; do
    for name in "${steps[@]}"; do
      if can_begin "$name"; then begin "$name"; fi
    done
    ((${#pid_of[@]} > 0)) || break
    sleep 0.2
    for name in "${!pid_of[@]}"; do
      kill -0 "${pid_of[$name]}" 2>/dev/null || conclude "$name"
    done
    ((SECONDS - shown >= HEARTBEAT_S)) || continue
    shown=$SECONDS
    for name in "${!pid_of[@]}"; do
      printf '      %-18s %4d s  %s\n' "$name" $((SECONDS - begun_of[$name])) "$(last_line "$name")"
    done
  done
  finish 0
}
