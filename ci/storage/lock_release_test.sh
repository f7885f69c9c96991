#!/bin/bash
# ci/storage/lock_release_test.sh nfs4|ceph: the release of a fenced host's locks, and each case in
# which they must stay. With XVM_TEST_LAB, on that lab, which has the guest web and stays up.
# Exit codes as ci/lab: 3 where no such hosts can be made.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../.."
POLL_S=1 ROW=${1:?nfs4 or ceph} BASE=$(mktemp -d)
# shellcheck source=ci/nodes/checks.sh
. ci/nodes/checks.sh
# shellcheck source=ci/storage/events.sh
. ci/storage/events.sh
# shellcheck source=ci/storage/lock_release.sh
. ci/storage/lock_release.sh
XVM_LAB=$(ci/lab --lab "${XVM_TEST_LAB:-lock-release-$$}" folder)
export XVM_LAB
if [[ -n ${XVM_TEST_LAB:-} ]]; then
  down_at_the_end true
else
  down_at_the_end ci/lab down
  XVM_LAB_TOKEN_MS=3000 ci/lab up --kernel own --storage "$ROW" || exit
fi

sessions_of() {
  on "$1" xvm lock-release --json | python3 -c 'import json, sys
print(*(id for one in json.load(sys.stdin)["sessions"] if one["node"] == sys.argv[1]
        for id in one["sessions"]))' "$1"
}
has_session() { [[ -n $(sessions_of "$1") ]]; }
has_released() { on "$OTHER" journalctl -u ha-xvm --since "@${BEGAN%.*}" --grep 'released the'; }
fenced_at() {
  awk -v since="$BEGAN" '$1 > since && $5 == "ok" { print $1; found = 1; exit }
    END { exit !found }' "$XVM_LAB/cluster/fencing.log" 2>/dev/null
}
# The storage itself is asked.
is_alive() {
  if [[ $ROW == nfs4 ]]; then
    on nas sh -c "grep -x 'clientid: $1' /proc/fs/nfsd/clients/*/info"
  else
    on "$OTHER" sh -c 'rbd status rbd/web --id libvirt -m 10.78.2.254:6789 -c /dev/null \
      --keyfile /etc/libvirt/secrets/6c1d7a52-*.base64' | grep -F "watcher=$1 "
  fi
}

# Sets DEAD, OTHER and SESSION.
prepare() {
  repair
  within 300 has_written web "$(date +%s)"
  DEAD=$(home_of web) OTHER=n1
  [[ $DEAD != n1 ]] || OTHER=n2
  within 90 has_session "$DEAD"
  # It exits with 3 until a node that has just booted has reported.
  within 90 on "$DEAD" xvm lock-release
  SESSION=$(sessions_of "$DEAD")
  is_alive "$SESSION"
  on "$DEAD" sync
  sleep 35 # until the survivor counts these sessions
}
lose_power() {
  BEGAN=$(date +%s.%N)
  ci/lab kill "$DEAD"
}
locks_stay() {
  sleep 8
  is_alive "$SESSION"
  fails has_released
}

