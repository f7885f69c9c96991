#!/bin/bash
# ci/tests/hosts/manual_test.sh: what nodes.md and package.md of the manual tell an administrator to
# type, typed on two hosts with systemd, whose guest runs meanwhile. A command of these pages
# that is neither typed here nor listed with a reason is a failure. Exit codes: 0 good, 1 a check
# failed, 3 not possible here (with the reason).
set -euo pipefail

CI=$(readlink -f "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../..")
BASE=$(mktemp -d /var/tmp/xvm-manual-test.XXXXXX)
export XDG_RUNTIME_DIR=$BASE/runtime
unset XVM_LAB XVM_LAB_RUN
mkdir "$XDG_RUNTIME_DIR"
# shellcheck source=ci/nodes/checks.sh
. "$CI/nodes/checks.sh"
# shellcheck source=ci/tests/manual.sh
. "$CI/tests/manual.sh"
cd /

node() { "$CI/node" "$@"; }
on() { node exec "$@"; }

down_at_the_end node down

# Typed elsewhere, or not for this machine: the command, then the reason.
NOT_TYPED="git clone URL ha-xvm=it names what the reader knows; this is such a clone
cd ha-xvm=as above
ci/install --build=.ci/run types it on a bare machine
cmake --preset release=the package that is installed here was built by it
cmake --build --preset release --target deb=as above
rpm -U sunwscxvm-*.x86_64.rpm=rpm knows no packages on Debian: ci/tests/package/rpm.sh does it
rpm -e sunwscxvm=as above
crm_resource --resource web --validate=ci/cluster/manual_test.sh does it
xvm records web --in cluster=it needs Pacemaker: ci/tests/pacemaker/no_shared_folder_test.sh does it
xvm records web --in /global/xvm=as above
xvm forget RESOURCE=as above
virsh secret-list=as above
xvm status=as above
xvm check=ci/tests/quick_start/quick_start_test.sh does it
xvm protect=as above
firewall-cmd --permanent --add-port=16514/tcp --add-port=49152-49215/tcp=as above
firewall-cmd --reload=as above
dpkg=a name only, like the next
certtool=a name only
virsh edit=a name only
virsh=a name only
apt=a name only
man=a name only
xvm=a name only
ppkssh=a name only
control_xvm=a name only
dpkg -i=of an older package: ci/tests/package/upgrade.sh does it"

# type_below PAGE#HEADING NODE [N [SED_SCRIPT]]: the Nth block of commands there, on that host.
type_below() {
  local block
  block=$(manual "$1" "${3:-1}")
  [[ -n $block ]] || { echo "the manual has no such commands" && return 1; }
  printf '%s\n' "$block" | sed 's/^ *//' >>"$BASE/typed"
  on "$2" bash -c "cd /root; set -euxo pipefail; $(sed -e "${4:-}" <<<"$block")" </dev/null
}

# type_line NODE COMMAND: one that stands in a sentence.
type_line() {
  grep -qxF -- "$2" "$BASE/told" || { echo "the manual does not say: $2" && return 1; }
  printf '%s\n' "$2" >>"$BASE/typed"
  on "$1" bash -c "cd /root; set -euxo pipefail; $2" </dev/null
}

nothing_is_left_out() {
  local line left=0
  while read -r line; do
    grep -qxF -- "$line" "$BASE/typed" || grep -qF -- "${line%%  *}=" <<<"$NOT_TYPED" ||
      { echo "nobody types: $line" && left=1; }
  done <"$BASE/told"
  return "$left"
}

agent() { on "$1" /opt/SUNWscxvm/bin/control_xvm -R web-rs -G web-rg "${@:2}"; }
boot_of() { grep -ao '^\[web [0-9a-f]*' "$(node console node1 web)" | tail -n 1; }
ticks() { grep -ac ' tick ' "$(node console node1 web)"; }
runs_on() { # it is the boot that it was, and the clock in it goes on
  local before
  before=$(ticks)
  within 60 more_ticks_than "$before"
  [[ $(boot_of) == "$BOOT" ]]
}
more_ticks_than() { (($(ticks) > $1)); }

DAEMON=libvirtd
[[ ${XVM_LAB_DAEMONS:-} != modular ]] || DAEMON=virtqemud

