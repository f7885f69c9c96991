# shellcheck shell=bash
# ci/tools/steps.sh: runs the steps of ci/test, and ends with one table. The caller declares them:
#
#   step KIND NAME 'NEEDED STEPS' COMMAND      KIND: build, check, or lab (exit code 3 is a skip)
#   tests NAME 'NEEDED STEPS' PRESET JOBS [SELECTION OF CTEST]
#
# run_steps LOGS begins each step as soon as those that it needs have passed, and stops at the first
# failure. resume_steps LOGS KEY runs one step at a time and goes on after a failure; it does not
# repeat the checks, labs and tests that passed under the same KEY. Builds are always repeated.

STEP_TOOLS=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")
HEARTBEAT_S=20

steps=()
declare -A kind_of=() needs_of=() command_of=() ctest_of=() selection_of=() preset_of=()
declare -A pid_of=() begun_of=() result_of=() took_of=() note_of=()
passed=0
failed=0
resumes=no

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
  ctest_of[$1]="ctest --preset $3 --no-tests=error -j $4" selection_of[$1]=${5:-} preset_of[$1]=$3
  step tests "$1" "$2" "${ctest_of[$1]} ${5:-}"
}

# "NUMBER NAME" of each test that the last log of the step reports as passed.
passed_in_log() {
  [[ ! -e $logs/$1.log ]] ||
    sed -nE 's/^ *[0-9]+\/[0-9]+ Test +#([0-9]+): (.*) \.+ +Passed +[0-9.]+ sec$/\1 \2/p' \
      "$logs/$1.log"
}

# The command for the tests of a step that have not passed yet; none if all have.
command_for_tests() {
  local earlier=$logs/$1.passed selection=${selection_of[$1]} left
  { cat "$earlier" 2>/dev/null || true; passed_in_log "$1"; } | sort -u >"$earlier.new"
  mv "$earlier.new" "$earlier"
  rm -f "$logs/$1.xml"
  if [[ -s $earlier ]]; then
    bash -c "${command_of[$1]} -N" | sed -nE 's/^ *Test +#([0-9]+): /\1 /p' >"$logs/$1.listed"
    if [[ -s $logs/$1.listed ]]; then
      # A test whose number has changed runs again, and counts once.
      grep -xFf "$logs/$1.listed" "$earlier" >"$earlier.new" || true
      mv "$earlier.new" "$earlier"
      # ctest -I counts within the selection, whatever numbers it prints.
      left=$({ grep -nvxFf "$earlier" "$logs/$1.listed" || true; } | cut -d : -f 1 | paste -sd ,)
      [[ -n $left ]] || return 0
      echo "0,0,0,$left" >"$logs/$1.left"
      selection+=" -I $(printf %q "$logs/$1.left")"
    fi
  fi
  echo "${ctest_of[$1]} $selection --output-junit $(printf %q "$logs/$1.xml")"
}

# In a process group of its own, so that an interrupt ends its compilers too.
begin() {
  local command=${command_of[$1]}
  begun_of[$1]=$SECONDS
  printf '[%d/%d] %-18s %4d s  %s\n' "${#begun_of[@]}" "${#steps[@]}" "$1" \
    $((SECONDS - started)) "$command"
  if [[ -e $logs/$1.ok ]]; then
    result_of[$1]=ok took_of[$1]=$(<"$logs/$1.ok") note_of[$1]='in an earlier run'
    return
  fi
  [[ ${kind_of[$1]} != tests ]] || command=$(command_for_tests "$1")
  set -m
  bash -c "set -o pipefail; $command" >"$logs/$1.log" 2>&1 </dev/null &
  pid_of[$1]=$!
  set +m
}

count_tests() {
  local counted good bad skipped earlier
  counted=$(cut -d ' ' -f 2- "$logs/$1.passed" |
    "$STEP_TOOLS/test_results.py" "$logs/$1.xml" "build/${preset_of[$1]}/results")
  read -r good bad skipped <<<"$(tail -n 1 <<<"$counted")"
  passed=$((passed + good))
  failed=$((failed + bad))
  note_of[$1]="$good passed, $bad failed, $skipped skipped"
  earlier=$(wc -l <"$logs/$1.passed")
  ((earlier == 0)) || note_of[$1]+=" ($earlier not repeated)"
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
    check | lab) note_of[$1]=$(last_line "$1") ;;
  esac
  if ((status == 0)); then
    result_of[$1]=ok
    [[ ${kind_of[$1]} == @(build|tests) ]] || echo "${took_of[$1]}" >"$logs/$1.ok"
  elif [[ $status == 3 && ${kind_of[$1]} == lab && ${CI:-} != true ]]; then
    result_of[$1]=skipped
  else
    result_of[$1]=FAILED
    tail -n 80 "$logs/$1.log"
    free_mb=$(df -Pm . | awk 'NR == 2 { print $4 }')
    ((free_mb >= 500)) || printf '\nci/test: the disk is full: %d MB are left\n' "$free_mb"
    printf '\nci/test: step %s failed (whole log: %s); repeat it with:\n  %s\n' \
      "$1" "$logs/$1.log" "${command_of[$1]}"
    [[ $resumes == yes ]] || finish 1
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
  [[ $resumes == no || ${#pid_of[@]} == 0 ]] || return 1
  for need in ${needs_of[$1]}; do
    [[ ${result_of[$need]:-} == ok ]] || return 1
  done
}

run_all() {
  local name shown=$SECONDS
  started=$SECONDS
  mkdir -p "$logs"
  logs=$(readlink -f "$logs")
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
  [[ " ${result_of[*]} " != *' FAILED '* ]] || finish 1
  finish 0
}

forget_steps() { # LOGS
  local name
  for name in "${steps[@]}"; do rm -f "$1/$name".{log,ok,passed,listed,left,xml}; done
  rm -rf build/*/results
}

run_steps() {
  logs=$1
  forget_steps "$logs"
  run_all
}

resume_steps() {
  logs=$1 resumes=yes
  mkdir -p "$logs"
  [[ -e $logs/key && $(<"$logs/key") == "$2" ]] || forget_steps "$logs"
  echo "$2" >"$logs/key"
  run_all
}
