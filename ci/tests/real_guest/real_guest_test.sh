#!/bin/bash
# real_guest: the life of a Debian that virt-install has created, as the client of its database
# sees it. Arguments and exit codes as 'ci/lab up': 3 where no cluster can be made.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
# shellcheck source=ci/cluster/guests.sh
. ci/cluster/guests.sh
POLL_S=1
BOOT_S=600 # emulated, on a crowded machine
export XVM_LAB_TOKEN_MS=${XVM_LAB_TOKEN_MS:-10000}

cluster_up "${XVM_TEST_LAB:-real-guest}" --guests '' "$@"
ci/lab real-guest

home() { home_of shop; }
at_home() { on "$(home)" "$@"; }
boot() { boot_of shop "$(home)"; }
writes() { wc -l <"$XVM_LAB/cluster/acknowledged"; }
has_written() { (($(writes) >= $1)); }
serves() { within "$BOOT_S" has_written $(($(writes) + 25)); }
has_all_writes() { serves && ci/lab witness shop; }
is_silent_for() { # SECONDS
  local before
  sleep 2 # an answer may be on its way
  before=$(writes)
  sleep "$1"
  (($(writes) == before))
}
says() { # PATTERN ARGUMENT...: of xvm, whatever its exit code
  at_home xvm "${@:2}" >"$BASE/said" 2>&1 || true
  cat "$BASE/said"
  tr -s ' \n' ' ' <"$BASE/said" | grep -E -- "$1" >/dev/null
}
in_guest() { # COMMAND: begins it
  at_home virsh qemu-agent-command shop --timeout 60 \
    '{"execute": "guest-exec", "arguments": {"path": "/bin/sh", "arg": ["-c", "'"$1"'"]}}'
}
console_has() { grep -aF "$1" "$(console shop "$(home)")"; }
emulator_began() { at_home stat -c %.3Y /run/libvirt/qemu/shop.pid; }
downtime_agrees() { # SINCE_MS [BOOT_S]
  at_home xvm history shop --json |
    PYTHONPATH=ci/cluster ci/tests/real_guest/downtime.py "$XVM_LAB" "$@" | tee -a "$BASE/figures"
}

is_protected() {
  local before
  before=$(boot)
  on n1 xvm protect shop --peer-uri 'qemu+tcp://%n/system'
  settled
  within 60 on n2 xvm status shop
  has_all_writes
  [[ $(boot) == "$before" ]]
}
migrates_to() {
  local before since_ms
  before=$(boot) since_ms=$(now_ms)
  on n1 xvm migrate shop "$1"
  has_all_writes
  [[ $(boot_of shop "$1") == "$before" ]]
  downtime_agrees "$since_ms"
}
panics_unnoticed() {
  local before
  before=$(emulator_began)
  at_home virsh inject-nmi shop
  within 60 console_has 'Kernel panic'
  is_silent_for 20
  is shop "$(home)" running
  [[ $(emulator_began) == "$before" ]]
}
gets_a_panic_device() {
  at_home env EDITOR="sed -i 's|</devices>|<panic model=\"isa\"/>&|'" xvm edit shop
  # A kernel that has panicked ignores the power button.
  at_home virsh destroy shop
  has_all_writes
  at_home virsh dumpxml shop | grep -F "<panic model='isa'"
  says shop check shop --verbose
  fails grep -i 'panic.*would go unnoticed' "$BASE/said"
}
is_restarted_after_a_panic() {
  local before since_ms
  before=$(boot) since_ms=$(now_ms)
  at_home virsh inject-nmi shop
  within 120 says '(restarted|failed over) [^:]*: it had crashed; down' \
    history shop --since "$(date -d "@$((since_ms / 1000))" '+%F %T')"
  has_all_writes
  [[ $(boot) != "$before" ]]
  downtime_agrees "$since_ms" "$(emulator_began)"
}
is_left_alone_during_a_backup() {
  local before
  before=$(boot)
  within 120 at_home virsh domfsfreeze shop
  # Longer than it takes to report an emulator that is frozen.
  is_silent_for 60
  at_home xvm status shop --timeout 20
  at_home virsh domfsthaw shop
  has_all_writes
  [[ $(boot) == "$before" ]]
}
shuts_down_slowly() {
  local node began_s before
  node=$(home)
  in_guest 'systemctl start slow-stop && echo slow to stop >/dev/ttyS0'
  within 120 console_has 'slow to stop'
  began_s=$SECONDS before=$(writes)
  on n1 xvm stop shop
  ((SECONDS - began_s >= 60))
  has_written $((before + 50))
  tail -n 5 "$(console shop "$node")" | grep -aF 'reboot: Power down'
  on n1 xvm start shop
  has_all_writes
}
fails_over() {
  local node since_ms
  node=$(home) since_ms=$(now_ms)
  ci/lab kill "$node"
  has_all_writes
  says "failed over from $node to $(other "$node"): $node was fenced" history shop
  downtime_agrees "$since_ms" "$(emulator_began)"
}
a_loss_is_found() {
  ci/lab witness shop >>"$BASE/figures"
  in_guest "redis-cli lrem ledger 1 $(sed -n '1s/ .*//p' "$XVM_LAB/cluster/acknowledged")"
  within 60 fails ci/lab witness shop
  grep '^1 acknowledged writes are missing' <(ci/lab witness shop)
}

check 'it is protected while it serves' is_protected
check 'it migrates live, with the downtime that its client sees' migrates_to n2
check '... and back' migrates_to n1
check 'xvm check says that a panic would go unnoticed' \
  says 'panic.*would go unnoticed' check shop --verbose
check '... and so it does' panics_unnoticed
check 'with a panic device, xvm check no longer says so' gets_a_panic_device
check '... and a panic restarts it' is_restarted_after_a_panic
check 'file systems that are frozen for a backup are no failure' is_left_alone_during_a_backup
check 'a shutdown that takes a minute is waited for' shuts_down_slowly
check 'it fails over with every acknowledged write' fails_over
check 'the witness would have found a lost write' a_loss_is_found
cat "$BASE/figures"
at_home xvm history shop
exit $((FAILURES > 0))
