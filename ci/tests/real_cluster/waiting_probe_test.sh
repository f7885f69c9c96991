#!/bin/bash
# waiting_probe_test.sh BIN: inside a lab (ci/node run A -- ...): the probe of control_xvm that
# listens (WAIT_FOR_EVENTS), called as GDS calls it; and a start of ocf:ha-xvm:guest that is over
# when the plugin says so (wait_for_plugin).
# shellcheck disable=SC2317 # called by check
set -euo pipefail
bin=$1
cd "$(dirname "$0")/../../.."
BASE=$(mktemp -d)
trap 'rm -rf "$BASE"' EXIT
# shellcheck source=ci/nodes/checks.sh
. ci/nodes/checks.sh

on_node() { ci/node exec A "$@"; }
mkdir -m 700 "$BASE/admin" "$BASE/admin/web" "$BASE/state"
ci/node domain web >"$BASE/web.xml"
cat >"$BASE/config" <<X
DOMAIN=$BASE/web.xml
FAILOVER=normal
ADMIN=$BASE/admin
URI=qemu:///system
NODELIST=A
WAIT_FOR_EVENTS=yes
X
method() {
  on_node "$bin/control_xvm" -R web -G web --node A --config "$BASE/config" --quiet \
    --state-folder "$BASE/state" --cluster-commands "$BASE/none" --probe-timeout 20 "$1"
}
# took FROM_S TO_S: since began.
took() {
  local ms=$(($(now_ms) - began))
  ((ms >= $1 * 1000 && ms <= $2 * 1000)) || { echo "it took $ms ms" && return 1; }
}
answers_at_once() {
  local began
  began=$(now_ms)
  method probe
  took 0 8
}
listens() {
  local began
  began=$(now_ms)
  method probe
  took 12 20
}
answers_to_the_end_of_the_guest() {
  local began code=0
  (sleep 5 && on_node virsh destroy web) >/dev/null &
  began=$(now_ms)
  method probe || code=$?
  took 5 11
  [[ $code == 100 ]]
}
check 'the guest is started' method start
check 'the first probe after a start answers at once' answers_at_once
check 'the next one listens until shortly before its timeout' listens
check 'it answers when the guest ends' answers_to_the_end_of_the_guest
check 'the guest is stopped' method stop

# It is ready 6 s after somebody asked first.
cat >"$BASE/ready" <<X
#!/bin/sh
[ -e $BASE/asked ] || date +%s >$BASE/asked
[ \$((\$(date +%s) - \$(cat $BASE/asked))) -ge 6 ]
X
chmod +x "$BASE/ready"
start_that_waits() {
  on_node env OCF_RESOURCE_INSTANCE=web OCF_RESKEY_CRM_meta_timeout="$1" \
    OCF_RESKEY_CRM_meta_on_node=A OCF_RESKEY_domain="$BASE/web.xml" OCF_RESKEY_nodelist=A \
    OCF_RESKEY_admin="$BASE/admin" OCF_RESKEY_uri=qemu:///system \
    OCF_RESKEY_state_folder="$BASE/state" OCF_RESKEY_plugin_probe="$2" \
    OCF_RESKEY_wait_for_plugin=true "$bin/guest" start
}
is_ready() {
  start_that_waits 120000 "$BASE/ready"
  "$BASE/ready"
}
is_never_ready() {
  local began
  began=$(now_ms)
  fails start_that_waits 20000 /bin/false
  took 10 20
}
check 'a start is over when the plugin says 0' is_ready
check 'the guest is stopped' method stop
check 'a start whose plugin never says 0 fails in time' is_never_ready
check 'the guest is stopped' method stop
exit $((FAILURES > 0))
