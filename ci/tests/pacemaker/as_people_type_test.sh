#!/bin/bash
# What people type with pcs and crmsh, which know Pacemaker only, into a cluster that has guests and
# constraints: both take what `xvm template` prints, and no guest that runs well is restarted.
# Exit codes: 0 good, 1 a check failed, 3 not possible here (with the reason).
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../../.."
BASE=$(mktemp -d /var/tmp/xvm-as-people-type.XXXXXX)
chmod 0755 "$BASE" # apt reads the packages there as a user of its own
# shellcheck source=ci/nodes/checks.sh
. ci/nodes/checks.sh
# shellcheck source=ci/tests/pacemaker/situations.sh
. ci/tests/pacemaker/situations.sh
PATIENCE_S=300 # a crowded machine is slow, not broken

lab() { ci/lab --lab as-people-type "$@"; }
node() { XVM_LAB=$(lab folder) ci/node "$@"; }
on_n1() { lab shell n1 "$@"; }
down_at_the_end lab down

# The hosts have pcs and crmsh from this machine. pacemaker-remote is unpacked on one of them.
for tool in pcs crm; do
  [[ -x /usr/sbin/$tool ]] || { echo "skipped: no $tool (ci/install installs it)" && exit 3; }
done
mkdir -p "$BASE/packages/partial"
(cd "$BASE/packages/partial" && apt-get -qq download pacemaker-remote) >"$BASE/fetching" 2>&1 || {
  echo "skipped: cannot download pacemaker-remote: $(tail -n 1 "$BASE/fetching")"
  exit 3
}
code=0
lab up --guests web,db || code=$?
case $code in
  0) ;;
  3) echo 'skipped: see the reason above' && exit 3 ;;
  *) exit 1 ;;
esac
ADMIN=$(node admin path)

settled() { on_n1 timeout "$PATIENCE_S" crm_resource --wait; }
place() { lab status | awk -v guest="$1" '$0 ~ " " guest " running" { print $1 }'; }
boot_of() { lab status | sed -nE "s/.* $1 running \(boot ([0-9a-f]{8}),.*/\1/p"; }
has_booted() { [[ -n $(boot_of "$1") ]] || { sleep 1 && return 1; }; }
runs() { within "$PATIENCE_S" has_booted "$1"; }
boots() { printf '%s %s\n' "$(boot_of web)" "$(boot_of db)"; }
# pcs 0.12 judges each new resource, and 0.11 when it is told to. It shows all that the agent says:
# of a good one no more than what is wrong with every lab.
of_every_lab='local file system|locks no disks|Validat(ing resource options|ion result from agent)'
is_silent() {
  "$@" >"$BASE/said" 2>&1 || { cat "$BASE/said" && return 1; }
  cat "$BASE/said"
  fails grep -vE "$of_every_lab" "$BASE/said"
}

tools_run() {
  on_n1 pcs --version
  on_n1 crm --version
}
constrain() {
  on_n1 pcs constraint location web prefers n2=50
  on_n1 pcs constraint colocation add web with db -- -1000
  settled
}
# template GUEST [OPTION...]: what the manual says, with the lab's transport
template() {
  local guest=$1
  shift
  (umask 077 && mkdir "$ADMIN/$guest")
  node domain "$guest" >"$ADMIN/$guest.xml"
  on_n1 /opt/SUNWscxvm/bin/xvm template "$guest" --domain "$ADMIN/$guest.xml" --admin "$ADMIN" \
    --affinities=--db "$@" | sed 's/qemu+tls/qemu+tcp/' | tee "$ADMIN/$guest.typed"
}
pcs_takes_the_template() {
  template erp
  is_silent on_n1 bash -e "$ADMIN/erp.typed"
  settled
  runs erp
}
crmsh_takes_the_template() {
  template hr --syntax crmsh
  is_silent on_n1 crm configure load update "$ADMIN/hr.typed"
  settled
  runs hr
}

