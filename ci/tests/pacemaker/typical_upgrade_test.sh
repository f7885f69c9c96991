#!/bin/bash
# typical_upgrade: 1.2.0 sets up the typical cluster, which is then upgraded one node at a time.
# Exit codes as ci/lab: 3 where no cluster can be made, or the history lacks that release.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
LAB=${XVM_TEST_LAB:-typical-upgrade-$$}
XVM_PACKAGE=$(ci/tests/pacemaker/released_package.sh d793a78c)
export XVM_PACKAGE XVM_LAB_SLOW_COPIES=yes
# shellcheck source=ci/tests/pacemaker/typical_steps.sh
. ci/tests/pacemaker/typical_steps.sh
unset XVM_PACKAGE
cp "$(lab package)" "$FOLDER/tmp/new.deb"

program_on() { on "$1" sha256sum /opt/SUNWscxvm/bin/xvm; }
upgrade() {
  local old
  old=$(program_on "$1")
  on "$1" dpkg --force-confold -i "$FOLDER/tmp/new.deb"
  [[ $(program_on "$1") != "$old" ]]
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
  on n1 xvm drain n3 --allow-reboot || (($? == 3)) # if the power of legacy is cut
  is_kept_on db n1
  upgrade n3
  on n3 xvm undrain n3 --stay
  is_released
  all_are_kept
}
# The copy of replica takes over two minutes.
job_outlives_the_upgrade_of_its_source() {
  boot replica >"$BASE/replica"
  on n2 xvm migrate replica n3 &
  within 60 is_copied replica n2
  upgrade n2
  on n2 virsh migrate-setspeed replica 1000
  wait "$!"
  is_kept_on replica n3
  on n2 xvm migrate replica n2 &
  within 60 is_copied replica n3
  on n3 virsh migrate-setspeed replica 1000
  wait "$!"
  is_released
}
all_nodes_are_new() {
  within 120 on n2 xvm status
  on n2 xvm migrate db n3
  on n1 journalctl --quiet --unit ha-xvm --grep 'db: job migrate'
  fails grep . <(events | comm -13 - "$BASE/events")
  has_mark xvm-memory # 1.2.0 has switched capacity on
  is_released
  all_are_kept
  has_address
  for guest in db app web replica legacy; do lab witness "$guest"; done
}
check '1.2.0 migrates one guest, and holds another' old_release_holds_a_guest
check 'the upgraded node shows that hold, and ends it' new_release_ends_the_hold
check 'its guests are drained to the old nodes' new_node_is_drained
check 'an old node is drained to the new one' old_node_is_drained
check 'a job outlives the upgrade of its source' job_outlives_the_upgrade_of_its_source
check 'in the end no event or write is lost' all_nodes_are_new
exit $((FAILURES > 0))
