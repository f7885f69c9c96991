#!/bin/bash
# rehearsal: xvm check --rehearse finds what only trying shows, touches no guest, and leaves nothing
# behind when it is killed. Exit codes as ci/lab: 3 where no cluster can be made.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
LAB=${XVM_TEST_LAB:-rehearsal}
lab() { ci/lab --lab "$LAB" "$@"; }
on() { lab shell "$@"; }
BASE=$(mktemp -d)
POLL_S=1
# shellcheck source=ci/nodes/checks.sh
. ci/nodes/checks.sh

down_at_the_end lab down
lab up --nodes 2 --guests web "$@" || exit
on n1 xvm migrate web n1

boot() { lab status | sed -nE 's/.* web running \(boot ([0-9a-f]{8}),.*/\1/p'; }
has_booted() { [[ -n $(boot) ]]; }
image_of_web() { on n1 virsh domblklist web | awk '$1 == "vda" { print $2 }'; }
# says CODE PATTERN OPTION...: xvm check on n1.
says() {
  local code=0
  on n1 xvm check "${@:3}" >"$BASE/said" 2>&1 || code=$?
  cat "$BASE/said"
  [[ $code == "$1" ]] && grep -qE -- "$2" "$BASE/said"
}
is_clean() {
  for n in n1 n2; do
    fails grep -E 'stand-in|/ha-xvm/' <(on "$n" sh -c 'virsh list --all; virsh secret-list
      ls /var/log/libvirt/qemu /var/lib/libvirt/qemu/nvram 2>&1') || return
  done
}
# shellcheck disable=SC2016 # for the hook
printf '#!/bin/sh\n[ ! -e "/run/on-$2" ] || . "/run/on-$2"\n' |
  on n2 install -D /dev/stdin /etc/libvirt/hooks/qemu
on n2 systemctl restart libvirtd
within 120 has_booted
FIRST=$(boot)

is_green() {
  says 0 'Not tried for web'
  says 0 'Rehearsed [0-9]+ s ago' --rehearse
  says 0 'Rehearsed [0-9]+ s ago'
  within 30 is_clean
}
finds_hooks() {
  echo 'echo no VLAN >&2; exit 1' | on n2 tee /run/on-prepare
  says 3 'error: web on n2: its stand-in did not start there: .*no VLAN' --rehearse
  says 3 'DOES NOT RECOVER'
  on n2 mv /run/on-prepare /run/on-migrate
  says 3 'web +runs +ok +restarts on n2 +no' --rehearse
  on n2 xvm drain n1 --dry-run | grep 'rehearsal .* ago: a migration to n2 failed'
  on n2 rm /run/on-migrate
  on n2 install -D /dev/null /etc/libvirt/hooks/guests/web
  says 3 'unknown: web on n2: the libvirt hooks that name it differ' --rehearse
  on n1 install -D /dev/null /etc/libvirt/hooks/guests/web
  says 3 'unknown: web on n2: a libvirt hook there looks for its name' --rehearse
  on n1 xvm migrate web n2
  on n1 xvm migrate web n1
  says 0 Rehearsed
  for n in n1 n2; do on "$n" rm -r /etc/libvirt/hooks/guests; done
}
finds_a_wrong_outlet() {
  on n1 crm_resource --resource fencing --set-parameter pcmk_host_map --parameter-value n1:7
  says 3 'n1 cannot be fenced: fencing on n2: it reports that n1 is off' --rehearse
  on n1 crm_resource --resource fencing -p pcmk_host_map -v 'n1:n2;n2:n1'
  says 3 'n1 cannot be fenced: .*would switch n2' --rehearse
  on n1 crm_resource --resource fencing --delete-parameter pcmk_host_map
  on n1 crm_resource --resource fencing --set-parameter delay --parameter-value 90
  says 3 'n1 cannot be fenced: .*uses up the fencing timeout' --rehearse
  on n1 crm_resource --resource fencing --delete-parameter delay
  on n1 crm_resource --resource fencing --ban --node n2
  says 3 'fix: xvm rule remove cli-ban-fencing-on-n2'
  on n1 xvm rule remove cli-ban-fencing-on-n2
  within 60 says 0 Rehearsed --rehearse
}
finds_what_fencing_would_not_use() {
  local level='<fencing-topology><fencing-level id="l" target="n1" index="1" devices="ipmi"/>'
  on n1 cibadmin --create --scope configuration --xml-text "$level</fencing-topology>"
  says 3 'n1 cannot be fenced: fencing level 1 on n2: ipmi' --rehearse
  on n1 cibadmin --delete --xpath //fencing-topology
  on n1 crm_resource --resource fencing --set-parameter pcmk_off_action --parameter-value poweroff
  says 3 'n1 cannot be fenced: .*poweroff is no action' --rehearse
  on n1 crm_resource --resource fencing --delete-parameter pcmk_off_action
  within 60 says 0 Rehearsed --rehearse
}
finds_an_agent_that_does_not_run() {
  on n2 chmod -x /usr/lib/ocf/resource.d/ha-xvm/guest
  says 3 'web on n2: the resource agent does not run'
  on n2 chmod +x /usr/lib/ocf/resource.d/ha-xvm/guest
  on n2 chmod -x /usr/sbin/crm_simulate
  says 3 'web on n2: a tool of Pacemaker does not run .*crm_simulate' --rehearse
  on n2 chmod +x /usr/sbin/crm_simulate
  says 0 Rehearsed --rehearse
}
finds_what_would_destroy_the_disk() {
  local image
  image=$(image_of_web)
  on n1 sh -c "mv $image $image.old && cp $image.old $image"
  says 3 'data-loss: web: .* was replaced'
  on n1 mv "$image.old" "$image"
  on n1 virsh dumpxml --inactive web >"$BASE/web.xml"
  sed "s/type='qcow2'/type='raw'/" "$BASE/web.xml" | on n1 virsh define /dev/stdin
  says 3 'data-loss: web: .* another format'
  on n1 virsh define /dev/stdin <"$BASE/web.xml"
  within 30 says 0 Rehearsed
}
finds_a_stale_copy() {
  local image storage
  image=$(image_of_web) && storage=$(dirname "$image")
  on n2 sh -c "cp -a $storage /root/copy && mount --bind /root/copy $storage"
  says 3 'data-loss: web on n2: .* is a separate copy there' --rehearse
  on n2 umount "$storage"
  on n2 mount --bind "/root/copy/${image##*/}" "$image"
  says 3 'web on n2: .* is not as on n1 .a mount point'
  on n2 umount "$image"
  says 0 Rehearsed --rehearse
  fails grep marker <(on n1 ls -a "$storage")
}
finds_what_a_stand_in_does_not_use() {
  on n1 mkdir -p /srv/log
  on n2 sh -c 'mkdir -p /srv/log && mount --bind -o ro /srv/log /srv/log
    mount --bind -o ro /var/lib/ha-xvm /var/lib/ha-xvm'
  on n2 systemd-run --unit listener python3 -m http.server --bind 127.0.0.1 4555
  on n1 virsh dumpxml --inactive web >"$BASE/web.xml"
  sed "s|</devices>|<serial type='tcp'><source mode='bind' host='127.0.0.1' service='4555'/>\\
    <log file='/srv/log/web'/></serial>&|" "$BASE/web.xml" | on n1 virsh define /dev/stdin
  within 30 says 3 'web on n2: TCP port 4555 is in use'
  grep 'web on n2: directory /srv/log is read-only' "$BASE/said"
  grep 'web on n2: .*directory /var/lib/ha-xvm is read-only' "$BASE/said"
  on n2 sh -c 'systemctl stop listener; umount /srv/log /var/lib/ha-xvm'
  on n1 virsh define /dev/stdin <"$BASE/web.xml"
  within 30 says 0 Rehearsed
}
finds_what_has_never_been_opened() {
  local storage disk
  storage=$(dirname "$(image_of_web)")
  disk="<disk type='file'><driver type='qcow2' cache='none'/><source file='$storage/new'/>"
  on n1 truncate -s 1M "$storage/new"
  on n1 virsh attach-device web /dev/stdin --config <<<"$disk<target dev='vdy'/></disk>"
  within 30 says 3 'new is not a qcow2 image'
  on n1 qemu-img create -q -f qcow2 -u -F raw -b /srv/base "$storage/new" 1M
  says 3 'web on n2: no /srv/base'
  fails grep 'tar -C' "$BASE/said"
  on n1 truncate -s 1M /srv/base
  on n2 truncate -s 1K /srv/base
  says 3 'web on n2: /srv/base is not as on n1 .1024 bytes'
  on n1 virsh detach-disk web vdy --config
  within 30 says 0 Rehearsed
}
finds_missing_certificates() {
  local code=0
  on n1 crm_resource --resource web --set-parameter migrate_tls --parameter-value true
  says 3 'web on n2: no live migration: n2 has no /etc/pki/qemu/' || code=1
  on n2 sh -c 'mkdir -p /etc/pki/qemu && cd /etc/pki/qemu &&
    touch ca-cert.pem server-cert.pem client-cert.pem'
  says 3 '^web .* no$' && fails grep 'n2 has no' "$BASE/said" || code=1
  on n2 rm -r /etc/pki/qemu
  on n1 crm_resource --resource web --delete-parameter migrate_tls
  return "$code"
}
finds_limits() {
  on n2 systemctl set-property --runtime machine.slice MemoryMax=60M
  says 3 'web on n2: machine.slice has [0-9]+ MiB left'
  on n2 systemctl set-property --runtime machine.slice MemoryMax=infinity
  on n1 crm_resource --resource web --set-parameter migrate_bandwidth --parameter-value 1
  on n1 cibadmin --modify --xml-text '<op id="web-migrate_to" timeout="120s"/>'
  says 3 'no live migration: its memory takes 96 s'
  on n1 crm_resource --resource web --delete-parameter migrate_bandwidth
}
finds_a_slow_link() {
  on n1 sh -ec 'tc qdisc add dev eth0 root handle 1: htb
    tc class add dev eth0 parent 1: classid 1:2 htb rate 128kbit
    tc filter add dev eth0 parent 1: protocol ip u32 match ip dport 49152 0xffc0 flowid 1:2'
  says 3 'web on n2: its stand-in did not migrate there from n1: its .*memory' --rehearse ||
    local missed=yes
  on n1 tc qdisc delete dev eth0 root
  [[ -z ${missed:-} ]]
  says 0 Rehearsed --rehearse
}
finds_what_another_node_holds() {
  local disk="<disk type='network'><source protocol='nbd'><host name='n1'/></source>"
  on n2 systemd-run --unit locker python3 -c 'import fcntl, sys, time
image = open(sys.argv[1]); fcntl.lockf(image, fcntl.LOCK_SH); time.sleep(600)' "$(image_of_web)"
  within 20 says 3 'error: web on n2: .* has a lock on'
  on n2 systemctl stop locker
  on n1 virsh attach-device web /dev/stdin --config <<<"$disk<target dev='vdy'/></disk>"
  within 30 says 3 'the server n1, which is node n1 itself'
  on n1 virsh detach-disk web vdy --config
  within 30 says 0 Rehearsed
}
uplink() { # NODE PEER SEGMENT
  on "$1" sh -ec "ip link delete up0 2>/dev/null || ip link add br0 up type bridge
    ip link add up0 up master br0 type vxlan id $3 dstport 4789 \
      remote \$(getent ahostsv4 $2 | cut -d' ' -f1 | head -n 1)"
}
tries_its_network() {
  uplink n1 n2 100
  uplink n2 n1 100
  on n1 virsh attach-interface web bridge br0 --model virtio --config
  within 30 says 0 Rehearsed --rehearse
  uplink n2 n1 101
  says 3 'web on n2: it may lose its network on bridge br0' --rehearse
  fails grep ha-xvm <(on n2 ip link)
  on n1 virsh detach-interface web bridge --config
  within 30 says 0 Rehearsed --rehearse
}
knows_what_moves_with_it() {
  for n in n1 n2; do on "$n" ip link add name lan7 up type bridge; done
  on n1 cibadmin --modify --allow-create --scope configuration --xml-text '<configuration>
    <resources><primitive id="address" class="ocf" provider="heartbeat" type="IPaddr2">
      <instance_attributes id="address-p"><nvpair id="address-ip" name="ip" value="192.0.2.7"/>
      <nvpair id="address-mask" name="cidr_netmask" value="24"/>
      <nvpair id="address-nic" name="nic" value="lan7"/></instance_attributes></primitive>
    </resources><constraints><rsc_location id="address-home" rsc="address" node="n1" score="10"/>
    </constraints></configuration>'
  on n1 timeout 120 crm_resource --wait
  on n1 cibadmin --modify --allow-create --scope constraints --xml-text '<constraints>
    <rsc_colocation id="web-with" rsc="web" with-rsc="address" score="INFINITY"/>
    <rsc_order id="web-after" first="address" then="web"/></constraints>'
  within 60 says 0 'web +runs +ok +restarts on n2 +no' --rehearse
  grep 'would reboot web; nothing was changed' <(on n1 xvm migrate web n2 2>&1)
  on n2 ip link delete lan7
  says 3 'error: web on n2: it needs address, which is not valid there' --rehearse
  on n1 cibadmin --delete-all --force --xpath "//constraints/*[@*='address']"
  on n1 crm_resource --delete --resource address --resource-type primitive
  within 60 says 0 Rehearsed --rehearse
}
validates_a_unit() {
  for n in n1 n2; do
    printf '[Service]\nExecStart=/usr/local/bin/proxy infinity\n' |
      on "$n" tee /etc/systemd/system/proxy.service
    on "$n" sh -c 'cp /bin/sleep /usr/local/bin/proxy && systemctl daemon-reload'
  done
  on n1 cibadmin --create --scope resources --xml-text \
    '<primitive id="proxy" class="systemd" type="proxy"/>'
  on n1 timeout 120 crm_resource --wait
  on n1 cibadmin --create --scope constraints --xml-text \
    '<rsc_order id="proxy-first" first="proxy" then="web"/>'
  within 60 says 0 'note: web: it needs proxy' --rehearse
  on n2 rm /usr/local/bin/proxy
  says 3 'error: web on n2: it needs proxy, .*/usr/local/bin/proxy' --rehearse
  on n1 cibadmin --delete --xml-text '<rsc_order id="proxy-first"/>'
  on n1 crm_resource --delete --resource proxy --resource-type primitive
}
judges_the_running_guest() {
  on n1 sh -c 'mkdir -p /srv && truncate -s 1M /srv/local.img'
  on n1 virsh attach-disk web /srv/local.img vdx --cache none
  says 3 'it would lose its disk vdx in a failover'
  grep -E 'web +runs +ok +restarts on n2 +no' "$BASE/said"
  on n1 virsh attach-disk web /srv/local.img vdx --cache none --config
  says 3 'DOES NOT RECOVER'
  on n1 virsh detach-disk web vdx --config
}
leaves_nothing_when_killed() {
  echo 'sleep 5' | on n2 tee /run/on-started
  on n1 timeout -s KILL 30 xvm check --rehearse &
  within 30 on n2 sh -c 'virsh list | grep stand-in'
  on n2 systemctl kill --signal=KILL ha-xvm.service
  wait $! || :
  on n2 rm /run/on-started
  within 240 is_clean
}
reports_an_accepted_reboot() {
  local code=0
  on n1 xvm restart web # without the disk that was hot-plugged
  on n1 cibadmin --modify --allow-create --scope configuration --xml-text '<configuration>
    <resources><primitive id="first" class="ocf" provider="pacemaker" type="Dummy"/></resources>
    <constraints><rsc_colocation id="with" rsc="web" with-rsc="first" score="INFINITY"/>
    <rsc_location id="first-home" rsc="first" node="n1" score="10"/>
    <rsc_order id="after" first="first" then="web"/></constraints></configuration>'
  on n1 timeout 120 crm_resource --wait
  on n1 xvm migrate web n2 --allow-reboot 2>"$BASE/said" || code=$?
  cat "$BASE/said"
  grep 'web is on n2, but it was rebooted instead of migrated' "$BASE/said"
  ((code == 3))
}
was_not_touched() { [[ $(boot) == "$FIRST" ]] && lab witness web; }

check 'a sound cluster passes, and plain check remembers that' is_green
check 'a hook that refuses starts is found, and one that refuses migrations' finds_hooks
check '... and a fence device that would switch another outlet' finds_a_wrong_outlet
check '... and a fencing level or action that does not exist' finds_what_fencing_would_not_use
check '... and an agent that does not run' finds_an_agent_that_does_not_run
check '... and an image that was replaced, or has another format' finds_what_would_destroy_the_disk
check '... and a stale copy of the storage' finds_a_stale_copy
check 'ports and directories are tried on the node itself' finds_what_a_stand_in_does_not_use
check '... and disks that the guest has not opened yet' finds_what_has_never_been_opened
check '... and limits of memory and bandwidth' finds_limits
check '... and encryption without certificates, on either side' finds_missing_certificates
check '... and a link that is too slow for a migration' finds_a_slow_link
check '... and a lock or a server on another node' finds_what_another_node_holds
check '... and a bridge that leads to another network' tries_its_network
check 'a resource that it needs is validated, and rules out live migration' knows_what_moves_with_it
check '... also a systemd unit, with its program' validates_a_unit
check 'a rehearsal that is killed leaves nothing behind' leaves_nothing_when_killed
check 'plain check judges what was hot-plugged' judges_the_running_guest
check 'the guest has noticed nothing' was_not_touched
check 'a reboot that xvm migrate was allowed is reported as one' reports_an_accepted_reboot
exit $((FAILURES > 0))
