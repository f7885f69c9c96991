# shellcheck shell=bash
# ci/storage/events.sh: the events of storage_test.sh, and how a cell is judged. What a guest does
# is read from its consoles alone. ROW is the storage, GUESTS are OURS and perhaps THEIRS.

PATIENCE_S=${XVM_STORAGE_PATIENCE_S:-1200} # a migration and a stop may each run into a timeout
THEIR_PATIENCE_S=60                        # after ours has recovered
OUTAGE_S=150                               # longer than an NFS lease, and than iSCSI's patience

on() { ci/lab shell "$@" </dev/null; }
has_power() { [[ -e $XVM_LAB/nodes/$1/init ]] && on "$1" true 2>/dev/null; }
fail() { echo "$*" && return 1; }

# writes GUEST: "TIME BOOT NODE" of each acknowledged write, in their order.
writes() {
  local node
  for node in n1 n2; do
    sed -n "s/^\[\([0-9.]*\) \([0-9a-f]*\) .* wrote .*/\1 \2 $node/p" \
      "$XVM_LAB/nodes/$node/log/$1.console" 2>/dev/null || true
  done | sort -n
}
home_of() { writes "$1" | awk 'END { print $3 }'; }

# has_written GUEST TIME [NODE]: since then.
has_written() {
  writes "$1" | awk -v since="$2" -v node="${3:-}" \
    'END { exit !($1 > since && (node == "" || $3 == node)) }'
}

# course GUEST: "BOOTS PAUSE": how often it has booted since the event, and its longest pause.
course() {
  writes "$1" | awk -v since="$BEGAN" '
    $1 > since { boots += $2 != boot; if ($1 - last > pause) pause = $1 - last }
    { last = $1; boot = $2 }
    END { printf "%d %.2f\n", boots, pause }'
}

under_gds() { [[ $ROW == gds ]]; }
resets() { sed -n 's/.*reboot node=//p' "$XVM_LAB/cluster/rgm/rgm.log"; }

fenced() {
  ! under_gds || { resets | tail -n "+$((EARLIER_RESETS + 1))" && return; }
  awk -v since="$BEGAN" '$1 > since && $5 == "ok" && !seen[$3]++ { print $3 }' \
    "$XVM_LAB/cluster/fencing.log" 2>/dev/null || true
}

are_members() { [[ $(on n1 crm_mon -1 2>&1) == *'Online: [ n1 n2 ]'* ]]; }
mirrors_are_whole() { ! on n1 grep cs: /proc/drbd | grep -v 'Connected .*UpToDate/UpToDate'; }
settle() {
  ! under_gds || { ci/lab rgm fake-rgm-ctl wait-idle && return; }
  on "$1" timeout "$PATIENCE_S" crm_resource --wait
}

# The administrator's part, between two cells.
repair() {
  local node
  ci/lab heal n1 && ci/lab heal n2 || return
  ! under_gds || { settle n1 && return; }
  within "$PATIENCE_S" are_members || return
  [[ $ROW != drbd ]] || within "$PATIENCE_S" mirrors_are_whole || return
  on n1 crm_resource --quiet --cleanup && settle n1
}

move() { # GUEST NODE
  ! under_gds || { ci/lab rgm clrg switch -n "$2" "$1-rg" && return; }
  on "$2" crm_resource --quiet --resource "$1" --move --node "$2"
  within "$PATIENCE_S" has_written "$1" "$(date +%s)" "$2"
  settle "$2"
  on "$2" crm_resource --quiet --resource "$1" --clear
}

# VirtualDomain leaves a guest paused that an I/O error has paused, and the guest pauses again if it
# is resumed before its host has the storage back.
writes_when_resumed() {
  local node
  has_written "$@" && return
  for node in n1 n2; do on "$node" virsh -q resume "$THEIRS" >/dev/null 2>&1 || true; done
  return 1
}

