#!/bin/bash
# planned_work_test.sh pacemaker|gds: planned work costs no guest. A move is called off while it
# runs; and a guest is to leave its node while ADMIN is gone. It runs on each time, the same boot.
# Exit codes: 0 good, 1 a check failed, 3 not possible here (with the reason).
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../.."
ENGINE=${1:?which cluster manager? pacemaker or gds}
BASE=$(mktemp -d /var/tmp/xvm-planned-work.XXXXXX)
# shellcheck source=ci/nodes/checks.sh
. ci/nodes/checks.sh
BIN=${XVM_PROGRAMS:-$PWD/build/release/bin}
PATIENCE_S=120

lab() { ci/lab --lab "planned-work-$ENGINE" "$@"; }
node() { XVM_LAB=$(lab folder) ci/node "$@"; }
down_at_the_end lab down

code=0
lab up --engine "$ENGINE" --records folder || code=$?
case $code in
  0) ;;
  3) echo 'skipped: see the reason above' && exit 3 ;;
  *) exit 1 ;;
esac
CLUSTER=$(lab folder)/cluster

place() { lab status | awk '/ web running/ { print $1 }'; }
boot() { lab status | sed -nE 's/.* web running \(boot ([0-9a-f]{8}),.*/\1/p'; }
is_the_same_at() { [[ "$(place) $(boot)" == "$1 $BOOT" ]] || { sleep 1 && return 1; }; }
copies() { node virsh "$HOME_NODE" domjobinfo web 2>/dev/null | grep -q Outgoing; }
# xvm NODE ARGS...: as the lab has its files there.
xvm() {
  local at=$1
  shift
  if [[ $ENGINE == pacemaker ]]; then
    lab shell "$at" /opt/SUNWscxvm/bin/xvm "$@"
  else
    lab shell "$at" "$BIN/xvm" "$@" -G web-rg --config "$CLUSTER/guests/web.config" \
      --state-folder "$CLUSTER/state/$at" --cluster-commands "$BIN/fake-cluster-commands"
  fi
}

within "$PATIENCE_S" test -n "$(boot)"
HOME_NODE=$(place) BOOT=$(boot)
read -r TARGET THIRD < <(printf '%s\n' n1 n2 n3 | grep -vx "$HOME_NODE" | paste -sd ' ')

# The copy takes about half a minute.
slow_copies_pacemaker() {
  lab shell n1 crm_resource --resource web --set-parameter migrate_bandwidth --parameter-value 4
  lab shell n1 timeout "$PATIENCE_S" crm_resource --wait
}
slow_copies_gds() { echo MIGRATE_BANDWIDTH=4 >>"$CLUSTER/guests/web.config"; }

resource() { if [[ $ENGINE == gds ]]; then echo web-rs; else echo web; fi; }
is_called_off() {
  "slow_copies_$ENGINE"
  xvm "$HOME_NODE" switch "$(resource)" --to "$TARGET" >"$BASE/switch" 2>&1 &
  within "$PATIENCE_S" copies
  xvm "$THIRD" switch "$(resource)" --cancel
  fails wait $!
  cat "$BASE/switch"
  grep -q 'the migration was cancelled' "$BASE/switch"
  within "$PATIENCE_S" is_the_same_at "$HOME_NODE"
  fails copies
  xvm "$THIRD" switch "$(resource)" --cancel --json | grep '"changed": *false'
}

is_left_alone() { lab shell n1 crm_mon -1 | grep -q 'web.*unmanaged'; }
stays_pacemaker() {
  lab shell n1 crm_standby --node "$HOME_NODE" --update on
  within "$PATIENCE_S" is_left_alone
  sleep 5
  is_the_same_at "$HOME_NODE"
}
# As the manual says: migration.md, Holds.
leaves_pacemaker() {
  xvm n1 drain "$HOME_NODE"
  fails is_the_same_at "$HOME_NODE"
  is_the_same_at "$(place)"
}
stays_gds() {
  fails lab shell n1 clrg switch -n "$TARGET" web-rg
  is_the_same_at "$HOME_NODE"
}
leaves_gds() {
  lab shell n1 clrs clear -f STOP_FAILED web-rs
  lab shell n1 clrg switch -n "$HOME_NODE" web-rg
  is_the_same_at "$HOME_NODE"
  lab shell n1 clrg switch -n "$TARGET" web-rg
  within "$PATIENCE_S" is_the_same_at "$TARGET"
}

check 'a move is called off from a third node' is_called_off
node admin gone
check 'without ADMIN the guest stays' "stays_$ENGINE"
node admin back
check 'with ADMIN it leaves alive' "leaves_$ENGINE"
if ((FAILURES > 0)); then
  echo "$FAILURES checks failed" && exit 1
fi
echo "all checks passed in $SECONDS s"
