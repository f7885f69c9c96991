#!/bin/bash
# history: what xvm history and xvm explain say after commands, a crash and a power loss, against
# what this script has done and measured. Exit codes as ci/lab: 3 where no cluster can be made.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
LAB=${XVM_TEST_LAB:-history}
lab() { ci/lab --lab "$LAB" "$@"; }
on() { lab shell "$@"; }
BASE=$(mktemp -d)
POLL_S=1
# shellcheck source=ci/nodes/checks.sh
. ci/nodes/checks.sh

down_at_the_end lab down
lab up --nodes 3 --guests web "$@" || exit

tells() { # NODE PATTERN
  on "$1" xvm history | tee "$BASE/told" | grep -E -- "$2" || { cat "$BASE/told" && return 1; }
}
events() { on "$1" xvm history | sed '/^$/,$d'; }
agree() { diff <(events "$1") <(events "$2"); }
executes_on() { on "$1" virsh domstate web 2>/dev/null | grep -qx running; }
place() { lab status | awk '/ web running/ { printf "%s", $1 }'; }

names_commands() {
  on n1 xvm migrate web n2
  on n2 xvm migrate web n1
  within 10 tells n3 'web +migrated from n2 to n1: \S+ typed xvm migrate web n1 on n2; paused for'
  on n3 xvm restart web
  within 10 tells n2 'web +restarted on n1: \S+ typed xvm restart web on n3; down for [0-9]'
}
names_other_causes() {
  on n1 virsh setmaxmem web 200M --config
  within 30 tells n2 'web +definition changed on n1'
  on n2 crm_resource --resource web --meta -p target-role -v Stopped
  within 90 tells n2 'web +stopped on n1: its resource was disabled'
  on n2 xvm start web
  on n1 xvm migrate web n1
  on n2 crm_standby --node n1 --update on
  within 90 tells n2 'web +migrated from n1 to n.: n1 was in standby'
  on n2 xvm undrain n1
  on n1 xvm migrate web n1
}
runs_hooks() {
  # shellcheck disable=SC2016 # for the hook
  printf '#!/bin/sh\necho "$XVM_EVENT $XVM_RESOURCE" >>/run/events\n' |
    on n1 install -D /dev/stdin /etc/ha-xvm/events.d/note
  # shellcheck disable=SC2016 # for the node
  on n1 sh -c 'kill -9 "$(cat /run/libvirt/qemu/web.pid)"'
  within 60 tells n3 'web +(restarted|failed over) .*: it had crashed; down for about'
  within 30 on n1 grep -cx 'crashed web' /run/events | grep -x 1
}
dates_a_power_loss() {
  local lost_ms back_ms told_ms
  on n1 xvm migrate web n1
  sleep 5
  lab kill n1
  lost_ms=$(now_ms)
  until executes_on n2 || executes_on n3; do
    (($(now_ms) - lost_ms < 240000))
    sleep 0.2
  done
  back_ms=$(now_ms)
  within 15 tells n2 'web +failed over from n1 to n.: n1 was fenced; down for about'
  told_ms=$(on n3 xvm history web --json | python3 -c '
import json, sys
events = json.load(sys.stdin)["events"]
print([e for e in events if e["type"] == "failed-over"][-1]["downtime_ms"])')
  echo "downtime: $told_ms ms by the history, $((back_ms - lost_ms)) ms as measured" |
    tee "$BASE/figure"
  ((told_ms - (back_ms - lost_ms) <= 2000 && (back_ms - lost_ms) - told_ms <= 2000))
  on n2 xvm explain web | tee "$BASE/explained"
  sed -n '1p; /history:/p' "$BASE/explained" | paste -s |
    grep "runs on $(place).*failed over from n1"
  within 10 agree n2 n3
  tells n3 'typed xvm migrate web n1 on n1'
}
catches_up() {
  lab heal n1
  within 180 tells n1 'n1 joined the cluster'
  within 30 agree n1 n2
  [[ $(events n1 | grep -c 'n1 was fenced by') == 1 ]]
  on n1 xvm history --html >"$BASE/history.html"
  chromium --headless=new --no-sandbox --disable-background-networking \
    --user-data-dir="$BASE/profile" --virtual-time-budget=5000 \
    --dump-dom "file://$BASE/history.html" 2>/dev/null >"$BASE/drawn"
  grep -oF '<rect class="copy dead"' "$BASE/drawn"
  fails grep /ha-xvm/ <(on n1 virsh secret-list)
}

# A fencing that was already under way can switch the node off again.
tells_when_on() { lab heal "$1" && tells "$@"; }
knows_a_reset() {
  local home
  home=$(place)
  lab kill "$home"
  within 180 tells_when_on "$home" \
    "web +(restarted|failed over) .*: $home (went down|was fenced); down"
  fails grep 'powered off' <(events "$home")
}

# No monitor is left to see that crash. The node tells of it when it has returned.
counts_an_unmonitored_crash() {
  within 180 says 'Online: . n1 n2 n3' n2 crm_mon -1
  within 120 on n2 xvm migrate web n1
  on n2 crm_resource --resource fencing --set-parameter pcmk_delay_base --parameter-value 20s
  sleep 5
  # shellcheck disable=SC2016 # for the node
  on n1 sh -c 'kill -9 "$(systemctl show -P MainPID corosync)"; sleep 3
    kill -9 "$(cat /run/libvirt/qemu/web.pid)"'
  within 180 says 'runs on n[23]' n2 xvm status web
  lab heal n1
  within 180 lasted_long
}
lasted_long() {
  on n2 xvm history web --json | python3 -c '
import json, sys
last = [e for e in json.load(sys.stdin)["events"] if e["type"] == "failed-over"][-1]
print(last["text"])
sys.exit(last["downtime_ms"] < 15000)'
}

says() { grep -E -- "$1" <(on "${@:2}" 2>&1); }
# The device switches, but after the timeout.
names_a_fencing_that_fails() {
  local fencings
  within 180 says 'Online: . n1 n2 n3' n2 crm_mon -1
  within 120 on n2 xvm migrate web n1
  on n2 crm_attribute --name stonith-timeout --update 10s
  on n2 crm_resource --resource fencing --set-parameter pcmk_delay_base --parameter-value 25s
  sleep 5
  fencings=$(events n2 | grep -c 'was fenced')
  lab kill n1
  within 180 says 'problems: +Pacemaker starts it nowhere until n1 is fenced' n2 xvm explain web
  within 120 says 'the last attempt to fence n1 failed' n2 xvm check
  sleep 30
  [[ $(events n2 | grep -c 'was fenced') == "$fencings" ]]
  on n2 stonith_admin --confirm n1
  within 180 says 'runs on n[23]' n2 xvm status web
}

check 'the history names who typed what, on any node' names_commands
check '... and an edit, a disabled resource and a standby' names_other_causes
check 'a crash is told, and runs a hook once' runs_hooks
check 'after a power loss it names the fencing, and the downtime within 2 s' dates_a_power_loss
cat "$BASE/figure" 2>/dev/null || :
check 'the node that returns learns what it has missed' catches_up
check 'a host that is back unfenced is not taken for a guest that powered off' knows_a_reset
check 'a crash on a node without Corosync counts from the crash' counts_an_unmonitored_crash
check 'explain and check name a fencing that fails' names_a_fencing_that_fails
events n2
exit $((FAILURES > 0))
