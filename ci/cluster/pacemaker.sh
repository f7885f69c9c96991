# shellcheck shell=bash
# ci/cluster/pacemaker.sh: Corosync and Pacemaker on the nodes of a lab, with a fence agent that
# really switches nodes off.
#
#   $LAB/cluster/{corosync.conf,cib.xml,fence_xvm_lab}   what each host gets (join.sh)
#   $LAB/nodes/NAME/cluster-log/                         their logs, as seen from outside

# How long a silent node is waited for. Far above Corosync's needs: on a crowded machine a shorter
# one fences nodes that are merely slow. A node is given up after about 2.2 times this.
TOKEN_MS=${XVM_LAB_TOKEN_MS:-3000}

pacemaker_needs() {
  local tool
  for tool in corosync pacemakerd crm_mon crm_resource cibadmin stonith_admin; do
    command -v "$tool" >/dev/null ||
      impossible "missing: $tool (the packages are listed in ci/nodes/packages: ci/install --lab)"
  done
}

corosync_conf() {
  local node
  cat <<X
totem {
  version: 2
  cluster_name: xvm-lab
  transport: knet
  crypto_cipher: none
  crypto_hash: none
  token: $TOKEN_MS
}
logging {
  to_stderr: no
  to_syslog: no
  to_logfile: yes
  logfile: /var/log/pacemaker/corosync.log
  timestamp: hires
}
quorum {
  provider: corosync_votequorum
$([[ $(node_names | wc -l) != 2 ]] || echo '  two_node: 1')
}
nodelist {
X
  for node in $(node_names); do
    printf '  node {\n    name: %s\n    nodeid: %s\n    ring0_addr: %s\n  }\n' \
      "$node" "$(cat "$LAB/nodes/$node/slot")" "$(node_addr "$node")"
  done
  echo '}'
}

nvpair() { printf '<nvpair id="%s-%s" name="%s" value="%s"/>\n' "$1" "$2" "$2" "$3"; }

# guest_primitive NAME: under our agent, or under VirtualDomain, that of the distribution.
guest_primitive() {
  local name=$1 provider=ha-xvm type=guest interval=1s # as each advises
  [[ $AGENT == ha-xvm ]] || provider=heartbeat type=VirtualDomain interval=10s
  cat <<X
<primitive id="$name" class="ocf" provider="$provider" type="$type">
  <instance_attributes id="$name-parameters">$("parameters_of_$type" "$name")</instance_attributes>
  <meta_attributes id="$name-meta">$(nvpair "$name" allow-migrate true)</meta_attributes>
  <operations>
    <op id="$name-start" name="start" interval="0" timeout="300s"/>
    <op id="$name-stop" name="stop" interval="0" timeout="300s"/>
    <op id="$name-monitor" name="monitor" interval="$interval" timeout="60s"/>
    <op id="$name-migrate_to" name="migrate_to" interval="0" timeout="300s"/>
    <op id="$name-migrate_from" name="migrate_from" interval="0" timeout="300s"/>
  </operations>
</primitive>
X
}

parameters_of_guest() {
  nvpair "$1" domain "$LAB/cluster/guests/$1.xml"
  [[ $RECORDS == cluster ]] || nvpair "$1" admin "$LAB/shared/admin"
  nvpair "$1" uri qemu:///system
  nvpair "$1" peer_uri qemu+tcp://%n/system
  [[ $TRACE == no ]] || nvpair "$1" trace_ra 1 # nodes/NODE/agent/NAME/trace.ndjson
}

parameters_of_VirtualDomain() {
  nvpair "$1" config "$LAB/cluster/guests/$1.xml"
  nvpair "$1" hypervisor qemu:///system
  nvpair "$1" migration_transport tcp
  nvpair "$1" autoset_utilization_cpu false
  nvpair "$1" autoset_utilization_hv_memory false
}

# Ours when it is built.
choose_agent() {
  [[ -n $AGENT ]] || { [[ -x $PROGRAMS/guest ]] && AGENT=ha-xvm; } || AGENT=VirtualDomain
  [[ $AGENT != ha-xvm || -x $PROGRAMS/guest ]] ||
    impossible "missing: $PROGRAMS/guest: build first, or name the folder in XVM_PROGRAMS"
}

# The first CIB of every node, so that its settings hold before the first election.
pacemaker_cib() {
  local node guest
  cat <<X
<cib admin_epoch="0" epoch="1" num_updates="0" validate-with="pacemaker-3.9">
<configuration>
<crm_config><cluster_property_set id="options">
  $(nvpair options stonith-enabled true)
  $(nvpair options stonith-action off)
  $(nvpair options stonith-timeout 30s)
  $(nvpair options dc-deadtime 1s)
  $(nvpair options cluster-recheck-interval 60s)
</cluster_property_set></crm_config>
<nodes>
X
  for node in $(node_names); do
    printf '<node id="%s" uname="%s"/>\n' "$(cat "$LAB/nodes/$node/slot")" "$node"
  done
  cat <<X
</nodes>
<resources>
<primitive id="fencing" class="stonith" type="fence_xvm_lab">
  <instance_attributes id="fencing-parameters">
    $(nvpair fencing pcmk_host_list "$(node_names | tr '\n' ' ')")
    $(nvpair fencing power_switch "$LAB/cluster/power")
    $([[ $(node_names | wc -l) != 2 ]] || nvpair fencing pcmk_delay_base n1:1s)
  </instance_attributes>
  <operations><op id="fencing-monitor" name="monitor" interval="60s" timeout="30s"/></operations>
</primitive>
X
  for guest in "$@"; do guest_primitive "$guest"; done
  cat <<X
</resources>
<constraints/>
<rsc_defaults><meta_attributes id="defaults">
  $(nvpair defaults resource-stickiness 100)
</meta_attributes></rsc_defaults>
</configuration>
<status/>
</cib>
X
}

pacemaker_up() {
  local guest
  choose_agent
  for guest in "$@"; do (umask 077 && mkdir -p "$("$CI_NODE" admin path)/$guest"); done
  corosync_conf >"$LAB/cluster/corosync.conf"
  if [[ $MADE_BY == protect ]]; then pacemaker_cib; else pacemaker_cib "$@"; fi \
    >"$LAB/cluster/cib.xml"
  install -m 0755 "$ROOM/fence_xvm_lab.py" "$LAB/cluster/fence_xvm_lab"
  bind_to_lab power-switch "$ROOM/power_switch.py" "$LAB" "$CI_NODE"
  on_each_node "does not join the cluster" "$ROOM/join.sh" "$LAB"
  within "$FORMATION_S" pacemaker_has_formed ||
    fail "the cluster did not form within $FORMATION_S s: $(any_node crm_mon -1 2>&1 | tail -n 3)"
  if [[ $TYPICAL == yes ]]; then
    typical_up
  elif [[ $MADE_BY == protect ]]; then
    for guest in "$@"; do
      "$CI_NODE" virsh n1 define "$LAB/cluster/guests/$guest.xml" >/dev/null
      "$CI_NODE" virsh n1 start "$guest" >/dev/null
    done
    protect_guests "$@"
  fi
}

protect_guests() {
  local node output options=(--peer-uri 'qemu+tcp://%n/system')
  [[ $RECORDS == cluster ]] || options+=(--admin "$LAB/shared/admin")
  for node in $(node_names); do
    [[ $TRACE == no ]] ||
      "$CI_NODE" exec "$node" sh -c 'echo DEBUG=ALL >/opt/SUNWscxvm/etc/debug'
  done
  output=$(any_node xvm protect "$@" "${options[@]}") || fail "xvm protect has failed: $output"
}

# pacemaker_clear: nothing is recovered any more when the guests are taken away.
pacemaker_clear() {
  local node
  for node in $(node_names); do
    ! node_is_up "$node" || ! is_frozen "$node" || "$CI_NODE" power-off "$node"
  done
  # Where nobody takes it, clearing takes longer.
  any_node crm_attribute --quiet --name maintenance-mode --update true || true
}

# pacemaker_again: the members and the configuration of the beginning.
pacemaker_again() {
  within 60 pacemaker_has_formed || fail "the cluster does not form again"
  any_node "$ROOM/cib_clear.sh" "$LAB/cluster/cib.xml"
}

pacemaker_add_guest() {
  (umask 077 && mkdir -p "$("$CI_NODE" admin path)/$1")
  any_node cibadmin --create --scope resources --xml-text "$(guest_primitive "$1")" ||
    fail "Pacemaker does not take the guest $1"
}

# any_node CMD...: on the first node that has power and a Pacemaker that answers.
any_node() {
  local node
  for node in $(node_names); do
    node_answers "$node" && in_node "$node" "$@" && return
  done
  return 1
}

node_answers() {
  node_is_up "$1" && ! is_frozen "$1" &&
    in_node "$1" timeout 5 crmadmin --quiet --nodes >/dev/null 2>&1
}

pacemaker_has_formed() {
  local node online
  node=$(node_names | head -n 1)
  online=$(in_node "$node" crm_mon -1 --output-as xml 2>/dev/null |
    grep -c '<node name=.* online="true".* pending="false"') || true
  [[ $online == "$(node_names | wc -l)" ]]
}
