# shellcheck shell=bash
# ci/storage/pacemaker.sh: Pacemaker on these hosts, fenced by the power switch or by SBD.

pacemaker_form() {
  corosync_conf >"$LAB/cluster/corosync.conf"
  first_cib >"$LAB/cluster/cib.xml"
  [[ $FENCING == switch ]] || sbd_prepare
  on_hosts 'does not join the cluster' "cp $LAB/cluster/corosync.conf /etc/corosync/
    install -m 0600 -o hacluster -g haclient $LAB/cluster/cib.xml /var/lib/pacemaker/cib/
    systemctl --quiet enable corosync pacemaker
    systemctl start pacemaker"
}

# On a shared disk: without one, SBD needs three hosts. /dev/watchdog is user-mode Linux's own.
sbd_prepare() {
  in_node n1 sbd -d /dev/ubdf -1 30 -4 60 create </dev/null >/dev/null || fail 'cannot set up SBD'
  on_hosts 'cannot set up SBD' 'echo softdog >/etc/modules-load.d/lab.conf
    modprobe softdog
    printf "%s\n" SBD_DEVICE=/dev/ubdf SBD_WATCHDOG_DEV=/dev/watchdog1 SBD_WATCHDOG_TIMEOUT=30 \
      SBD_MOVE_TO_ROOT_CGROUP=no >>/etc/default/sbd
    systemctl --quiet enable sbd'
}

# Without its load-threshold, Pacemaker starts one guest at a time on these hosts, and the second
# one never meets what the first has waited for.
first_cib() {
  local node type=fence_xvm_lab
  [[ $FENCING == switch ]] || type=external/sbd
  cat <<END
<cib admin_epoch="0" epoch="1" num_updates="0" validate-with="pacemaker-3.9">
<configuration>
<crm_config><cluster_property_set id="cib-bootstrap-options">
  $(nvpair cib-bootstrap-options stonith-action off)
  $(nvpair cib-bootstrap-options stonith-timeout 120s)
  $(nvpair cib-bootstrap-options dc-deadtime 5s)
  $(nvpair cib-bootstrap-options load-threshold 5000%)
</cluster_property_set></crm_config>
<nodes>$(for node in $(node_names); do echo "<node id='${node#n}' uname='$node'/>"; done)</nodes>
<resources><primitive id="fencing" class="stonith" type="$type">
  <instance_attributes id="fencing-parameters">
    $(nvpair fencing pcmk_host_list "$(node_names | paste -sd' ')")
  </instance_attributes>
</primitive></resources>
<constraints/>
<rsc_defaults><meta_attributes id="defaults">
  $(nvpair defaults resource-stickiness 100)
</meta_attributes></rsc_defaults>
</configuration>
<status/>
</cib>
END
}

# pacemaker_manage GUEST AGENT: it starts on n1.
pacemaker_manage() {
  local file=$LAB/cluster/guests/$1.cib
  local first="<rsc_location id='$1-first' rsc='$1' node='n1' score='1'/>"
  if [[ $2 == ha-xvm ]]; then our_resource "$1"; else virtual_domain_resource "$1"; fi |
    sed "s|</configuration>|<constraints>$first</constraints>&|" >"$file"
  in_node n1 bash -ec "cibadmin --modify --allow-create --scope configuration --xml-file $file
    sync" </dev/null || fail "Pacemaker does not take the guest $1"
}

# What 'xvm template' advises, so that its timeouts are tested too, and what these hosts need.
our_resource() {
  local pair pairs=''
  for pair in 'peer_uri=qemu+tcp://%n/system' force_stop=true on_io_error=move; do
    pairs+=$(nvpair "$1" "${pair%%=*}" "${pair#*=}")
  done
  in_node n1 bash -ec "virsh -q define $LAB/cluster/guests/$1.xml >&2
    xvm template $1 --syntax xml" </dev/null |
    sed -E -e '/name="(peer_uri|force_stop|on_io_error)"/d' \
      -e "/name=\"domain\"/a $pairs" || fail "no template for the guest $1"
}

# The timeouts of our template, and a rare monitor: each one is hundreds of processes.
virtual_domain_resource() {
  cat <<END
<configuration><resources>
<primitive id="$1" class="ocf" provider="heartbeat" type="VirtualDomain">
  <instance_attributes id="$1-parameters">
    $(parameters_of_VirtualDomain "$1")
    $(nvpair "$1" force_stop true)
  </instance_attributes>
  <meta_attributes id="$1-meta">$(nvpair "$1" allow-migrate true)</meta_attributes>
  <operations>
    <op id="$1-start" name="start" interval="0" timeout="300s"/>
    <op id="$1-stop" name="stop" interval="0" timeout="300s"/>
    <op id="$1-monitor" name="monitor" interval="30s" timeout="120s"/>
    <op id="$1-migrate_to" name="migrate_to" interval="0" timeout="600s"/>
    <op id="$1-migrate_from" name="migrate_from" interval="0" timeout="300s"/>
  </operations>
</primitive>
</resources></configuration>
END
}

pacemaker_is_whole() {
  local online
  online=$(in_node n1 crm_mon -1 --output-as xml </dev/null 2>/dev/null |
    grep -c '<node name=.* online="true".* pending="false"') || true
  [[ $online == "$(node_names | wc -l)" ]]
}
