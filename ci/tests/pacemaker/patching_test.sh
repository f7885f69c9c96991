#!/bin/bash
# patching: in the typical cluster, "safe to reboot" counts drained hosts as gone and goes by the
# hypervisor, and xvm undrain fails for a host whose update has broken its mount. The manual's
# play patches it: cleanly, with such an update, and beside another drain. Then xvm rebalance.
# Exit codes as ci/lab: 3 where no cluster can be made.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
LAB=${XVM_TEST_LAB:-patching-$$}
command -v ansible-playbook >/dev/null || ci/install --ansible
# shellcheck source=ci/tests/pacemaker/typical_steps.sh
. ci/tests/pacemaker/typical_steps.sh

# says CODE PATTERN ARGUMENT...: xvm on n3.
says() {
  local code=0
  on n3 timeout 600 xvm "${@:3}" >"$BASE/said" 2>&1 || code=$?
  cat "$BASE/said"
  ((code == $1)) && grep -qE -- "$2" "$BASE/said"
}

lists_the_hosts() {
  remember
  says 0 '^n1 +online +[1-9][0-9]* +[1-9][0-9]* of [1-9][0-9]* +no +-$' nodes
  says 0 '"safe_to_reboot": false' nodes --json
}
spares_an_unprotected_guest() {
  start_by_hand build n1 1
  says 3 'NOT safe to reboot' drain n1 --reason 'new kernel'
  grep 'build is not protected' "$BASE/said"
  says 0 'n1: not safe to reboot: guest build' nodes
  on n1 virsh destroy build
  says 0 ': safe to reboot' drain n1
  says 0 '^n1 +standby +0 .* yes .* by .*: new kernel$' nodes
}
counts_a_drained_host_as_gone() {
  says 0 'undrain n1 first' drain n2 --dry-run --allow-reboot --allow-stop
}
stops_at_a_broken_mount() {
  on n1 sh -c 'rmdir /srv/cluster/images && touch /srv/cluster/images'
  says 1 'n1 is NOT fit for guests: the resource images has failed' undrain n1
  says 1 'n1 is NOT fit' undrain n1
  says 3 'n1: the resource images has failed' nodes
  says 3 'images has failed' status web --timeout 20
  says 0 'xvm_node_fault.node="n1",fault="storage". 1' status --metrics --timeout 20
}
returns_after_the_repair() {
  on n1 sh -c 'rm /srv/cluster/images && mkdir /srv/cluster/images'
  says 0 'It is fit for guests' undrain n1
  for guest in "${OF_N1[@]}"; do within 30 runs_on "$guest" n1; done
  for guest in db app web; do within 30 has_same_boot "$guest"; done
  says 0 '^n1 +online' nodes
}

