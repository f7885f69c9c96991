#!/bin/bash
# remote acl: under ACLs, the check names a remote node that may not write the CIB, and its fix
# works. Exit codes as ci/lab: 3 where no cluster can be made.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
LAB=${XVM_TEST_LAB:-remote-acl-$$}
# shellcheck source=ci/tests/pacemaker/two_node_steps.sh
. ci/tests/pacemaker/two_node_steps.sh

(cd "$XVM_LAB/cluster" && apt-get -qq download pacemaker-remote) || {
  echo 'skipped: cannot fetch pacemaker-remote' && exit 3
}

set_up() {
  local node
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
  ci/node domain web | create web
  protect web
}
is_found() {
  on n1 crm_attribute --name enable-acl --update true
  fails on far cibadmin --query --scope resources
  says 3 'remote node far may not write the CIB' n1 check
}
is_fixed() {
  local id
  id=$(boot web)
  on n1 sh -c "$(grep -o 'cibadmin --modify.*' "$BASE/said")"
  says '[03]' . n1 check
  fails grep 'may not write' "$BASE/said"
  says 0 . n1 migrate web far
  within 30 runs_on web far
  [[ $(boot web) == "$id" ]]
}
check 'a guest may run on a remote node' set_up
check 'the check finds that ACLs lock that node out' is_found
check 'after its fix, the guest migrates there' is_fixed
exit $((FAILURES > 0))
