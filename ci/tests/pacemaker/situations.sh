# shellcheck shell=bash
# situations.sh: clusters as administrators have them, for as_people_type_test.sh: who
# can run guests, what is copied, what only one node has. ADMIN, PATIENCE_S, its functions: there.

# put_guest NAME [FILE]: our agent's resource, whose definition is FILE
put_guest() {
  (umask 077 && mkdir -p "$ADMIN/$1")
  on_n1 pcs resource create "$1" ocf:ha-xvm:guest domain="${2:-$ADMIN/$1.xml}" admin="$ADMIN" \
    peer_uri=qemu+tcp://%n/system meta allow-migrate=true "${@:3}"
}
other_than() { [[ $1 == n1 ]] && echo n2 || echo n1; }
started() { on_n1 crm_mon -1 | grep -E "[* ]$1[[:space:]].*Started ${2:-}"; }
says() { grep -F -- "$1" "$BASE/said" || { cat "$BASE/said" && return 1; }; }
clean() {
  local name
  for name; do on_n1 pcs resource delete "$name"; done
  settled
}

# Each is a system inside a guest: none is asked for its hypervisor, however many there are.
seventeen_nodes() {
  local i guests=''
  for ((i = 1; i <= 14; ++i)); do
    guests+="<primitive id='os$i' class='ocf' provider='pacemaker' type='Dummy'>
      <meta_attributes id='os$i-meta'><nvpair id='os$i-node' name='remote-node' value='os$i-node'/>
      <nvpair id='os$i-role' name='target-role' value='Stopped'/></meta_attributes></primitive>"
  done
  on_n1 cibadmin --create --scope resources --xml-text "<resources>$guests</resources>"
  settled
  on_n1 pcs resource disable web && settled
  fails started web
  on_n1 pcs resource enable web && settled
  runs web
  fails grep '<fence_event' <(on_n1 crm_mon -1 --output-as=xml)
  # shellcheck disable=SC2016 # expanded on the node
  on_n1 bash -c 'for i in {1..14}; do cibadmin --delete --xml-text "<primitive id=\"os$i\"/>"; done'
  settled
}

# far: a host without Corosync, under pacemaker-remote
far_is_up() {
  node up far
  lab shell far apt-get -qq install -y --no-install-recommends "$(lab package)"
  lab shell far sh -c "dpkg-deb -x $BASE/packages/partial/pacemaker-remote_*.deb /opt/remote &&
    systemd-run --unit=pacemaker_remote /opt/remote/usr/sbin/pacemaker-remoted"
}
hypervisor_without_corosync() {
  local boot
  node domain hr2 >"$ADMIN/hr2.xml"
  put_guest hr2 && settled
  runs hr2
  boot=$(boot_of hr2)
  far_is_up
  on_n1 pcs resource create far ocf:pacemaker:remote server=far op monitor interval=10 --force
  settled
  on_n1 /opt/SUNWscxvm/bin/xvm switch hr2 --to far
  runs hr2
  [[ $(boot_of hr2) == "$boot" && $(place hr2) == far ]]
  lab shell n2 /opt/SUNWscxvm/bin/xvm status hr2 | tee "$BASE/said" || true
  says 'hr2 (guest hr2): runs on far'
  clean hr2 far
}

# The system inside the guest app is a node, and has no hypervisor: another guest starts beside it.
guest_node() {
  node daemon far stop
  node domain app >"$ADMIN/app.xml"
  put_guest app '' remote-node=inside remote-addr=far --force && settled
  on_n1 crm_mon -1 | grep 'GuestOnline:.*inside'
  node domain late >"$ADMIN/late.xml"
  put_guest late && settled
  runs late
  clean late app
}

# Pacemaker takes any letters in a name; pcs does not.
name_with_an_umlaut() {
  node domain buero >"$ADMIN/buero.xml"
  put_guest buero && settled
  on_n1 cibadmin --query --scope resources |
    sed -n '/<primitive id="buero"/,/<\/primitive>/p' | sed 's/="buero/="büro/' >"$ADMIN/buero.cib"
  clean buero
  (umask 077 && mkdir "$ADMIN/büro")
  on_n1 cibadmin --create --scope resources --xml-file "$ADMIN/buero.cib"
  settled
  started büro
  on_n1 /opt/SUNWscxvm/bin/xvm status büro | tee "$BASE/said" || true
  says 'büro (guest buero): runs on'
  on_n1 cibadmin --delete --xml-text '<primitive id="büro"/>' && settled
}

# Any node may be the first that starts it, and none is left out for it later.
file_on_one_node() {
  node domain till >"$BASE/till.xml"
  lab shell n1 sh -c 'cat >/root/till.xml' <"$BASE/till.xml"
  put_guest till /root/till.xml --disabled
  on_n1 pcs constraint location till prefers n2=200
  on_n1 pcs resource enable till && settled
  started till n2
  fails grep 'till start' <(on_n1 crm_mon -1)
  lab shell n3 /opt/SUNWscxvm/bin/xvm status till | tee "$BASE/said" || true
  says 'till (guest till): runs on n2'
  clean till
}

