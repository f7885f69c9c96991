#!/bin/bash
# ci/xen/scripts_test.sh: do the scripts of ci/xen-lab still run? They share most of their parts
# with ci/node and ci/lab, and Xen is too slow for every change. Namespaces, bridge, mounts and the
# guest's build are real; Debian, the emulator and ssh are stand_in.sh. It says nothing about Xen.
# shellcheck disable=SC2317 # check calls the functions
set -euo pipefail

CI=$(dirname "$(dirname "$(readlink -f "$0")")")
XEN_LAB=$CI/xen-lab
# shellcheck source=/dev/null
. "$CI/nodes/checks.sh"

if [[ ! -c /dev/net/tun ]] || ! unshare --net --mount true; then
  echo 'skipped: a lab needs root, namespaces and /dev/net/tun'
  exit 3
fi

BASE=$(mktemp -d /var/tmp/xvm-xen-scripts.XXXXXX)
unset XVM_XEN_PARTS XVM_XEN_TESTS
export XVM_LAB=$BASE/lab XVM_XEN_CACHE=$BASE/cache XVM_BUILD=$BASE/build XVM_XEN_BOOT_S=60
export XVM_PROGRAMS=$XVM_BUILD/bin STAND_IN_LOG=$BASE/calls PATH=$BASE/tools:$PATH
down_at_the_end "$XEN_LAB" down

for program in tools/{mmdebstrap,chroot,mkfs.ext4,qemu-img,qemu-system-x86_64,ssh,strip} \
  build/bin/{control_xvm,guest,ppkssh,xvm,xvm_toolstack,xvm_register,fake-rgm} \
  build/bin/fake-cluster-commands/{clresourcetype,fake-rgm-ctl} \
  build/tests/{agent_hypervisor_contract_test,agent_toolstack_real_domain0_test,lab_replay}; do
  mkdir -p "$BASE/${program%/*}"
  ln -s "$CI/xen/stand_in.sh" "$BASE/$program"
done
touch "$XVM_BUILD"/{CPackConfig.cmake,SUNWscxvm_0.deb}

# exits CODE WORD...: and bash complains of nothing ("FILE: line 7: ..."), which it may survive.
exits() {
  local code=0
  LC_ALL=C "$XEN_LAB" "${@:2}" >"$BASE/said" 2>&1 || code=$?
  cat "$BASE/said"
  fails grep -qE ': line [0-9]+: ' "$BASE/said"
  ((code == $1)) || { echo "ci/xen-lab ${*:2}: exit code $code, not $1" && false; }
}
said() { grep -q -- "$1" "$BASE/said"; }
calls() { grep -c -- "$1" "$STAND_IN_LOG"; }

test_runs_from_nothing() {
  exits 0 test
  (($(calls --gtest_filter) == 4 && $(calls agent.deb) == 2))
  said 'validate. | 4 passed'
  [[ ! -e $XVM_LAB ]]
}

# The next test would use that lab, with the package of this one.
interrupted_test_leaves_nothing() {
  STAND_IN_SIGNAL=TERM fails setsid --wait "$XEN_LAB" test
  [[ ! -e $XVM_LAB ]]
}

nodes_lose_power_and_boot() {
  exits 0 up --package none
  exits 0 kill n2
  exits 0 status
  said 'n2 .*power=off'
  exits 0 boot n2
  exits 0 status
  said 'n2 .*power=on'
}

bad_results_fail_the_test() {
  export XVM_XEN_PARTS=pv
  local result
  for result in $'[  FAILED  ] A.B (1 ms)\n[  PASSED  ] 1 test.' '[  PASSED  ] 0 tests.' ''; do
    STAND_IN_RESULT=$result exits 1 test
    said '^| pv '
    fails said '^| pvh '
  done
  XVM_XEN_PARTS=hvm exits 2 test
}

other_commands_run() {
  local command words
  exits 0 rules <<<$'cut n1 n2\nport n2 16509 both'
  for command in heal install {shell,exec}' n1 true' 'virsh n1 list' 'daemon n1 stop' \
    {freeze,thaw,power-off,power-on}' n1' 'admin '{gone,back} 'domain web --tick 100'; do
    read -ra words <<<"$command"
    exits 0 "${words[@]}"
  done
  said "<domain type='xen'>"
}

replay_gets_a_cluster() {
  exits 0 replay --all
  (($(calls xen-lab-clear) == 4))
}

down_leaves_nothing() {
  exits 0 down
  [[ ! -e $XVM_LAB ]]
}

check "'test' builds the image, makes a lab, runs every part and cleans up" test_runs_from_nothing
check "'test' ends its own lab when it is interrupted" interrupted_test_leaves_nothing
check 'nodes lose power and boot again' nodes_lose_power_and_boot
check "'test' fails when a test fails, none runs or the program dies" bad_results_fail_the_test
check 'the other commands run' other_commands_run
check "'replay' finds its scenarios, forms a cluster and clears it" replay_gets_a_cluster
check "'down' leaves nothing" down_leaves_nothing
((FAILURES == 0))
