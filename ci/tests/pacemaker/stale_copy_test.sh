#!/bin/bash
# stale copy: fencing that leaves a node running is refused. Where it is used all the same, the node
# loses its copy of the guest when it returns. Exit codes as ci/lab: 3 where no cluster can be made.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
LAB=${XVM_TEST_LAB:-stale-copy-$$}
# shellcheck source=ci/tests/pacemaker/two_node_steps.sh
. ci/tests/pacemaker/two_node_steps.sh

configure() { on n1 cibadmin --create --scope "$1" --xml-text "$2"; }
set_up() {
  local node
  for node in n1 n2; do
    on "$node" sh -ec "cat >/usr/sbin/fence_cut; chmod +x /usr/sbin/fence_cut" <<'END'
#!/bin/sh
case "$* $(cat)" in *metadata*) exec fence_xvm_lab metadata ;; esac
END
  done
  configure resources "<primitive id='cut' class='stonith' type='fence_cut'>
    <instance_attributes id='cut-hosts'><nvpair id='cut-list' name='pcmk_host_list' value='n1 n2'/>
    </instance_attributes><meta_attributes id='cut-meta'>
    <nvpair id='cut-provides' name='provides' value='unfencing'/></meta_attributes></primitive>"
  rests
  ci/node domain web | create web
}
fence_by() {
  on n1 cibadmin --modify --allow-create --scope configuration --xml-text "<configuration>
    <fencing-topology><fencing-level id='level' target-pattern='n.' index='1' devices='$1'/>
    </fencing-topology></configuration>"
}
is_refused() {
  says 1 'fencing by cut leaves n1, n2 running' n1 protect web --peer-uri 'qemu+tcp://%n/system'
}
is_accepted_with_power() {
  fence_by cut,fencing
  protect web
  says '[03]' 'would recover' n1 check
  fails grep 'leaves n1' "$BASE/said"
}
is_found_by_the_check() {
  fence_by cut
  says 3 'fencing by cut leaves n1, n2 running' n1 check
}
executes() { on "$1" virsh domstate web | grep running; }
# Pacemaker would keep the copy on the node that the guest prefers.
returns_with_its_copy() {
  local id
  configure constraints "<rsc_location id='likes' rsc='web' node='n1' score='10'/>"
  rests
  ci/node drop-port n1 16509
  on n1 systemctl kill --signal KILL corosync
  within 240 executes n2
  rests n2
  executes n1
  id=$(on n2 virsh domid web)
  ci/node heal
  # A Pacemaker that comes up alone cannot know of the other copy (docs/developers/limits.md).
  on n1 systemctl stop pacemaker
  on n1 systemctl restart corosync
  within 120 on n1 sh -c 'corosync-quorumtool -s | grep -E "^Nodes: +2$"'
  on n1 systemctl start pacemaker
  within 120 on n2 sh -c 'crm_mon -1 | grep -F "Online: [ n1 n2 ]"'
  rests n2
  on n1 journalctl --no-pager --identifier ha-xvm --lines 20
  fails executes n1
  [[ $(on n2 virsh domid web) == "$id" ]]
  on n1 grep 'reason=destroyed' /var/log/libvirt/qemu/web.log
  within 120 says 0 . n2 status
}
check 'a second fence device only cuts nodes off' set_up
check 'protect refuses it' is_refused
check '... unless its level also cuts the power' is_accepted_with_power
check 'the check finds it' is_found_by_the_check
check 'a stale copy is destroyed when its node returns, and the guest runs on' returns_with_its_copy
exit $((FAILURES > 0))
