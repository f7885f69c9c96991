#!/bin/bash
# The monitor that listens (wait_for_events), in a real cluster: a fault is known at once, no order
# waits for a monitor, and a libvirtd that is dead or stands still is no fault of its guest.
# Exit codes as ci/lab: 3 where no cluster can be made.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
lab() { ci/lab --lab waiting-monitor "$@"; }
pacemaker() { lab shell n1 "$@"; }
daemon() { ci/node --lab waiting-monitor daemon n1 "$1"; }
BASE=$(mktemp -d)
# shellcheck source=ci/nodes/checks.sh
. ci/nodes/checks.sh

down_at_the_end lab down
lab up --nodes 1 || exit

failures() {
  pacemaker crm_failcount --query --resource web --node n1 | sed 's/.*value=//'
}
# The same process for 5 s: it does not poll.
listens() {
  local before
  before=$(pacemaker pgrep -f 'guest monitor') || return 1
  sleep 5
  [[ $(pacemaker pgrep -f 'guest monitor') == "$before" ]]
}
# shellcheck disable=SC2016 # for the node's shell
ends_emulator() { pacemaker sh -c 'kill -9 $(cat /run/libvirt/qemu/web.pid)'; }
has_failed() { [[ $(failures) != "$1" ]]; }
runs_again() { pacemaker timeout 120 crm_resource --wait && within 60 listens; }
# Orders that make Pacemaker call the monitor anew, and wait for its first answer.
is_obeyed() {
  within 60 listens
  pacemaker "$@"
  local began=$SECONDS
  pacemaker timeout 60 crm_resource --wait
  ((SECONDS - began < 15)) || { echo "it took $((SECONDS - began)) s" && return 1; }
}
maintenance() { crm_attribute --name maintenance-mode --update "$1"; }
known_at_once() {
  within 60 listens
  local before began
  before=$(failures)
  began=$(now_ms)
  ends_emulator
  within 10 has_failed "$before"
  echo "$(($(now_ms) - began)) ms"
  runs_again
}
bears_daemon() {
  local before
  before=$(failures)
  daemon "$1"
  sleep 15
  [[ $(failures) == "$before" ]]
}
known_without_libvirtd() {
  local before
  before=$(failures)
  ends_emulator
  within 15 has_failed "$before"
}

check 'the monitor listens' within 90 listens
check 'the end of the emulator is known at once' known_at_once
check 'a cleanup does not wait for it' is_obeyed crm_resource --cleanup --resource web
check 'nor does a refresh' is_obeyed crm_resource --refresh --resource web
check 'nor a new value of a parameter' is_obeyed \
  crm_resource --resource web --set-parameter unknown_grace --parameter-value 200
check 'nor the end of a maintenance' is_obeyed \
  sh -c "$(declare -f maintenance); maintenance true; sleep 3; maintenance false"
check 'a libvirtd that stands still is no fault' bears_daemon freeze
check '... nor one that goes on' bears_daemon thaw
check '... nor one that is dead' bears_daemon kill
check 'the end of the emulator is known without libvirtd' known_without_libvirtd
daemon start
check 'the guest runs again' runs_again
exit $((FAILURES > 0))