# Sets HOME_NODE, where all guests write, and OTHER_NODE.
gather() {
  local guest
  within "$PATIENCE_S" has_written "$OURS" "$(date +%s)"
  [[ ${#GUESTS[@]} == 1 ]] || within "$PATIENCE_S" writes_when_resumed "$THEIRS" "$(date +%s)"
  HOME_NODE=$(home_of "$OURS") OTHER_NODE=n1
  [[ $HOME_NODE != n1 ]] || OTHER_NODE=n2
  for guest in "${GUESTS[@]}"; do
    [[ $(home_of "$guest") == "$HOME_NODE" ]] || move "$guest" "$HOME_NODE"
    within "$PATIENCE_S" has_written "$guest" "$(date +%s)" "$HOME_NODE"
  done
  on n1 sync
  on n2 sync
}

begin() {
  BEGAN=$(date +%s.%1N)
  ! under_gds || EARLIER_RESETS=$(resets | wc -l)
}
soon() { echo $(($(date +%s) + 2)); } # what was under way has arrived by then

# recovers [NODE]: our guest writes again; theirs is given its time too.
recovers() {
  local since code=0
  since=$(soon)
  within "$PATIENCE_S" has_written "$OURS" "$since" "$@" >/dev/null || code=1
  [[ ${#GUESTS[@]} == 1 ]] ||
    within "$THEIR_PATIENCE_S" has_written "$THEIRS" "$since" "$@" >/dev/null || true
  ((code == 0)) || fail "our guest does not write within $PATIENCE_S s${1:+ on $1}"
}

was_not_disturbed() {
  [[ $(course "$OURS") == '0 '* ]] || fail 'our guest was restarted'
  [[ -z $(fenced) ]] || fail "fenced: $(fenced)"
}

reported_the_hang() {
  on "$HOME_NODE" journalctl --identifier ha-xvm --since "@${BEGAN%.*}" \
    --grep 'rbd://.*does not answer' || fail 'the hang was not reported'
}

# --- the events ----------------------------------------------------------------------------------

event_migration() {
  local guest
  begin
  for guest in "${GUESTS[@]}"; do move "$guest" "$OTHER_NODE"; done
  recovers "$OTHER_NODE"
  was_not_disturbed
}

event_power_loss() {
  local advice=''
  [[ $ROW != nfs3 ]] ||
    advice=$(on "$HOME_NODE" crm_resource --resource "$OURS" --validate 2>&1 || true)
  begin
  ci/lab kill "$HOME_NODE"
  if [[ $ROW == nfs3 ]]; then
    # The server keeps a dead host's locks until that host tells it that it has rebooted.
    sleep "$OUTAGE_S"
    ci/lab boot "$HOME_NODE"
    echo "$HOME_NODE was switched on after $OUTAGE_S s" >>"$BASE/result"
    recovers
    grep -qE 'NFS ?(v|version )?3' <<<"$advice" || fail "validate is silent about NFS 3: $advice"
  else
    recovers "$OTHER_NODE"
  fi
}

event_cut_one() {
  begin
  ci/lab storage cut "$HOME_NODE"
  recovers
}

event_cut_all() {
  begin
  ci/lab storage cut all
  sleep "$OUTAGE_S"
  [[ $ROW != ceph ]] || reported_the_hang
  ci/lab storage restore all
  recovers
  # DRBD's storage is the hosts themselves: one of them is fenced, and the other goes on.
  [[ $ROW != drbd ]] || return 0
  settle n1
  recovers
  was_not_disturbed
}

# Only the agent's own read of Ceph is stuck, as on a host that is short of CPU.
event_stuck_check() {
  begin
  on "$HOME_NODE" sh -ec 'printf "#!/bin/sh\nexec sleep 600\n" >/root/stuck
    chmod +x /root/stuck && mount --bind /root/stuck /usr/bin/qemu-io'
  sleep "$OUTAGE_S"
  on "$HOME_NODE" umount --lazy /usr/bin/qemu-io
  reported_the_hang
  recovers
  was_not_disturbed
}

# Pacemaker bans the guest from each host that loses the storage, so the first ban must be lifted.
event_cut_in_turn() {
  event_cut_one
  ci/lab storage restore "$HOME_NODE"
  settle "$HOME_NODE"
  ci/lab storage cut "$OTHER_NODE"
  recovers "$HOME_NODE"
}

# --- a cell --------------------------------------------------------------------------------------

outcome_of() {
  local boots pause how='kept running'
  read -r boots pause < <(course "$1")
  ((boots == 0)) || how=restarted
  if has_written "$1" $(($(date +%s) - 20)); then
    echo "$how, on $(home_of "$1"), longest pause $pause s"
  else
    echo "does not write, $(($(date +%s) - ${BEGAN%.*})) s after the event"
  fi
}

report() {
  local guest node
  local -A agent=([$OURS]=ha-xvm [$THEIRS]=VirtualDomain)
  for guest in "${GUESTS[@]}"; do
    echo "${agent[$guest]}: $(outcome_of "$guest"); $(ci/lab witness "$guest" | tail -n 1)"
  done
  for node in $(fenced); do echo "$node was fenced"; done
}

last_words() {
  local node
  ! under_gds || tail -n 20 "$XVM_LAB/cluster/rgm/rgm.log"
  for node in n1 n2; do
    has_power "$node" || continue
    echo "--- $node"
    on "$node" timeout 60 crm_mon -1 --inactive --failcounts --exclude summary | grep . || true
    on "$node" journalctl --no-pager --since "@${BEGAN%.*}" --identifier ha-xvm --lines 20 || true
  done
}

cell_ended() {
  local code=$?
  report >>"$BASE/result" || true
  ((code == 0)) || last_words
  exit "$code"
}

# perform EVENT: in a subshell of its own.
perform() {
  repair
  gather
  begin
  trap cell_ended EXIT
  "event_${1//-/_}"
  ci/lab witness "$OURS"
}

# On the last of the hosts' local disks, which no guest of this test has.
real_drbd_keeps_contract() {
  local node
  ci/lab heal n1
  ci/lab heal n2
  sed "/fenc/d; s/$OURS/spare/; s/drbd[0-9]/drbd4/; s/ubd./ubde/; s/:77../:7792/" \
    "$XVM_LAB/cluster/guests/$OURS.res" >"$XVM_LAB/cluster/spare.res"
  for node in n1 n2; do
    on "$node" sh -ec "cp $XVM_LAB/cluster/spare.res /etc/drbd.d/
      drbdadm down spare && drbdadm -- --force create-md spare && drbdadm up spare" >/dev/null 2>&1
  done
  await_state n1 Connected Inconsistent/Inconsistent
  on n1 drbdadm new-current-uuid --clear-bitmap spare/0
  await_state n2 Connected UpToDate/UpToDate
  keeps_drbd_contract
}
