#!/bin/bash
# What libvirt, QEMU, a file system or a peer refuses reaches the administrator in their own words:
# in the exit reason, and in `xvm explain`, whose advice is then followed and lets the guest start.
# Called on two real nodes: ci/node run A B -- ci/tests/pacemaker/true_reasons_test.sh [CASE...]
set -euo pipefail
BASE=$(mktemp -d "$XVM_LAB/reasons.XXXXXX")
cd "$(dirname "$0")/../../.."
. ci/nodes/checks.sh
chmod 0755 "$BASE"
bin=${XVM_PROGRAMS:-$PWD/build/release/bin}
admin=$(ci/node admin path)
disk=$BASE/web.img
xml=$BASE/web.xml
BRIEFLY=CRM_meta_timeout=25000 # a start waits for storage as long as it may

# definition [WHAT]: the guest's, with that put into its devices
definition() {
  ci/node domain web --uuid 11111111-2222-4333-8444-5555555555aa |
    sed "s#<devices>#<devices>${1:-}#" >"$xml"
}
disk_of() { # ATTRIBUTES SOURCE
  echo "<disk type='$1' device='disk'><driver name='qemu' type='raw'/><source $2/>" \
    "<target dev='vda' bus='virtio'/></disk>"
}

agent() { # ACTION [NAME=VALUE...]
  local action=$1 variables=() pair
  shift
  for pair in domain="$xml" admin="$admin" uri=qemu:///system peer_uri=qemu+tcp://%n/system \
    nodelist=A,B state_folder="$XVM_LAB/nodes/A/xvm" force_stop=true CRM_meta_timeout=60000 \
    CRM_meta_on_node=A "$@"; do
    variables+=("OCF_RESKEY_$pair")
  done
  ci/node exec A env OCF_ROOT=/usr/lib/ocf OCF_RESOURCE_INSTANCE=web "${variables[@]}" \
    "$bin/guest" "$action" 2>&1
}
explain() {
  ci/node exec A "$bin/xvm" explain web --method start --cluster-commands /none \
    --state-folder "$XVM_LAB/nodes/A/xvm"
}

lacks() { echo "that lacks: $*" && return 1; }

# refused WORDS ADVICE [NAME=VALUE...]: a start that fails, and says why and what to do
refused() {
  local words=$1 advice=$2 said code=0
  shift 2
  said=$(agent start "$@") || code=$?
  echo "$said"
  ((code != 0)) || { echo 'it starts' && return 1; }
  local reason=${said##*ocf-exit-reason:}
  grep -qE "$words" <<<"$reason" || lacks "$words"
  ((${#reason} <= 128)) || lacks 'room in Pacemaker'
  said=$(explain)
  echo "$said"
  grep -qE "because: .*(${words#^B .\*})" <<<"$said" || lacks "$words"
  [[ -z $advice ]] || grep -qE "to do: .*($advice)" <<<"$said" || lacks "$advice"
}
# As if the guest had never been there: its export counts, not the file, once it is in service.
fresh() {
  agent stop >/dev/null
  ci/node virsh A undefine web >/dev/null 2>&1 || true
  rm -rf "$admin"/web/* "$admin"/.{guests,definitions} "$XVM_LAB"/nodes/?/xvm
  for node in A B; do
    # shellcheck disable=SC2016 # for the node's shell
    ci/node exec "$node" sh -c 'for one in $(virsh -q secret-list | cut -d" " -f2); do
      virsh -q secret-undefine "$one"; done'
  done
}
starts() {
  agent start
  agent stop
}

# Each case breaks something, is told why, and does what it is told.
case_missing_disk() {
  definition "$(disk_of file "file='$disk'")"
  rm -f "$disk"
  refused 'web.img is missing' 'mount it' "$BRIEFLY"
  truncate -s 1M "$disk" && chmod a+rw "$disk"
  starts
}
case_disk_in_use() {
  truncate -s 1M "$disk" && chmod a+rw "$disk"
  definition "$(disk_of file "file='$disk'")"
  ci/node domain other | sed "s#<devices>#&$(disk_of file "file='$disk'")#" >"$BASE/other.xml"
  ci/node virsh A create "$BASE/other.xml"
  refused 'web.img is locked' 'stop what uses the image' "$BRIEFLY"
  ci/node virsh A destroy other
  starts
}
case_no_such_pool() {
  definition "$(disk_of volume "pool='silver' volume='web'")"
  refused 'no active storage pool silver' 'virsh pool-start' "$BRIEFLY"
  mkdir -p "$BASE/silver"
  ci/node virsh A pool-define-as silver dir --target "$BASE/silver"
  ci/node virsh A pool-start silver
  ci/node virsh A vol-create-as silver web 1M
  starts
  ci/node virsh A pool-destroy silver
}
case_no_such_machine() {
  definition
  cp "$xml" "$BASE/good.xml"
  sed -i "s#machine='[^']*'#machine='pc-i440fx-99.9'#" "$xml"
  refused "machine type 'pc-i440fx-99.9'" ''
  cp "$BASE/good.xml" "$xml"
  starts
}
case_broken_xml() {
  definition
  sed -i 's#</name>#</name><title>salt \& pepper</title>#' "$xml"
  refused 'line 2: .*no name' ''
  sed -i 's#&#\&amp;#' "$xml"
  starts
}
case_silent_daemon() {
  definition
  ci/node daemon A kill
  refused 'libvirt-sock.*(refused|No such file)' 'that the daemon is running'
  ci/node daemon A start
  starts
}
case_silent_peer() {
  definition
  ci/node daemon B kill
  refused '^B .*Connection refused' 'that the daemon is running'
  ci/node daemon B start
  starts
}
case_unknown_peer() {
  definition
  refused '^B .*resolve address' 'the host name' 'peer_uri=qemu+tcp://%n.nowhere/system'
  starts
}
case_admin_gone() {
  definition
  ci/node admin gone
  refused 'No such file' 'mount ADMIN'
  ci/node admin back
  starts
}
case_admin_read_only() {
  definition
  ci/node admin read-only
  refused 'Read-only file system' 'read-only'
  ci/node admin back
  starts
}

mkdir -m 0700 "$admin/web"
mapfile -t cases < <(declare -F | sed -n 's/^declare -f case_//p')
for name in "${@:-${cases[@]}}"; do
  check "${name//_/ }" "case_$name"
  fresh
done
if ((FAILURES > 0)); then
  echo "$FAILURES checks failed" && exit 1
fi
echo "all checks passed in $SECONDS s"
