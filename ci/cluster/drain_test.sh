#!/bin/bash
# drain_test.sh pacemaker|gds [here|debian13]: a guest leaves its node during backups and block
# jobs, with snapshots, and with a full disk. It keeps its memory each time, and loses no write.
# Exit codes: 0 good, 1 a check failed, 3 not possible here (with the reason).
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../.."
ENGINE=${1:?which cluster manager? pacemaker or gds} SYSTEM=${2:-here}
BASE=$(mktemp -d /var/tmp/xvm-drain.XXXXXX)
# shellcheck source=ci/nodes/checks.sh
. ci/nodes/checks.sh
BIN=${XVM_PROGRAMS:-$PWD/build/release/bin}
PATIENCE_S=120 POLL_S=1 RESOURCE=web
[[ $ENGINE != gds ]] || RESOURCE=web-rs

lab() { ci/lab --lab "drain-$ENGINE-$SYSTEM" "$@"; }
down_at_the_end lab down
lab up --nodes 2 --engine "$ENGINE" --system "$SYSTEM" || exit
XVM_LAB=$(lab folder)
export XVM_LAB
STORAGE=$XVM_LAB/storage CLUSTER=$XVM_LAB/cluster

on() { ci/node exec "$@" </dev/null; }
virsh_here() { on "$HERE" virsh -q "$@"; }
xvm() {
  if [[ $ENGINE == pacemaker ]]; then
    lab shell "$THERE" /opt/SUNWscxvm/bin/xvm "$@"
  else
    lab shell "$THERE" "$BIN/xvm" "$@" -G web-rg --config "$CLUSTER/guests/web.config" \
      --state-folder "$CLUSTER/state/$THERE" --cluster-commands "$BIN/fake-cluster-commands"
  fi
}
# says TEXT CMD...: whatever its exit code.
says() {
  local said
  said=$("${@:2}" 2>&1) || true
  [[ $said == *"$1"* ]] || { echo "no '$1' in: $(tail -n 12 <<<"$said")" && return 1; }
}
# An evacuation under Open HA Cluster migrates nothing, so its plan has nothing to promise.
plan_says() { [[ $ENGINE == gds ]] || says "$1" xvm plan --leave "$HERE"; }

