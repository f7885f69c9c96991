#!/bin/bash
# live cib: the copy of the CIB against Pacemaker itself, and a service that goes on by it after
# pacemaker-based was restarted. Exit codes as ci/lab: 3 where no cluster can be made.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
CONTRACT=$(realpath "${XVM_PROGRAMS:-build/release/bin}/../tests/agent_crm_test")
LAB=${XVM_TEST_LAB:-live-cib-$$}
# shellcheck source=ci/tests/pacemaker/two_node_steps.sh
. ci/tests/pacemaker/two_node_steps.sh

# A node of another system has another version of this library.
mkdir "$XVM_LAB/cluster/libraries"
cp "$(ldd "$CONTRACT" | awk '/libfmt/ { print $3 }')" "$XVM_LAB/cluster/libraries"

holds_on() {
  on "$1" env XVM_REAL_CIB=1 LD_LIBRARY_PATH="$XVM_LAB/cluster/libraries" "$CONTRACT" \
    --gtest_filter="$2" | tee "$BASE/said"
  grep 'PASSED.* [1-9]' "$BASE/said" && fails grep SKIPPED "$BASE/said"
}
service() { on n1 systemctl show --value --property MainPID ha-xvm; }
# The page faults of the children that have ended.
work_of_children() { on n1 cut -d' ' -f11 "/proc/$(service)/stat"; }
survives_the_daemon() {
  local before
  before=$(service)
  on n1 crm_attribute --name stonith-enabled --update false
  holds_on n1 'RealCibDaemon.*'
  on n1 crm_attribute --name stonith-enabled --update true
  [[ $(service) == "$before" ]]
}
moves_by_jobs() {
  local id
  ci/node domain web | create web
  protect web
  id=$(boot web)
  says 0 'safe to reboot' n2 drain n1
  within 30 runs_on web n2
  on n1 journalctl --unit ha-xvm | grep 'web: job '
  says 0 . n2 undrain n1 --stay
  says 0 'web is on n1' n1 migrate web n1
  within 30 runs_on web n1
  [[ $(boot web) == "$id" ]]
}
starts_no_process() {
  local before
  before=$(work_of_children)
  sleep 70
  [[ $(work_of_children) == "$before" ]]
}
works_without_services() {
  on n1 systemctl stop ha-xvm
  on n2 systemctl stop ha-xvm
  says '[03]' 'web .*n1' n1 status
  says 0 'web is on n2' n1 migrate web n2
  within 30 runs_on web n2
  fails on n1 pgrep --full '^xvm follow-cib'
}
# The package is that of this machine's system.
holds_on_a_remote_node() {
  local node
  (cd "$XVM_LAB/cluster" && apt-get -qq download pacemaker-remote)
  ci/node up far
  on far apt-get -qq install -y --no-install-recommends "$(lab package)"
  for node in n1 n2 far; do
    on "$node" sh -ec 'mkdir -p /etc/pacemaker; echo "the key of this test" >/etc/pacemaker/authkey'
  done
  on far sh -c "dpkg-deb -x $XVM_LAB/cluster/pacemaker-remote_*.deb /opt/remote &&
    systemd-run --unit=pacemaker_remote /opt/remote/usr/sbin/pacemaker-remoted"
  on n1 cibadmin --create --scope resources \
    --xml-text "<primitive id='far' class='ocf' provider='pacemaker' type='remote'/>"
  rests
  holds_on far 'RealCib.*'
}

check 'the copy is current or unknown' holds_on n1 'RealCib.*'
check 'also when pacemaker-based hangs or is restarted' survives_the_daemon
check 'the same service then drains its node, and a guest migrates back' moves_by_jobs
check 'an idle service starts no process for over a minute' within 300 starts_no_process
check 'commands work without any service' works_without_services
(($# > 0)) || check 'the copy is current or unknown on a remote node' holds_on_a_remote_node
exit $((FAILURES > 0))