# VirtualDomain asks nobody before it starts a guest: one that is ours as well would run twice.
guest_of_another_agent() {
  node domain mail >"$ADMIN/mail.xml"
  on_n1 pcs resource create mail-vd ocf:heartbeat:VirtualDomain config="$ADMIN/mail.xml" \
    hypervisor=qemu:///system migration_transport=tcp
  settled
  put_guest mail && settled
  on_n1 crm_mon -1 | tee "$BASE/said"
  says 'mail-vd runs the same guest by another agent'
  fails started mail
  started mail-vd
  on_n1 pcs resource disable mail-vd && on_n1 pcs resource cleanup mail && settled
  started mail
  clean mail mail-vd
}

# UEFI variables in the node's own folder, and a bridge without an uplink: libvirt moves both.
uefi_on_a_bridge() {
  local home state name
  for name in code variables; do truncate -s 256K "$ADMIN/$name.fd"; done
  for name in n1 n2 n3; do
    lab shell "$name" sh -c 'ip link add br-db type bridge && ip link set br-db up'
  done
  # Nothing has to boot, so any bytes will do as firmware.
  node domain win | sed "/<kernel>/d; /<initrd>/d; /<cmdline>/d; s#</os>#<loader readonly='yes' \
type='pflash'>$ADMIN/code.fd</loader><nvram template='$ADMIN/variables.fd'/></os>#
    s#</devices>#<interface type='bridge'><source bridge='br-db'/></interface></devices>#" \
    >"$ADMIN/win.xml"
  put_guest win && settled
  home=$(on_n1 crm_mon -1 | sed -n 's/.* win[[:space:]].*Started //p')
  on_n1 /opt/SUNWscxvm/bin/xvm switch win --to "$(other_than "$home")"
  state=$(lab shell "$(other_than "$home")" virsh domstate win --reason)
  echo "$state"
  [[ $state == 'running (unpaused)' || $state == 'running (migrated)' ]]
  on_n1 pcs resource update win stop_grace=1 # it hears no request
  clean win
}

# Known long before anybody moves it there: what a node lacks, and what becomes of a node's guests.
image_on_some_nodes() {
  local drive home name lacking
  drive="<disk type='file' device='cdrom'><source file='/srv/tools.iso'/>\
<target dev='hdc' bus='ide'/><readonly/></disk></devices>"
  node domain kiosk | sed "s#</devices>#$drive#" >"$ADMIN/kiosk.xml"
  for name in n1 n2; do lab shell "$name" truncate -s 1M /srv/tools.iso; done
  put_guest kiosk && settled
  home=$(on_n1 crm_mon -1 | sed -n 's/.* kiosk[[:space:]].*Started //p')
  lab shell n3 /opt/SUNWscxvm/bin/xvm reconcile kiosk # as its service does within a minute
  on_n1 /opt/SUNWscxvm/bin/xvm status kiosk | tee "$BASE/said" || true
  says 'it cannot run on n3: no /srv/tools.iso'
  on_n1 pcs constraint location kiosk avoids "$(other_than "$home")"
  on_n1 pcs resource cleanup kiosk && settled
  on_n1 /opt/SUNWscxvm/bin/xvm plan --leave "$home" | tee "$BASE/said" || true
  says 'fails to migrate to n3'
  says 'it cannot run there: no /srv/tools.iso'
  lacking=$(on_n1 /opt/SUNWscxvm/bin/xvm plan --leave n3 | grep -c kiosk) || true
  [[ $lacking == 0 ]]
  clean kiosk
}

# A copied habit: what serves on every node is cloned. A guest cannot be, and stays where it is.
cloned() {
  local boot
  boot=$(boot_of web)
  on_n1 pcs resource clone web && settled
  on_n1 crm_mon -1 | tee "$BASE/said"
  says "the guest is running on $(place web)"
  [[ $(boot_of web) == "$boot" && $(lab status | grep -c ' web running') == 1 ]]
  on_n1 pcs resource unclone web
  on_n1 pcs resource cleanup web && settled
  [[ $(boot_of web) == "$boot" ]]
}

# Its snapshots follow a guest, also one that boots anew, and nothing stays behind.
snapshots() {
  local home image
  image=$(lab folder)/storage/snap.img
  on_n1 truncate -s 1M "$image" && on_n1 chmod a+rw "$image"
  node domain snap | sed "s#<devices>#&<disk type='file' device='disk'>\
<driver name='qemu' type='raw' cache='none'/><source file='$image'/>\
<target dev='vda' bus='virtio'/></disk>#" >"$ADMIN/snap.xml"
  put_guest snap && settled
  runs snap
  home=$(place snap)
  lab shell "$home" virsh snapshot-create-as snap before --disk-only
  on_n1 /opt/SUNWscxvm/bin/xvm switch snap --to "$(other_than "$home")"
  lab shell "$(place snap)" virsh snapshot-info snap before
  fails lab shell "$home" virsh dominfo snap
  clean snap
}
