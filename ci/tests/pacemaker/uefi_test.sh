#!/bin/bash
# A guest writes a word into its TPM and into a boot entry, and finds it again wherever it runs. The
# nodes share no directory for either. Exit codes as ci/lab: 3 where no cluster can be made.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
LAB=${XVM_TEST_LAB:-uefi-$$}
# shellcheck source=ci/tests/pacemaker/two_node_steps.sh
. ci/tests/pacemaker/two_node_steps.sh

BOOT_S=300 # emulated firmware on a loaded machine

# In its present boot, on that node.
has_note() {
  runs_on app "$1" && grep -a "app $(boot app) .*note=" "$(console app)" | tail -n 1 |
    tr -d '\r' | grep "note=$2 tpm=${3-$2}$"
}
write_note() {
  # shellcheck disable=SC2016 # for the node's shell
  on "$1" sh -c '(sleep 2; echo "note $1"; sleep 1) >"$(virsh ttyconsole app)"' sh "$2"
  within 30 has_note "$@"
  sleep 3
}
parameter() { on "$1" crm_resource -r app -p "$2" -v "$3" && rests "$1"; }
has_secret() { on "$1" sh -c 'grep -l "a chunk" /etc/libvirt/secrets/*.xml'; }

is_not_sent_in_the_clear() {
  ci/node domain app --uefi /var/lib/libvirt/qemu/nvram/app_VARS.fd | create app
  write_note n1 cerulean
  protect app
  within 60 has_secret n1
  says 3 'no copy of its current TPM state, because peer_uri is not encrypted' n2 status
  fails has_secret n2
}
does_not_boot_blank() {
  lab kill n1
  within 180 says 3 'xvm definition app --accept-tpm-loss' n2 status
  fails on n2 test -e /var/log/libvirt/app.console
  bring_back n1
  within "$BOOT_S" has_note n1 cerulean
}
is_copied_with_consent() {
  parameter n1 copy_firmware_state always
  within 90 has_secret n2
  within 180 says 0 . n1 start app
}
outlasts_failed_migrations() {
  lab migrations n2 refused
  says 1 . n1 migrate app n2
  lab migrations n2 accepted
  parameter n1 migrate_bandwidth 1
  fails on n1 timeout 8 xvm migrate app n2
  within 60 on n1 sh -c 'virsh domjobinfo app | grep "Data processed"'
  write_note n1 magenta
  says 0 . n1 migrate --cancel app
  parameter n1 migrate_bandwidth 0
  on n2 test -s /var/lib/libvirt/qemu/nvram/app_VARS.fd
  lab kill n1
  within "$BOOT_S" has_note n2 magenta
  bring_back n1
}
migrates() {
  write_note n2 viridian
  says 0 . n2 migrate app n1
  says 0 . n2 restart app
  within "$BOOT_S" has_note n1 viridian
}
starts_elsewhere() {
  write_note n1 saffron
  says 0 . n1 stop app
  says 0 . n1 drain n1
  says 0 . n1 start app
  within "$BOOT_S" has_note n2 saffron
  says 0 . n1 undrain n1
}
refuses_an_old_state() {
  ci/node daemon n1 freeze
  write_note n2 crimson
  sleep 5
  # What is waiting at its door would still arrive.
  lab kill n2
  ci/node daemon n1 kill
  ci/node daemon n1 start
  within 240 says 3 'cannot fetch its current TPM state from n2' n1 status
  says 0 'its TPM as it was at' n1 definition app --accept-tpm-loss
  says 0 . n1 start app
  within "$BOOT_S" has_note n1 saffron
}
stays_secret() {
  on n1 sh -c 'journalctl; cibadmin --query; xvm status --json; xvm history; true' >"$BASE/all"
  grep -q ha-xvm "$BASE/all"
  fails grep -aE 'cerulean|magenta|viridian|saffron' "$BASE/all" \
    "$XVM_LAB"/nodes/*/cluster-log/*.log
}
check 'over plain TCP its state is not copied, and xvm status says so' is_not_sent_in_the_clear
check 'it then waits for its node, rather than boot with a blank TPM' does_not_boot_blank
check 'copy_firmware_state=always copies it' is_copied_with_consent
check 'it fails over with both, after a failed and a cancelled migration' outlasts_failed_migrations
check 'it migrates with both, over the old ones of its target' migrates
check 'it starts on another node with both' starts_elsewhere
check 'a node that has missed a change boots it only when told to' refuses_an_old_state
check 'no log, report or CIB has the words' stays_secret
exit $((FAILURES > 0))
