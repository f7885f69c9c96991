#!/bin/bash
# The classic pair: promotable storage, a directory that only its primary has, and a guest whose
# definition and disk are in it. The nodes have no libvirt connection, the agent is a local copy of
# VirtualDomain, and a third node only votes: it has neither libvirt nor the package. The guest is
# taken over, follows its storage, and is forgotten when it is deleted. Exit codes: 0 good, 1 a
# check failed, 3 not possible here (with the reason).
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../../.."
BASE=$(mktemp -d /var/tmp/xvm-classic-pair.XXXXXX)
# shellcheck source=ci/nodes/checks.sh
. ci/nodes/checks.sh
PATIENCE_S=240 # a crowded machine is slow, not broken
POLL_S=1
AGENTS=/usr/lib/ocf/resource.d

lab() { ci/lab --lab classic-pair "$@"; }
node() { XVM_LAB=$(lab folder) ci/node "$@"; }
on() { lab shell "$@"; }
xvm() { on "$1" /opt/SUNWscxvm/bin/xvm "${@:2}"; }
down_at_the_end lab down

# Stateful stands in for DRBD, and a symbolic link for the file system on it.
configuration() {
  echo "<configuration><resources>
    <clone id='mirror'><meta_attributes id='mirror-meta'>
      <nvpair id='mirror-promotable' name='promotable' value='true'/></meta_attributes>
      <primitive id='disk' class='ocf' provider='pacemaker' type='Stateful'/></clone>
    <group id='vm'>
      <primitive id='files' class='ocf' provider='heartbeat' type='symlink'>
        <instance_attributes id='files-set'><nvpair id='files-link' name='link' value='/srv/vm'/>
        <nvpair id='files-target' name='target' value='$STORE'/></instance_attributes></primitive>
      <primitive id='shop' class='ocf' provider='local' type='VirtualDomain'>
        <instance_attributes id='shop-set'>
          <nvpair id='shop-config' name='config' value='/srv/vm/shop.xml'/>
          <nvpair id='shop-hypervisor' name='hypervisor' value='qemu:///system'/>
        </instance_attributes><operations>
          <op id='shop-monitor' name='monitor' interval='10s' timeout='60s'/>
          <op id='shop-start' name='start' interval='0' timeout='120s'/>
          <op id='shop-stop' name='stop' interval='0' timeout='120s'/>
        </operations></primitive></group></resources>
    <constraints>
      <rsc_location id='voter' rsc-pattern='^(vm|mirror)$'><rule id='voter-rule' score='-INFINITY'>
        <expression id='voter-name' attribute='#uname' operation='eq' value='n3'/></rule>
      </rsc_location>
      <rsc_colocation id='with' rsc='vm' with-rsc='mirror' with-rsc-role='Promoted'
        score='INFINITY'/>
      <rsc_order id='after' first='mirror' first-action='promote' then='vm' then-action='start'/>
    </constraints></configuration>"
}

settled() { on n3 timeout "$PATIENCE_S" crm_resource --wait; }
place() { lab status | awk '/ shop running \(boot / { print $1 }'; }
boot() { lab status | sed -nE 's/.* shop running \(boot ([0-9a-f]{8}),.*/\1/p'; }
runs_on() { [[ $(place) == $1* ]]; }
# shellcheck disable=SC2016 # for the node's shell
stored_copies() {
  on "$1" sh -c 'grep -rl swordfish /var/lib/ha-xvm; for one in $(virsh -q secret-list |
    cut -d" " -f2); do virsh secret-get-value "$one" | base64 -d | grep -a swordfish; done; true'
}

lab up --guests '' --agent VirtualDomain || exit
STORE=$(lab folder)/cluster/store
mkdir "$STORE" && truncate -s 8M "$STORE/shop.img"
node domain shop --tick 1000 | sed "s#</name>#&\n<description>swordfish</description>#
  s#</devices>#<disk type='file'><source file='/srv/vm/shop.img'/>\
<target dev='vda' bus='virtio'/></disk>&#" >"$STORE/shop.xml"
for name in n1 n2; do
  on "$name" sh -c "mkdir -p /srv $AGENTS/local && cp $AGENTS/heartbeat/VirtualDomain $AGENTS/local"
  node drop-port "$name" 16509
done
node daemon n3 stop
on n3 rm "$AGENTS/ha-xvm/guest"
on n3 cibadmin --modify --allow-create --scope configuration --xml-text "$(configuration)"
within "$PATIENCE_S" runs_on n
settled
FIRST=$(place) BOOT=$(boot)
SECOND=$([[ $FIRST == n1 ]] && echo n2 || echo n1)

is_foretold() {
  xvm "$FIRST" take-over --from VirtualDomain --dry-run | tee "$BASE/said"
  grep -F '+ peer_uri=none' "$BASE/said"
  fails grep n3 "$BASE/said"
}
is_taken_over() {
  xvm "$FIRST" take-over --from VirtualDomain | tee "$BASE/said"
  grep '^Done: shop' "$BASE/said"
  [[ $(boot) == "$BOOT" ]]
}
all_is_well() {
  xvm "$1" status shop
  xvm "$2" reconcile shop # as its service does within a minute
  xvm "$2" status shop | tee "$BASE/said"
  grep "runs on $1 according to the cluster" "$BASE/said"
}
follows_its_storage() {
  xvm "$FIRST" plan --leave "$FIRST" | tee "$BASE/said"
  grep "is shut down, and boots on $SECOND" "$BASE/said"
  on n3 crm_standby --node "$FIRST" --update on
  within "$PATIENCE_S" runs_on "$SECOND"
  on n3 crm_standby --node "$FIRST" --update off
  settled
}
is_well_after_a_move() { all_is_well "$SECOND" "$FIRST"; }
survives_its_node() {
  local home other
  home=$(place)
  other=$([[ $home == n1 ]] && echo n2 || echo n1)
  lab kill "$home"
  within "$PATIENCE_S" runs_on "$other"
  lab heal "$home"
  within "$PATIENCE_S" on n3 sh -c 'crm_mon -1 | grep -F "Online: [ n1 n2 n3 ]"'
  settled
}
is_forgotten() {
  local name
  fails xvm n1 forget shop
  on n3 crm_resource --resource shop --meta --set-parameter target-role --parameter-value Stopped
  settled
  # Unlike cibadmin, it also removes a ban that the service may have set by now.
  on n3 pcs resource delete shop
  settled
  for name in n1 n2; do [[ -n $(stored_copies "$name") ]]; done
  xvm n1 forget shop
  has_no_copy n1
  within "$PATIENCE_S" has_no_copy n2
}
has_no_copy() { [[ -z $(stored_copies "$1") ]]; }

check 'a dry run chooses peer_uri=none, and asks nothing of the voter' is_foretold
check 'the guest is taken over while it runs' is_taken_over
check 'xvm status has no complaint on either node' all_is_well "$FIRST" "$SECOND"
check 'it follows its storage' follows_its_storage
check 'the node that it left does not miss its disk' is_well_after_a_move
check 'it survives its node' survives_its_node
check 'once it is deleted, xvm forget leaves no copy of its definition' is_forgotten
exit $((FAILURES > 0))
