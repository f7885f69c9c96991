#!/bin/bash
# identity: under Pacemaker, resources are deleted, created again, renamed and given other guests,
# with the records in the cluster and in a directory. Exit codes as ci/lab.
# STORES=cluster or STORES=directory runs one half.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
lab() { ci/lab --lab identity "$@"; }
BASE=$(mktemp -d) POLL_S=1
# shellcheck source=ci/nodes/checks.sh
. ci/nodes/checks.sh

down_at_the_end lab down
lab up --nodes 2 --guests '' || exit
ADMIN=$(ci/node --lab identity admin path)
FENCING=$(lab shell n1 cibadmin --query --scope resources | grep -v 'resources>')

on() { lab shell "$@"; }
rest() { on n1 timeout 200 crm_resource --wait; }
uuid() { echo "0000000$1-0000-4000-8000-00000000$(md5sum <<<"$STORE" | cut -c-4)"; }
# define NODE NAME NUMBER: only its identity matters, so the guest has nothing to boot.
define() {
  on "$1" sh -c "echo '<domain type=\"qemu\"><name>$STORE-$2</name><uuid>$(uuid "$3")</uuid>
    <memory>32768</memory><os><type>hvm</type></os></domain>' | virsh define /dev/stdin"
}
is_on() { on "$1" virsh list --state-running --uuid | grep "$(uuid "$2")"; }
runs() { is_on n1 "$1" || is_on n2 "$1"; }
is_well() { rest && on n1 crm_mon -1 >"$BASE/board" && fails grep -A9 Failed "$BASE/board"; }
primitive() { # RESOURCE PROVIDER TYPE PARAMETER=VALUE...
  local p
  echo "<primitive id='$1' class='ocf' provider='$2' type='$3'><instance_attributes id='$1-p'>"
  for p in force_stop=true "${@:4}"; do
    echo "<nvpair id='$1-${p%%=*}' name='${p%%=*}' value='${p#*=}'/>"
  done
  echo "</instance_attributes><meta_attributes id='$1-m'>
    <nvpair id='$1-live' name='allow-migrate' value='true'/></meta_attributes><operations>"
  for p in start stop migrate_to migrate_from; do
    echo "<op id='$1-$p' name='$p' interval='0' timeout='120s'/>"
  done
  echo "<op id='$1-monitor' name='monitor' interval='10s' timeout='60s'/></operations></primitive>"
}
replace() {
  on n1 cibadmin --replace --scope resources --xml-text "<resources>$FENCING$1</resources>"
}
# configure RESOURCE=GUEST...: these and no others, in one write.
configure() {
  local one name xml='' admin=()
  for one; do
    name=$STORE-${one%=*}
    [[ $STORE == cluster ]] || { install -dm 700 "$ADMIN/$name" && admin=("admin=$ADMIN"); }
    xml+=$(primitive "$name" ha-xvm guest "domain=$STORE-${one#*=}" \
      peer_uri=qemu+tcp://%n/system "${admin[@]}")
  done
  replace "$xml"
  rest
}
role() { on n1 crm_resource -Q -r "$STORE-$1" --meta -p target-role -v "$2" && rest; }
drain() { on n1 crm_standby -N "$1" -v on && rest && on n1 crm_standby -N "$1" -v off && rest; }
visits_both() { drain n1 && drain n2 && is_on n1 "$1" && is_well; }
fail_with_history() { on n1 sh -c 'crm_mon -1r; journalctl -t ha-xvm -n 30 --no-pager' && false; }
both_online() { on n1 crm_mon -1 | grep -F 'Online: [ n1 n2 ]'; }

deleted_while_running() {
  define n1 web 1
  configure r=web
  visits_both 1
  configure
  define n2 web 2
  configure r=web
  visits_both 2
}
deleted_while_disabled() {
  role r Stopped
  configure
  define n1 web 3
  configure r=web
  within 90 runs 3
  fails runs 2
  is_well
}
renamed() {
  configure s=web
  within 120 runs 3
  role s Stopped
  on n1 crm_resource --cleanup
  configure t=web
  visits_both 3
}
swapped() {
  define n2 mail 4
  configure t=web u=mail
  configure t=mail u=web
  within 120 runs 3
  within 120 runs 4
  rest && on n1 crm_resource --cleanup # of a start that came before the other stop
  visits_both 4
  role t Stopped
  fails runs 4
  runs 3
}
node_was_down() {
  configure u=web
  drain n1
  is_on n2 3
  lab kill n2
  within 200 is_on n1 3
  configure
  # A stop leaves the guest defined if no other place has a copy.
  ! on n1 virsh dominfo "$(uuid 3)" || on n1 virsh undefine "$(uuid 3)"
  define n1 web 5
  configure u=web
  is_on n1 5 || fail_with_history
  lab heal n2
  within 200 both_online
  within 120 fails on n2 virsh dominfo "$(uuid 3)"
  visits_both 5
}
back_to_virtual_domain() {
  local file=/etc/libvirt/qemu/$STORE-shop.xml home=n1
  define n1 shop 6 && define n2 shop 6
  replace "$(primitive "$STORE-v" heartbeat VirtualDomain "config=$file" migration_transport=tcp \
    hypervisor=qemu:///system autoset_utilization_{cpu,hv_memory,host_memory}=false)"
  rest
  on n1 xvm take-over --from VirtualDomain --dry-run | grep "libvirt deletes $file"
  on n1 xvm take-over --from VirtualDomain
  is_on n1 6 || home=n2 # the other node's file may be gone already
  on "$home" crm_resource -r "$STORE-v" --validate -V 2>&1 | grep 'libvirt deletes'
  visits_both 6
  role v Stopped
  fails on n1 test -e "$file"
  on n1 sh -c 'cibadmin --replace --scope resources --xml-file /var/lib/ha-xvm/before-take-over-*'
  within 90 runs 6
  visits_both 6
}

on n1 crm_attribute --type rsc_defaults --name resource-stickiness --update 100
for STORE in ${STORES:-cluster directory}; do
  check "$STORE: a new guest follows one that was deleted as it ran" deleted_while_running
  check "$STORE: one that was disabled and deleted does not come back" deleted_while_disabled
  check "$STORE: a resource is renamed, running and disabled" renamed
  check "$STORE: two resources swap their guests" swapped
  check "$STORE: a node misses that its guest was replaced" node_was_down
done
check "VirtualDomain gets a guest back whose file libvirt removed" back_to_virtual_domain
((FAILURES == 0))
