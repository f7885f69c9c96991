# shellcheck shell=bash
# fakes/drbd/contract.sh: one story, told to the stand-in (contract_test.sh) and to the real DRBD
# (ci/storage/storage_test.sh drbd:contract). Both must answer as in contract.txt.
# The caller has 'on NODE CMD...', and the resource 'spare' on n1 and n2: connected, up to date,
# Secondary on both, with allow-two-primaries and without fencing.

ask() { # NODE SCRIPT
  local code=0 answer
  answer=$(on "$1" bash -c "exec 2>&1; $2") || code=$?
  echo "$1# $2"
  # Without the number of the device, and without drbdadm's report on the program that it ran.
  sed -E '/^Command|^$/d; s/^[0-9]+: /N: /; s/minor:[0-9]+/minor:N/' <<<"$answer"
  echo "exit $code"
}

ask_state() {
  ask "$1" 'drbdadm status spare; drbdsetup events2 --now spare'
  ask "$1" 'drbdadm role spare; drbdadm dstate spare; drbdadm cstate spare'
}

await_state() { # NODE CSTATE DSTATE
  on "$1" timeout 120 bash -c "until [ \"\$(drbdadm cstate spare) \$(drbdadm dstate spare)\" = \
    '$2 $3' ]; do sleep 1; done"
}

drbd_story() {
  local device=/dev/drbd/by-res/spare/0
  local reads="dd if=$device of=/dev/null count=1 2>/dev/null"
  ask_state n1
  ask n1 "$reads"
  ask n1 'drbdadm primary spare'
  ask n1 "$reads"
  ask n1 "exec 3<$device; drbdadm secondary spare"
  ask_state n2
  ask n2 'drbdadm primary spare'
  ask n1 'drbdsetup status spare'
  ask n2 'drbdadm secondary spare'
  ask n2 'drbdadm disconnect spare'
  await_state n1 WFConnection UpToDate/DUnknown
  ask_state n1
  ask_state n2
  ask n2 'drbdadm outdate spare'
  ask n2 'drbdadm primary spare'
  ask_state n2
  ask n2 'drbdadm connect spare'
  await_state n2 Connected UpToDate/UpToDate
  ask_state n2
  ask n1 'drbdadm role other'
}

keeps_drbd_contract() { diff -u fakes/drbd/contract.txt <(drbd_story); }
