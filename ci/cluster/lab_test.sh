#!/bin/bash
# ci/cluster/lab_test.sh ENGINE: does ci/lab form a cluster that survives the loss of a node, and
# does it leave nothing behind? Works in a folder and a registry of its own, so other labs are not
# disturbed. Exit codes: 0 good, 1 a check failed, 3 not possible here (with the reason).
set -euo pipefail

ENGINE=$1
ROOM=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")
BASE=$(mktemp -d /var/tmp/xvm-lab-test.XXXXXX)
export XDG_RUNTIME_DIR=$BASE/runtime
unset XVM_LAB XVM_LAB_RUN
mkdir "$XDG_RUNTIME_DIR"
# A crowded machine is slow, not broken.
PATIENCE_S=300
# shellcheck source=/dev/null
. "$ROOM/../nodes/checks.sh"
cd /

lab() { "$ROOM/../lab" "$@"; }

down_at_the_end lab down

# Where the guest runs, as the board shows it.
place() { lab status | awk '/ web running/ { printf "%s", $1 }'; }
# "BOOT_ID" of the guest, once it has printed it where it runs.
boot_of_guest() { lab status | sed -nE 's/.* web running \(boot ([0-9a-f]{8}),.*/\1/p'; }
says_its_boot() { [[ -n $(boot_of_guest) ]]; }
# The same boot goes on elsewhere.
moves_with_its_memory() {
  local before target=n1
  within "$PATIENCE_S" says_its_boot
  before=$(boot_of_guest)
  [[ $(place) != n1 ]] || target=n2
  lab shell "$target" clrg switch -n "$target" web-rg
  within "$PATIENCE_S" runs_on "$target"
  within "$PATIENCE_S" says_its_boot
  echo "$before -> $(boot_of_guest)"
  [[ $(boot_of_guest) == "$before" ]]
}
runs_on() { [[ $(place) == "$1" ]]; }
runs_elsewhere() { [[ $(place) == n? && $(place) != "$1" ]]; }
shows() { lab status | grep -qE "$1"; }
nothing_is_left() {
  local left
  left=$(ls -A "$XDG_RUNTIME_DIR")
  left+=$(grep -F "$BASE" /proc/self/mountinfo || true)
  left+=$(grep -lzF "$XDG_RUNTIME_DIR" /proc/[0-9]*/cmdline 2>/dev/null || true)
  echo "$left"
  [[ -z $left ]]
}

console_size() { stat -c %s "$(lab folder)/nodes/$1/log/web.console"; }
prints_more_than() { (($(console_size "$1") > $2)); }
# Shorter than the others' patience, so nothing but ci/lab is asked meanwhile.
stands_still_and_goes_on() {
  local boot size later
  boot=$(boot_of_guest)
  lab freeze "$1"
  size=$(console_size "$1")
  sleep 1.2
  later=$(console_size "$1")
  lab thaw "$1"
  [[ $later == "$size" ]] || { echo 'it printed while it was frozen' && return 1; }
  within 20 prints_more_than "$1" "$size"
  [[ $(boot_of_guest) == "$boot" ]]
}
fencing_was_tried() { grep -q "off $1 .*failed by order" "$(lab folder)/cluster/fencing.log"; }
runs_nowhere_else() {
  local now
  now=$(place) # asked once: an isolated node ends its guest at this very moment
  [[ -z $now || $now == "$1" ]]
}

# interrupted SIGNAL SECONDS: 'up' in a lab of its own, ended by a signal.
interrupted() {
  local pid code=0
  env --default-signal=INT "$ROOM/../lab" --lab broken up --engine "$ENGINE" &
  pid=$!
  sleep "$2"
  kill "-$1" "$pid"
  wait "$pid" || code=$?
  ((code != 0)) || { echo 'it was up before the signal came' && return 1; }
  # Whom nobody let tidy up, leaves it to the next 'down'.
  [[ $1 != KILL ]] || lab --lab broken down
  nothing_is_left
}

# What clrs shows is what the last probe found; a probe by hand elsewhere changes nothing.
status_shows() { lab shell n1 clrs status web-rs | tee /dev/stderr | grep -qE "$1 +$2"; }
its_status_is_true() {
  local home other=n1
  home=$(place)
  [[ $home != n1 ]] || other=n2
  # shellcheck disable=SC2016 # expanded on the node
  lab shell "$other" sh -c 'control_xvm -R web-rs -G web-rg --config "$1/guests/web.config" \
    --state-folder "$1/state/$2" --cluster-commands "${0%/*}" probe || true' \
    "$(lab shell "$other" which clrs)" "$(lab folder)/cluster" "$other"
  status_shows "$other" 'OFFLINE +OFFLINE'
  lab shell "$home" virsh suspend web
  within "$PATIENCE_S" status_shows "$home" 'ONLINE +DEGRADED - the domain is paused'
  sleep 5 # the next probes find the same
  status_shows "$home" 'ONLINE +DEGRADED - the domain is paused'
  lab shell "$home" virsh resume web
  within "$PATIENCE_S" status_shows "$home" 'ONLINE +OK'
}

# One node after the other is lost; the demo loses one in the same way under Pacemaker.
under_gds() {
  local home second
  check 'its status is what the last probe found' its_status_is_true
  check 'it moves with its memory' moves_with_its_memory
  home=$(place)
  lab kill "$home"
  check 'the guest comes back on another node' within "$PATIENCE_S" runs_elsewhere "$home"
  check 'the dead node is no member' within "$PATIENCE_S" shows "^$home +off +no"
  lab heal "$home"
  check 'the node joins again' within "$PATIENCE_S" shows "^$home +on +yes"
  second=$(place)
  lab "do" isolate "$second"
  check 'an isolated node is fenced' within "$PATIENCE_S" shows "^$second +off"
  check '... and its guest runs elsewhere' within "$PATIENCE_S" runs_elsewhere "$second"
}

under_pacemaker() {
  local home
  within "$PATIENCE_S" says_its_boot
  home=$(place)
  check 'a node stands still for a moment and goes on' stands_still_and_goes_on "$home"
  lab "do" fencing of "$home" fails
  lab partition "$home"
  check 'an isolated node is to be fenced' within "$PATIENCE_S" fencing_was_tried "$home"
  check '... and while that fails its guest runs nowhere else' runs_nowhere_else "$home"
  lab fencing "$home" works
  check 'then it is switched off' within "$PATIENCE_S" shows "^$home +off"
  check '... and its guest runs elsewhere' within "$PATIENCE_S" runs_elsewhere "$home"
}

code=0
lab up --engine "$ENGINE" || code=$?
case $code in
  0) ;;
  3) echo 'skipped: see the reason above' && exit 3 ;;
  *) exit 1 ;;
esac
home=$(place)
check 'the guest runs on one node' test "${#home}" = 2
check 'a second cluster in the same place is refused' fails lab up
"under_$ENGINE"
check 'down' lab down
check 'nothing is left' nothing_is_left
if [[ $ENGINE == pacemaker ]]; then
  check 'up, ended by SIGTERM at once, leaves nothing' interrupted TERM 0.4
  check 'up, interrupted while nodes boot, leaves nothing' interrupted INT 1.5
  check 'up, killed while the cluster forms, leaves nothing after down' interrupted KILL 4
fi

if ((FAILURES > 0)); then
  echo "$FAILURES checks failed" && exit 1
fi
echo "all checks passed in $SECONDS s"