told_by nodes.md >"$BASE/told"
told_by package.md >>"$BASE/told"
# It complains of nothing but what the manual says.
pki_is_good() {
  node fetch node1 gnutls-bin
  on node1 apt-get -qq -y --no-install-recommends install gnutls-bin >/dev/null 2>&1
  on node1 virt-pki-validate 2>&1 | tee "$BASE/pki"
  [[ $(grep -vE '^(\+|Found) ' "$BASE/pki" | grep -v clientkey.pem) == *'need to be read by'* ]]
  (($(grep -vcE '^(\+|Found) ' "$BASE/pki") == 2))
}

lock_disks() {
  on "$1" sh -c "echo 'lock_manager = \"lockd\"' >>/etc/libvirt/qemu.conf"
  on "$1" systemctl restart "$DAEMON"
  within 60 on "$1" virsh -q list
}
locks_nothing() { agent node1 validate 2>&1 | grep 'locks no disks'; }

code=0
node up node1 node2 || code=$?
case $code in
  0) ;;
  3) echo 'skipped: see the reason above' && exit 3 ;;
  *) exit 1 ;;
esac
LAB=$(readlink -f "$XDG_RUNTIME_DIR/xvm-lab-default")
export XVM_LAB=$LAB
fail() { echo "$*" >&2 && exit 1; }
# shellcheck source=ci/nodes/package.sh
. "$CI/nodes/package.sh"
package_pack
for host in node1 node2; do
  on "$host" sh -c "cp '$PACKAGE' /root && mkdir /global &&
    mount --bind '$(node admin path)' /global" # the file system that all nodes mount
done

check 'dpkg installs the package' type_below 'package.md#Installing' node1
check '... and so does apt' type_line node2 'apt install ./SUNWscxvm_*_amd64.deb'

check 'ADMIN' type_line node1 'mkdir /global/xvm; chmod 0700 /global/xvm'
check '... and the folder of the resource' type_line node1 'mkdir -m 0700 /global/xvm/web-rs'

check 'bundles of certificates are made' type_below 'certificates.md#Without ssh' node1
on node1 cp /root/bundles/node1.bundle /root
on node1 cat /root/bundles/node2.bundle | on node2 tee /root/node2.bundle >/dev/null

node domain web | on node1 tee /global/xvm/web.xml >/dev/null
for host in node1 node2; do
  on "$host" tee /opt/SUNWscxvm/util/xvm_config.web-rs >/dev/null <<'X'
DOMAIN=/global/xvm/web.xml
FAILOVER="migrate -live"
ADMIN=/global/xvm
URI=qemu:///system
PEER_URI=qemu+tls://%n/system
NODELIST=node1,node2
X
done
check '... before the port is open nobody answers' \
  fails on node1 virsh -c qemu+tls://node2/system list
check '... a bundle opens it' type_below 'certificates.md#Without ssh' node2 2 s/node1/node2/
check '... on both hosts' type_below 'certificates.md#Without ssh' node1 2
check 'a guest starts' agent node1 start
within 60 more_ticks_than 3
BOOT=$(boot_of)
for host in node1 node2; do
  check "$host reaches node2" type_line "$host" 'virsh -c qemu+tls://node2/system list'
  check "... and node1" on "$host" virsh -c qemu+tls://node1/system list
done
check 'virt-pki-validate' pki_is_good

if [[ $DAEMON == libvirtd ]]; then # the lab's modular hosts have it
  check 'validate misses a lock of disks' locks_nothing
  for host in node1 node2; do check "... which $host gets" lock_disks "$host"; done
  check '... the guest survives it' runs_on
fi
check '... and validate is content' fails locks_nothing

check 'a boot sweeps' agent node2 boot

on node1 virsh autostart web
check 'validate refuses autostart' fails agent node1 validate
check '... which is taken away' type_line node1 'virsh autostart --disable web'
check '... and all is good' agent node1 validate

check 'upgraded' type_below 'package.md#Upgrading' node1
check '... the guest runs on' runs_on
check 'removed' type_below 'package.md#Removing' node1
check '... the guest runs on' runs_on
check 'purged' type_below 'package.md#Removing for good' node1
check '... the guest runs on' runs_on

check 'no command of these pages is left out' nothing_is_left_out
echo "not typed here, and why:"
sed -E 's/^(.*)=/  \1: /' <<<"$NOT_TYPED"
if ((FAILURES > 0)); then
  echo "$FAILURES checks failed" && exit 1
fi
echo "all checks passed in $SECONDS s"
