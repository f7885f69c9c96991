#!/bin/bash
# typical_upgrade: 1.1.0 sets up the typical cluster, which is then upgraded one node at a time.
# Exit codes as ci/lab: 3 where no cluster can be made, or the history lacks that release.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
LAB=${XVM_TEST_LAB:-typical-upgrade-$$}
XVM_PACKAGE=$(ci/tests/pacemaker/released_package.sh d19b69ff)
export XVM_PACKAGE
# shellcheck source=ci/tests/pacemaker/typical_steps.sh
. ci/tests/pacemaker/typical_steps.sh
unset XVM_PACKAGE
cp "$(lab package)" "$FOLDER/tmp/new.deb"

upgrade() {
  on "$1" xvm --version | grep -F 1.1.0
  on "$1" dpkg --force-confold -i "$FOLDER/tmp/new.deb"
  on "$1" xvm --version | grep -vF 1.1.0
}
all_are_kept() { for guest in db app web; do within 30 has_same_boot "$guest"; done; }
says() { # PATTERN WORD...
  on n1 xvm "${@:2}" | tee "$BASE/said" || true
  grep -qE "$1" "$BASE/said"
}
# The time and the subject of each: their wording may change.
events() { on n1 xvm history | awk '/^[0-9]+-[0-9]+-/ { print $1, $2, $3 }' | sort; }

old_release_holds_a_guest() {
  remember
  on n1 xvm migrate web n2
  on n1 xvm migrate web n1
  migrations refused n3
  on n1 crm_resource --resource app --move --node n3
  within 60 has_mark xvm-retry
  within 60 says 'migration from n1 to n3 failed' history app
  within 120 rests
  events >"$BASE/events"
  grep -c web "$BASE/events"
}
new_release_ends_the_hold() {
  has_mark xvm-retry
  upgrade n1
  within 90 says 'held there by ha-xvm' status app
  migrations accepted n3
  is_kept_on app n3
  on n1 crm_resource --resource app --clear
  is_released
  all_are_kept
}
new_node_is_drained() {
  on n1 xvm drain n1
  fails is_mounted n1
  on n1 xvm undrain n1 --stay
  is_released
  all_are_kept
}
# replica keeps db from n2.
old_node_is_drained() {
  runs_on db n3
  on n1 xvm drain n3 --allow-reboot || (($? == 3)) # if n3 tells that it has cut the power of legacy
  is_kept_on db n1
  upgrade n3
  on n3 xvm undrain n3 --stay
  is_released
  all_are_kept
}
all_nodes_are_new() {
  upgrade n2
  within 120 on n2 xvm status
  on n2 xvm migrate db n3
  on n1 journalctl --quiet --unit ha-xvm --grep 'db: job migrate'
  fails grep . <(events | comm -13 - "$BASE/events")
  fails has_mark xvm-memory
  is_released
  all_are_kept
  has_address
  for guest in db app web replica legacy; do lab witness "$guest"; done
}
check '1.1.0 migrates one guest, and holds another' old_release_holds_a_guest
check 'the upgraded node shows that hold, and ends it' new_release_ends_the_hold
check 'its guests are drained to the old nodes' new_node_is_drained
check 'an old node is drained to the new one' old_node_is_drained
check 'in the end jobs work, and no event or write is lost' all_nodes_are_new
exit $((FAILURES > 0))
