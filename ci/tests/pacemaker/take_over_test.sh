#!/bin/bash
# `xvm take-over --from VirtualDomain` on a real cluster: ten guests in groups and with constraints
# change their agent while they run. What fails on the way is given back, and the service finishes
# what is killed. No guest is ever booted anew. Exit codes: 0 good, 1 a check failed, 3 not
# possible here (with the reason).
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../../.."
BASE=$(mktemp -d /var/tmp/xvm-take-over.XXXXXX)
# shellcheck source=ci/nodes/checks.sh
. ci/nodes/checks.sh
PATIENCE_S=300 # a crowded machine is slow, not broken
GUESTS=(web1 web2 web3 db1 db2 db3 mail files print büro)

lab() { ci/lab --lab take-over "$@"; }
node() { XVM_LAB=$(lab folder) ci/node "$@"; }
on_n1() { lab shell n1 "$@"; }
down_at_the_end lab down

# virtual_domain NAME [NAME=VALUE...]: as pcs writes it
virtual_domain() {
  local name=$1 set=$1-instance_attributes pair
  shift
  node domain "${name/ü/ue}" >"$DEFINITIONS/$name.xml"
  echo "<primitive class='ocf' id='$name' provider='heartbeat' type='VirtualDomain'>
    <instance_attributes id='$set'>"
  for pair in config="$DEFINITIONS/$name.xml" hypervisor=qemu:///system migration_transport=tcp \
    "$@"; do
    echo "<nvpair id='$set-${pair%%=*}' name='${pair%%=*}' value='${pair#*=}'/>"
  done
  echo "</instance_attributes>
    <meta_attributes id='$name-meta_attributes'>
      <nvpair id='$name-meta_attributes-allow-migrate' name='allow-migrate' value='true'/>
    </meta_attributes>
    <operations>
      <op id='$name-monitor-interval-10s' interval='10s' name='monitor' timeout='60s'/>
      <op id='$name-start-interval-0s' interval='0s' name='start' timeout='300s'/>
      <op id='$name-stop-interval-0s' interval='0s' name='stop' timeout='300s'/>
      <op id='$name-migrate_to-interval-0s' interval='0s' name='migrate_to' timeout='300s'/>
    </operations></primitive>"
}
service() {
  echo "<primitive class='ocf' id='$1' provider='pacemaker' type='Dummy'>
    <operations><op id='$1-monitor' interval='10s' name='monitor'/></operations></primitive>"
}
resources() {
  echo "<resources><group id='shop'>"
  service address && virtual_domain web1 && virtual_domain web2 && service balancer
  echo "</group><group id='data'>"
  virtual_domain db1 migration_speed=500 && virtual_domain db2 && virtual_domain db3
  echo "</group>"
  virtual_domain web3 && virtual_domain mail && virtual_domain files && virtual_domain print
  virtual_domain büro save_config_on_stop=false
  service reports
  echo "</resources>"
}
CONSTRAINTS="<constraints>
  <rsc_colocation id='apart' rsc='shop' with-rsc='data' score='-INFINITY'/>
  <rsc_order id='data-first' first='data' then='shop' kind='Optional'/>
  <rsc_location id='home' rsc='mail' node='n3' score='50'/>
  <rsc_order id='reports-last' first='files' then='reports'/>
  <rsc_colocation id='reports-there' rsc='reports' with-rsc='files' score='INFINITY'/>
</constraints>"

