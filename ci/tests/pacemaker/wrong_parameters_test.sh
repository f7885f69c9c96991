#!/bin/bash
# Gives each parameter of ocf:ha-xvm:guest wrong values, in a cluster with fencing whose guest runs.
# Whatever a start says to them: no stop and no probe fails, so no node is fenced, and with the
# right values the guest runs again. wrong_parameters_test.sh [PARAMETER...]: these alone.
# Exit codes as ci/lab: 3 where no cluster can be made.
set -euo pipefail
cd "$(dirname "$0")/../../.."
lab() { ci/lab --lab wrong-parameters "$@"; }
pacemaker() { lab shell n1 "$@"; }
settled() {
  pacemaker timeout 90 crm_resource --wait && return
  echo 'the cluster does not become idle:' && lab status
  pacemaker crm_mon --one-shot --inactive
  pacemaker journalctl --no-pager --lines 30 --grep web
  return 1
}

mapfile -t wrong <<'X'
domain=
domain=nobody
domain=Home Assistant
domain=/no/such/file.xml
domain=/etc
domain=7
admin=
admin=shared
admin=/no/such/folder
admin=/etc/passwd
uri=nonsense
uri=xen:///system
uri=qemu:///sytem
uri=qemu+ssh://nobody.invalid/system
peer_uri=qemu:///system
peer_uri=qemu+tcp://%n.invalid/system
nodelist=n9
nodelist=n2,n2
nodelist=n1,n2,n3,n4,n5,n6,n7,n8,n9,n10,n11,n12,n13,n14,n15,n16,n17
nodelist=N1 N2 N3
state_folder=var
state_folder=/etc/passwd
state_folder=/no/such/folder
failover=fast
plugin_probe=/no/such/program
plugin_probe='
plugin_timeout=-1
probe_grace=soon
unknown_grace=99999999999999999999
stop_grace=1 fortnight
force_stop=perhaps
on_poweroff=never
strict_peers=2
utilization=?
migrate_slots=0
migrate_tls=ture
migrate_uri=%
no_such_parameter=1
X

trap 'lab down' EXIT
lab up || exit
pacemaker crm_resource --resource web --set-parameter force_stop --parameter-value true
declare -A right=()
for name in domain admin uri peer_uri state_folder force_stop; do
  right[$name]=$(pacemaker crm_resource --resource web --get-parameter "$name" 2>/dev/null || true)
done
settled

# give PARAMETER VALUE; an empty one is taken away
give() {
  if [[ -n $2 ]]; then
    pacemaker crm_resource --resource web --set-parameter "$1" --parameter-value "$2" >/dev/null
  else
    pacemaker crm_resource --resource web --delete-parameter "$1" >/dev/null
  fi
}

failures=0
check() {
  local now members
  now=$(pacemaker crm_mon --one-shot --output-as=xml)
  members=$(grep -c '<node .*online="true".*type="member"' <<<"$now" || true)
  if ((members < 3)) || grep -q '<fence_event' <<<"$now"; then
    echo "FENCED after $1"
    exit 1
  fi
}
for pair in "${wrong[@]}"; do
  name=${pair%%=*}
  (($# == 0)) || [[ " $* " == *" $name "* ]] || continue
  give "$name" "${pair#*=}"
  settled
  check "$pair"
  if [[ $name == @(migrate_tls|no_such_parameter) ]] &&
    [[ $(pacemaker xvm status web || true) != *"! parameter $name: "* ]]; then
    echo "xvm status is SILENT about $pair"
    failures=$((failures + 1))
  fi
  give "$name" "${right[$name]:-}"
  # A cleanup that meets the start which this change causes stalls Pacemaker's transition.
  settled
  pacemaker crm_resource --resource web --cleanup >/dev/null 2>&1
  settled
  check "$pair, put right"
  if grep -q ' web running' <<<"$(lab status)"; then
    echo "ok: $pair"
  else
    echo "DOWN although put right: $pair"
    failures=$((failures + 1))
  fi
done
exit $((failures > 0))