traces() {
  ls -A "$ADMIN" "$ADMIN/.guests"
  on_n1 find /var/lib/ha-xvm -maxdepth 1
}
validates() {
  local before
  node domain ops >"$ADMIN/ops.xml"
  before=$(traces)
  on_n1 crm_resource --validate --class ocf --provider ha-xvm --agent guest --output-as xml \
    --option domain="$ADMIN/ops.xml" --option admin="$ADMIN" \
    --option peer_uri=qemu+tcp://%n/system | tee "$BASE/said"
  on_n1 crm_resource --validate --class ocf --provider ha-xvm --agent guest --output-as xml \
    --option domain="$ADMIN/ops.xml" --option peer_uri=qemu+tcp://%n/system | tee -a "$BASE/said"
  diff <(echo "$before") <(traces)
  on_n1 pcs resource create ops ocf:ha-xvm:guest domain="$ADMIN/ops.xml" admin="$ADMIN" \
    peer_uri=qemu+tcp://%n/system --agent-validation --disabled 2>&1 | tee -a "$BASE/said"
  fails grep -E 'warning:|reason:' <(grep -vE "$of_every_lab" "$BASE/said")
}
refuses() {
  fails on_n1 pcs resource create bad ocf:ha-xvm:guest domain=/no/such/file.xml admin="$ADMIN" \
    --agent-validation >"$BASE/said" 2>&1
  cat "$BASE/said"
  grep 'parameter domain: /no/such/file.xml: cannot be read' "$BASE/said"
}

# As tutorials for VirtualDomain have it: only the node that defines the guest has that file.
libvirts_own_file() {
  node domain shop >"$ADMIN/shop.xml"
  node virsh n1 define "$ADMIN/shop.xml"
  (umask 077 && mkdir "$ADMIN/shop")
  on_n1 pcs resource create shop ocf:ha-xvm:guest domain=/etc/libvirt/qemu/shop.xml \
    admin="$ADMIN" peer_uri=qemu+tcp://%n/system
  on_n1 pcs constraint location shop prefers n3=200
  settled
  runs shop
  fails grep 'shop start' <(on_n1 crm_mon -1)
  [[ $(place shop) == n3 ]]
}
is_elsewhere() { has_booted shop && [[ $(place shop) != n3 ]]; }
fails_over() {
  lab kill n3
  within "$PATIENCE_S" is_elsewhere
}

# The cluster's name of a host need not be the host's own.
other_host_name() {
  local home
  home=$(place db)
  lab shell "$home" hostname kvm1.example.org
  on_n1 pcs resource disable db
  settled
  lab shell "$home" crm_resource --resource db --force-start # pcs resource debug-start
  on_n1 /opt/SUNWscxvm/bin/xvm status db | tee "$BASE/said" || true
  grep "^db .*: runs on $home" "$BASE/said"
  fails grep -E 'kvm1|IT RUNS TWICE' "$BASE/said"
  lab shell "$home" crm_resource --resource db --force-stop
  on_n1 pcs resource enable db
  settled
  runs db
}

check 'pcs and crmsh run on a host' tools_run
((FAILURES == 0)) || exit 1
runs web
runs db
check 'two guests with constraints' constrain
before=$(boots)
check 'pcs takes the template and has nothing to say' pcs_takes_the_template
check 'crmsh takes the template and has nothing to say' crmsh_takes_the_template
check 'a good resource is valid, and nothing is left behind' validates
check 'a wrong one is refused, with the reason' refuses
check 'no guest was restarted' test "$before" = "$(boots)"
check 'guest nodes are asked for no hypervisor: 17 nodes' seventeen_nodes
check 'a host under pacemaker-remote runs guests' hypervisor_without_corosync
check 'the system inside a guest is a node: others start' guest_node
check 'a resource with an umlaut' name_with_an_umlaut
check 'a definition file that one node has' file_on_one_node
check 'a guest that VirtualDomain runs is not ours as well' guest_of_another_agent
check 'a UEFI guest on a bridge without an uplink moves alive' uefi_on_a_bridge
check 'what a node lacks for a guest is told before it moves there' image_on_some_nodes
check 'a guest that somebody clones runs once' cloned
check 'a guest with snapshots' snapshots
check "libvirt's own file, which one node has, names the guest" libvirts_own_file
check '... which is started elsewhere when its node dies' fails_over
check 'a start by hand on a host with another name' other_host_name

if ((FAILURES > 0)); then
  echo "$FAILURES checks failed" && exit 1
fi
echo "all checks passed in $SECONDS s"
