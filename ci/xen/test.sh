# shellcheck shell=bash
# ci/xen/test.sh: 'ci/xen-lab test': does the agent understand a real Domain-0? Test programs of
# the build run on n1, beside n2, once for PVH and once for PV guests, for libvirt and for xl alike;
# then 'validate' is asked what it thinks of real machines.

TEST_PROGRAMS=(agent_hypervisor_contract_test agent_toolstack_real_domain0_test)
TEST_ROOM=cluster/test # below the lab's folder: this machine and the nodes write there

lab_test() {
  local program kind started=$SECONDS parts=" ${XVM_XEN_PARTS:-pvh pv validate} "
  [[ $parts =~ ^\ +((pvh|pv|validate)\ +)+$ ]] ||
    refuse "XVM_XEN_PARTS='$XVM_XEN_PARTS': use one or more of pvh, pv and validate"
  [[ $parts == *pv* ]] || TEST_PROGRAMS=() # validate only runs the package
  for program in "${TEST_PROGRAMS[@]}"; do
    [[ -x $BUILD/tests/$program ]] || impossible "missing: $BUILD/tests/$program: build it first"
  done
  # shellcheck source=/dev/null
  . "$LAB_ROOM/checks.sh"
  if ! lab_is_up; then
    lab_up
    down_at_exit
  fi
  BASE=$LAB/$TEST_ROOM
  rm -rf "$BASE"
  mkdir -p "$BASE"
  cp "$BUILD"/bin/xvm_toolstack "${TEST_PROGRAMS[@]/#/$BUILD/tests/}" "$BASE"
  printf '| guests | what | tests | time |\n|---|---|---|---|\n' >"$BASE/table"
  for kind in pvh pv; do
    test_guest "$kind"
    [[ $parts == *" $kind "* ]] || continue
    for program in "${TEST_PROGRAMS[@]}"; do test_program "$kind" "$program"; done
  done
  if [[ $parts == *pv* ]] && ! grep -qE '[1-9][0-9]* (passed|failed)' "$BASE/table"; then
    warn "no test matches XVM_XEN_TESTS='${XVM_XEN_TESTS:-}'"
    FAILURES=$((FAILURES + 1))
  fi
  [[ $parts != *validate* ]] || test_validate
  printf '\n'
  cat "$BASE/table"
  printf '\n%d s, %d failed\n' $((SECONDS - started)) "$FAILURES"
  ((FAILURES == 0))
}

# test_guest KIND: the same guest for libvirt and for xl.
test_guest() {
  local folder=$BASE/$1
  mkdir -p "$folder"
  XVM_XEN_GUEST=$1 "$CI/xen-lab" domain contract >"$folder/guest.xml"
  on_node n1 virsh domxml-to-native xen-xl "$folder/guest.xml" </dev/null >"$folder/guest.cfg"
}

# test_program KIND PROGRAM: one line for each test as it ends, and one for the table.
test_program() {
  local started=$SECONDS passed failed log=$BASE/$1-$2.log all='*'
  [[ $2 != *contract* ]] || all='*Domain0*' # it knows other nodes, too
  node_exec n1 env "XVM_DOMAIN0_GUEST=$BASE/$1" XVM_DOMAIN0_PEER=n2 \
    "XVM_DOMAIN0_NOBODY=$(lab_network).99" "XVM_DOMAIN0_PROGRAM=$BASE/xvm_toolstack" \
    "$BASE/$2" --gtest_filter="${XVM_XEN_TESTS:-$all}" 2>&1 | tee "$log" |
    grep --line-buffered -vE '^\[( RUN  |---|===)|^$|^\[  SKIPPED|^Note:' || true
  passed=$(sed -nE 's/^\[  PASSED  \] ([0-9]+) tests?\..*/\1/p' "$log")
  failed=$(grep -cE '^\[  FAILED  \] .* \([0-9]+ ms\)$' "$log" || true)
  [[ -n $passed ]] || failed=$((failed + 1)) # it did not get that far
  FAILURES=$((FAILURES + failed))
  test_row "$1" "$2" "${passed:-0}" "$failed" "$started"
}

# test_row GUESTS WHAT PASSED FAILED STARTED: for the table at the end.
test_row() {
  echo "| $1 | \`$2\` | $3 passed, $4 failed | $((SECONDS - $5)) s |" >>"$BASE/table"
}