find_guest() {
  HERE=n1 THERE=n2
  [[ -n $(virsh_here list --name) ]] || HERE=n2 THERE=n1
}
ticks() { grep -ac ' tick ' "$(ci/node console "$HERE" web)" || true; }
has_ticked() { (($(ticks) > $1 + 1)); }
cold_starts() {
  awk '/starting up/ { n++ } /^-incoming/ { n-- } END { print n }' \
    "$XVM_LAB"/nodes/*/log/qemu/web.log
}
runs_on() {
  within "$PATIENCE_S" has_ticked "$(ticks)"
  [[ $(cold_starts) == "$COLD_STARTS" ]] || { echo 'it was booted anew' && return 1; }
}
allow_seconds() {
  if [[ $ENGINE == gds ]]; then
    lab shell n1 clrs set -p "Stop_timeout=$1" web-rs
  else
    on n1 cibadmin --modify --xml-text "<op id='web-migrate_to' timeout='$1s'/>"
  fi
}
# begin_switch SECONDS [OPTION...]
begin_switch() {
  allow_seconds "$1"
  xvm switch "$RESOURCE" --to "$THERE" "${@:2}" >"$BASE/switch" 2>&1 &
  SWITCH=$!
}
arrives() {
  wait "$SWITCH" || { cat "$BASE/switch" && return 1; }
  [[ -z $(virsh_here list --all --name) ]]
  find_guest
}
migrates() {
  begin_switch "${1:-300}" "${@:2}"
  arrives
  runs_on
}
waits_for() { within "$PATIENCE_S" says "waits for $1" cat "$BASE/switch"; }
cancels_and_migrates() {
  plan_says "! it waits for $1"
  # Under Open HA Cluster the stop's timeout ends the wait.
  if [[ $ENGINE == gds ]]; then migrates 90; else migrates 90 --abort-backup; fi
  says "cancelled $1" on "$THERE" journalctl --identifier ha-xvm
}

# backup MODE ELEMENTS CHECKPOINT
backup() {
  echo "<domainbackup mode='$1'>$2</domainbackup>" >"$STORAGE/backup.xml"
  echo "<domaincheckpoint><name>$3</name></domaincheckpoint>" >"$STORAGE/checkpoint.xml"
  virsh_here backup-begin web "$STORAGE/backup.xml" "$STORAGE/checkpoint.xml"
}
pull_backup() { backup pull "<server transport='unix' socket='/run/$1.nbd'/>" "$1"; }
# push_backup NAME [SINCE]
push_backup() {
  backup push "${2:+<incremental>$2</incremental>}<disks><disk name='vda' type='file'>
    <target file='$STORAGE/$1'/><driver type='qcow2'/></disk></disks>" "$1"
  within "$PATIENCE_S" says Completed virsh_here domjobinfo web --completed --keep-completed
}
overlay() {
  virsh_here snapshot-create-as web "$1" --disk-only --diskspec "vda,file=$STORAGE/$1" "${@:2}"
}
uses() { says "$STORAGE/$1" virsh_here domblklist web; }

incremental_backup() {
  push_backup full
  migrates
  virsh_here suspend web
  push_backup increment full
  virsh_here blockcopy web vda "$STORAGE/reference" --transient-job --wait --finish
  virsh_here resume web
  fails on "$HERE" qemu-img compare "$STORAGE/full" "$STORAGE/reference"
  on "$HERE" qemu-img rebase -u -F qcow2 -b "$STORAGE/full" "$STORAGE/increment"
  on "$HERE" qemu-img compare "$STORAGE/increment" "$STORAGE/reference"
}
cancelled_switch() {
  pull_backup pulled
  begin_switch 600
  waits_for 'a backup'
  xvm switch "$RESOURCE" --cancel
  fails wait "$SWITCH"
  says 'the migration was cancelled' cat "$BASE/switch"
  virsh_here backup-dumpxml web
  runs_on
}
endless_backup() {
  cancels_and_migrates 'a backup'
  push_backup later increment
}
commit_in_time() {
  overlay monday --no-metadata
  virsh_here blockcommit web vda --active
  begin_switch 600
  waits_for 'a block commit of vda'
  within "$PATIENCE_S" virsh_here blockjob web vda --pivot
  arrives
  runs_on
  uses web.qcow2
}
endless_commit() {
  overlay tuesday --no-metadata
  virsh_here blockcommit web vda --active
  cancels_and_migrates 'a block commit of vda'
  uses tuesday
  virsh_here blockcommit web vda --active --pivot --wait
}
endless_copy() {
  virsh_here blockcopy web vda "$STORAGE/copy" --transient-job
  cancels_and_migrates 'a block copy of vda'
  uses web.qcow2
}
metadata() {
  virsh_here 'snapshot-list web --parent; snapshot-current web --name; checkpoint-list web --parent'
}
has_its_metadata() { metadata | diff "$BASE/metadata" -; }
snapshots() {
  overlay first
  overlay second
  metadata >"$BASE/metadata"
  plan_says 'while it runs'
  migrates
  has_its_metadata
}
aborted_copy() {
  virsh_here migrate-setspeed web 1
  begin_switch 600
  within "$PATIENCE_S" says Outgoing virsh_here domjobinfo web
  xvm switch "$RESOURCE" --cancel
  fails wait "$SWITCH"
  virsh_here migrate-setspeed web 10000
  within "$PATIENCE_S" has_its_metadata # the next monitor restores it
  runs_on
}
# The first write to a new overlay needs room.
full_disk() {
  virsh_here suspend web
  overlay sunday --no-metadata
  mount -o "remount,size=$(($(df --output=used "$STORAGE" | tail -n 1) + 64))k" "$STORAGE"
  fails dd if=/dev/zero of="$STORAGE/filler" bs=4k
  virsh_here resume web
  within "$PATIENCE_S" says 'I/O error' virsh_here domstate --reason web
  plan_says 'while it is paused: its disk gave an I/O error'
  begin_switch 300
  arrives
  says paused virsh_here domstate web
  mount -o remount,size=50% "$STORAGE"
  virsh_here resume web
  runs_on
  virsh_here blockcommit web vda --active --pivot --wait
}
# Only a boot reads the records back.
has_booted() { (($(cold_starts) > COLD_STARTS)); }
local_disk() {
  on "$HERE" truncate --size 1M /var/tmp/local
  virsh_here attach-disk web /var/tmp/local vdb --live
  plan_says '! it cannot run there'
  plan_says "it keeps running on $HERE instead"
  [[ $ENGINE == gds ]] || says 'it stays where it runs' xvm migrate web "$THERE"
  on "$THERE" truncate --size 1M /var/tmp/local
  plan_says "keeps running on $HERE: it cannot migrate: disk vdb is not on shared storage"
  if [[ $ENGINE == gds ]]; then begin_switch 300; else begin_switch 300 --allow-reboot; fi
  wait "$SWITCH" || true
  within "$PATIENCE_S" has_booted
  find_guest
  within "$PATIENCE_S" has_ticked "$(ticks)"
  has_its_metadata
  lab witness web
}

step() {
  find_guest
  COLD_STARTS=$(cold_starts)
  check "$@"
}
step 'the guest writes' runs_on
step 'a guest whose disk is full migrates paused, and resumes' full_disk
step 'an incremental backup after a migration restores the disk' incremental_backup
step 'a switch that waits for a backup is cancelled, and the backup goes on' cancelled_switch
step 'a backup that does not end is cancelled, and the next is incremental' endless_backup
step 'a commit that ends in time is waited for' commit_in_time
step 'a commit that does not is cancelled, and can be repeated' endless_commit
step 'a block copy is cancelled without a pivot' endless_copy
step 'snapshots and checkpoints migrate with the guest' snapshots
step 'they stay after a cancelled migration' aborted_copy
step 'with a local disk it boots anew, and finds every write' local_disk
exit $((FAILURES > 0))