is_set_up() {
  lock_release off
  lock_release on --dry-run
  [[ $ROW != nfs4 ]] || fails on nas grep ha-xvm .ssh/authorized_keys
  fails lock_release on >"$BASE/said"
  grep -e '--power-agent fence_xvm_lab' "$BASE/said"
  lock_release on --power-agent fence_xvm_lab
  lock_release on --json | grep '"changed": false'
}
with_key() {
  on n1 ssh -F none -i /var/lib/ha-xvm/.lock-release/key -oIdentitiesOnly=yes -oBatchMode=yes "$@"
}
key_does_nothing_else() {
  with_key nas list n1 | grep ^0x
  fails with_key nas id
  fails with_key nas 'list n1; id'
  fails with_key -W localhost:22 nas
  [[ -z $(with_key nas list n2) ]]
}
rehearsal_finds_a_break() {
  local tool=(n2 /usr/bin/ceph)
  [[ $ROW == ceph ]] || tool=(nas /usr/local/sbin/ha-xvm-nfs-locks)
  on n1 xvm check --timeout 60 >"$BASE/whole" || true
  on "${tool[0]}" chmod -x "${tool[1]}"
  on n1 xvm check --rehearse --timeout 60 >"$BASE/broken" || true
  on "${tool[0]}" chmod +x "${tool[1]}"
  cat "$BASE"/{whole,broken}
  fails grep 'release of locks' "$BASE/whole"
  grep 'warning: n2: the release of locks on .* does not work' "$BASE/broken"
  lock_release on
}
device_outside_the_cib_is_seen() {
  on n2 stonith_admin --register unlisted --agent fence_xvm_lab
  fails lock_release on >"$BASE/said"
  on n2 stonith_admin --deregister unlisted
  grep 'n1: its locks are not released: n2 has the fence device unlisted' "$BASE/said"
  lock_release on
}
locks_are_released() {
  prepare
  lose_power
  within 120 fenced_at
  within 20 has_released
  fails is_alive "$SESSION"
  within 120 has_written web "$(fenced_at)"
  ci/lab witness web
  within 60 has_parts_in_history
}
has_parts_in_history() {
  on "$OTHER" xvm history web --since "$(date -u -d "@$BEGAN" +%FT%TZ)" |
    grep -E 'failed over.*detection .* storage [0-9] s'
}
is_unclean() { on "$OTHER" crm_mon -1 | grep "$DEAD: UNCLEAN"; }
confirmation_releases_nothing() {
  prepare
  ci/lab fencing "$DEAD" fails
  lose_power
  within 120 is_unclean
  on "$OTHER" stonith_admin --confirm "$DEAD"
  ci/lab fencing "$DEAD" works
  locks_stay
}
# The lab's switch stands in for it, under that name.
fencing_of_disks_releases_nothing() {
  local node
  prepare
  for node in n1 n2; do on "$node" cp /usr/sbin/fence_{xvm_lab,scsi}; done
  on n1 cibadmin --create --scope resources \
    --xml-text '<primitive id="disks" class="stonith" type="fence_scsi"/>'
  settle n1
  lose_power
  within 120 fenced_at
  on "$OTHER" cibadmin --delete --scope resources --xml-text '<primitive id="disks"/>'
  locks_stay
}
hang_release() { # yes|no
  if [[ $ROW == nfs4 ]]; then
    local -A signals=([yes]=STOP [no]=CONT)
    on nas systemctl kill --kill-who=main --signal="${signals[$1]}" ssh
  elif [[ $1 == yes ]]; then
    on "$OTHER" sh -ec 'printf "#!/bin/sh\nexec sleep 999\n" >hangs && chmod +x hangs
      mount --bind hangs /usr/bin/ceph'
  else
    on "$OTHER" umount --lazy /usr/bin/ceph
  fi
}
late_release_spares_the_next_boot() {
  local lease_s=30 code=0
  [[ $ROW == ceph ]] || lease_s=90
  prepare
  hang_release yes
  lose_power
  within $((lease_s + 25)) has_written web "$((${BEGAN%.*} + 2))" && fails has_released &&
    ci/lab heal "$DEAD" && within 120 are_members || code=$?
  hang_release no
  ((code == 0))
  move web "$DEAD"
  within 60 has_released
  within 90 has_session "$DEAD"
  [[ $(sessions_of "$DEAD") != "$SESSION" ]]
  is_alive "$(sessions_of "$DEAD")"
  within 20 has_written web "$(date +%s)" "$DEAD"
  ci/lab witness web
}
is_removed() {
  repair
  lock_release off
  [[ $ROW == nfs4 ]] || return 0
  fails on nas grep ha-xvm .ssh/authorized_keys
  fails on nas test -e /usr/local/sbin/ha-xvm-nfs-locks
}
check 'one command sets the release up' is_set_up
[[ $ROW == ceph ]] || check "a node's key can do nothing else" key_does_nothing_else
check 'a rehearsal finds that it is broken' rehearsal_finds_a_break
check 'it also finds a fence device outside the CIB' device_outside_the_cib_is_seen
check 'after a loss of power, the guest waits for no lock' locks_are_released
check 'a manual confirmation releases nothing' confirmation_releases_nothing
check 'nor does a fencing that may only take the disks' fencing_of_disks_releases_nothing
check 'a release that hangs delays nothing, and spares the next boot' \
  late_release_spares_the_next_boot
check 'one command removes it' is_removed
exit $((FAILURES > 0))