# Without its updates. The lab's shell stands in for ssh. Its hosts share this machine's boot ID.
run_play() {
  awk '/^```yaml/ { on = 1; next } /^```/ { on = 0 } on' docs/manual/hosts.md >"$BASE/play.yml"
  printf '[cluster]\nn1\nn2\nn3\n' >"$BASE/hosts"
  cat >"$BASE/ssh" <<X
#!/bin/bash
words=\${*: -1}
words=\${words//cat \/proc\/sys\/kernel\/random\/boot_id/systemctl show -p UserspaceTimestampMonotonic}
"$PWD/ci/lab" --lab "$LAB" shell "\${*: -2:1}" true </dev/null || exit 255
exec "$PWD/ci/lab" --lab "$LAB" shell "\${*: -2:1}" sh -c "\$words"
X
  chmod +x "$BASE/ssh"
  LC_ALL=C.UTF-8 ANSIBLE_LOCAL_TEMP=$BASE/temp ANSIBLE_SSH_CONTROL_PATH_DIR=$BASE \
    ANSIBLE_SSH_EXECUTABLE=$BASE/ssh ANSIBLE_PIPELINING=1 \
    ansible-playbook -v -i "$BASE/hosts" --skip-tags update "$BASE/play.yml" </dev/null
}
reboots_of() { on "$1" journalctl --quiet --grep 'System is rebooting' | wc -l; }
no_guest_has_rebooted() { for guest in db app web; do within 30 has_same_boot "$guest"; done; }
# The alerts go by these series: agent/package/problem_alerts_test.cpp.
# shellcheck disable=SC2120 # called by within
has_problems() { # PATTERN...
  on n3 xvm status --metrics --timeout 20 | sed -n 's/^xvm_problem//p' | tee "$BASE/problems" ||
    return
  (($# > 0)) || [[ ! -s $BASE/problems ]] || return
  for pattern; do grep -q "$pattern" "$BASE/problems" || return; done
}
play_needs_consent_for_a_reboot() {
  fails run_play >"$BASE/played"
  grep -o 'the drain would reboot legacy' "$BASE/played"
  # Each migration of replica takes minutes.
  says 0 . stop replica
  says 0 . stop legacy --force
}
play_stops_beside_another_drain() {
  says 0 'safe to reboot' drain N2 --reason 'new disks'
  fails run_play >"$BASE/played"
  grep -o 'undrain n2 first' "$BASE/played"
  [[ $(reboots_of n1)$(reboots_of n2)$(reboots_of n3) == 000 ]]
  has_problems
  says 0 'fit for guests' undrain n2
  no_guest_has_rebooted
}
play_stops_at_a_broken_mount() {
  on n1 sh -c 'cat >/etc/systemd/system/bad-update.service && systemctl enable bad-update' <<X
[Unit]
Before=pacemaker.service
[Service]
Type=oneshot
ExecStart=sh -c 'mkdir -p /srv/cluster/images && rmdir /srv/cluster/images && touch /srv/cluster/images'
[Install]
WantedBy=multi-user.target pacemaker.service
X
  fails run_play
  [[ $(reboots_of n1)$(reboots_of n2)$(reboots_of n3) == 100 ]]
  within 60 has_problems 'problem="node-fault".*node="n1"'
  fails grep 'severity="critical"' "$BASE/problems"
  on n1 systemctl disable bad-update
  returns_after_the_repair
}
play_reboots_all_hosts() {
  run_play
  [[ $(reboots_of n1)$(reboots_of n2)$(reboots_of n3) == 211 ]]
  no_guest_has_rebooted
  fails grep 'typed xvm shutdown' <(on n1 xvm history)
  lab witness web
  lab witness db
  within 90 has_problems
}
rebalances() {
  for guest in db app web; do says 0 . migrate "$guest" n1 --timeout 5min; done
  within 60 says 0 'xvm rebalance --dry-run' status --timeout 20
  says 0 migrate rebalance --dry-run
  for guest in db app web; do runs_on "$guest" n1; done
  says 0 '"changed": true' rebalance --json
  (($(on n1 virsh --quiet list --name | grep -c .) < 3))
  says 0 '"changed": false' rebalance --json
  no_guest_has_rebooted
  is_released
}

check 'xvm nodes lists the hosts' lists_the_hosts
mapfile -t OF_N1 < <(on n1 virsh --quiet list --name | grep .)
check 'a host with an unprotected guest is not safe to reboot' spares_an_unprotected_guest
check 'nor is one that quorum needs beside a drained host' counts_a_drained_host_as_gone
check 'an undrain fails if the storage does not start' stops_at_a_broken_mount
check '... and brings the guests back after the repair' returns_after_the_repair
check 'the play does not begin if a guest cannot migrate' play_needs_consent_for_a_reboot
check 'the play reboots no host beside one that is drained' play_stops_beside_another_drain
check 'it stops at a host that comes back without its storage' play_stops_at_a_broken_mount
check 'it reboots three hosts in turn, and no guest' play_reboots_all_hosts
check 'a rebalance spreads the guests once' rebalances
exit $((FAILURES > 0))