settled() { on_n1 timeout "$PATIENCE_S" crm_resource --wait; }
# "NAME BOOT" of each guest
boots() { lab status | grep -oE '[a-z0-9]+ running \(boot [0-9a-f]+' | sort; }
all_boot() { (($(boots | wc -l) == ${#GUESTS[@]})) || { sleep 1 && return 1; }; }
are_under() { [[ $(on_n1 crm_mon -1 | grep -c "ocf:$1") == "${#GUESTS[@]}" ]]; }
# How often anything was started, stopped or moved, guest or not.
deeds() {
  cat "$(lab folder)"/nodes/*/cluster-log/pacemaker.log |
    grep -cE 'Result of (start|stop|migrate_to) operation'
}
nothing_has_happened() {
  within "$PATIENCE_S" all_boot
  diff "$BASE/boots" <(boots)
  [[ $(deeds) == "$DEEDS" ]]
  fails on_n1 sh -c 'crm_attribute --name maintenance-mode --query --quiet | grep true'
}
configuration() { on_n1 cibadmin --query --scope "$1"; }
xvm() { lab shell "$1" /opt/SUNWscxvm/bin/xvm "${@:2}"; }
take_over() { xvm "$1" take-over --from VirtualDomain "${@:2}"; }

code=0
lab up --guests '' --agent VirtualDomain || code=$?
case $code in
  0) ;;
  3) echo 'skipped: see the reason above' && exit 3 ;;
  *) exit 1 ;;
esac
DEFINITIONS=$(lab folder)/cluster/guests
resources >"$DEFINITIONS/resources"
on_n1 cibadmin --modify --allow-create --scope resources --xml-file "$DEFINITIONS/resources"
on_n1 cibadmin --replace --scope constraints --xml-text "$CONSTRAINTS"
settled
within "$PATIENCE_S" all_boot
boots | tee "$BASE/boots"
DEEDS=$(deeds)
configuration resources >"$BASE/resources"
configuration constraints >"$BASE/constraints"
lab status

is_given_back() {
  nothing_has_happened
  are_under heartbeat:VirtualDomain
  diff "$BASE/resources" <(configuration resources)
}

only_tells() {
  take_over n1 --dry-run | tee "$BASE/said"
  grep -F '+ peer_uri=qemu+tcp://%n/system' "$BASE/said"
  is_given_back
}
agent_is_missing() {
  lab shell n3 mv /usr/lib/ocf/resource.d/ha-xvm/guest /root/
  fails take_over n1 --dry-run >"$BASE/foretold"
  fails take_over n1 | tee "$BASE/said"
  lab shell n3 mv /root/guest /usr/lib/ocf/resource.d/ha-xvm/
  grep -m 1 'n3 may run it and has no' "$BASE/said"
  diff "$BASE/foretold" "$BASE/said"
  is_given_back
}
# ended SIGNAL: as soon as the configuration has changed
ended() {
  # shellcheck disable=SC2016 # expanded on the node
  lab shell n1 bash -ec 'set -m
    /opt/SUNWscxvm/bin/xvm take-over --from VirtualDomain & pid=$!
    until cibadmin --query --scope crm_config | grep -q xvm-take-over; do kill -0 $pid; done
    sleep 1; kill -"$1" $pid; wait $pid' ended "$1" >"$BASE/said" 2>&1 || true
  cat "$BASE/said"
}
interrupted() {
  ended INT
  grep 'The previous configuration is restored' "$BASE/said"
  is_given_back
}
killed() {
  ended KILL
  within "$PATIENCE_S" on_n1 journalctl --quiet --unit ha-xvm --grep 'Done: .* converted'
  nothing_has_happened
  are_under ha-xvm:guest
  diff "$BASE/constraints" <(configuration constraints)
}
all_is_well() { xvm n2 status >"$BASE/status" || { sleep 2 && return 1; }; }
are_claimed() {
  within 120 all_is_well || { cat "$BASE/status" && return 1; }
  nothing_has_happened
}
# What the scheduler makes of a copy with another parameter.
after_a_change() {
  on_n1 sh -c 'cibadmin --query >/tmp/cib.xml &&
    CIB_file=/tmp/cib.xml crm_resource -r mail -p migrate_bandwidth -v 500 &&
    crm_simulate --xml-file /tmp/cib.xml --run' | grep -E "^ *\* $1 +mail"
}
# A refresh brings back what makes Pacemaker restart it, until a service has seen the idle cluster.
reloads() {
  local name
  within "$PATIENCE_S" after_a_change Reload
  for name in n1 n2 n3; do lab shell "$name" systemctl stop ha-xvm; done
  on_n1 crm_resource --refresh --resource mail && sleep 5 && settled
  after_a_change Restart
  for name in n1 n2 n3; do lab shell "$name" systemctl start ha-xvm; done
  within "$PATIENCE_S" after_a_change Reload
}
refuses_local_directory() {
  on_n1 mkdir -m 700 /srv/local
  (on_n1 xvm records mail --in /srv/local 2>&1 || true) | tee "$BASE/said"
  grep 'is not visible on n2, n3' "$BASE/said"
}
moves_on() {
  local home target=n1
  home=$(lab status | awk '/ mail running/ { print $1 }')
  [[ $home != n1 ]] || target=n2
  xvm n1 switch mail --to "$target"
  within "$PATIENCE_S" all_boot
  diff "$BASE/boots" <(boots)
}

check 'a dry run changes nothing' only_tells
check 'without our agent on a node it is refused, by a dry run too' agent_is_missing
check 'so it is when somebody interrupts it' interrupted
check 'killed half-way, it is finished by the service' killed
check 'each node claims its guests' are_claimed
check 'a parameter changes without a restart' reloads
check 'records do not go to a directory of one node' refuses_local_directory
check 'and they move while they run' moves_on
exit $((FAILURES > 0))
