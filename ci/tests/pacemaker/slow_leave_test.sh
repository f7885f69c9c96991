#!/bin/bash
# slow_leave: Pacemaker is stopped on the node of held guests, while a slow action delays their
# probes beyond the timeout of xvm leave. No guest is left behind, and none loses its storage.
# Exit codes as ci/lab: 3 where no cluster can be made.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
LAB=${XVM_TEST_LAB:-slow-leave-$$}
# shellcheck source=ci/tests/pacemaker/typical_steps.sh
. ci/tests/pacemaker/typical_steps.sh

probes_wait() {
  remember
  # If db is only held with app, both holds end at once, and Pacemaker is told to stop before the
  # slow start has ended. Its own deadline must then leave time for the copies too.
  on n1 crm_attribute --name shutdown-escalation --update 30min
  migrations refused n2 n3
  standby n1 on
  within 180 was_rebooted web
  within 180 rests
  on n1 cibadmin --create --scope resources --xml-text '
    <primitive id="slow" class="ocf" provider="heartbeat" type="Delay">
      <instance_attributes id="delays">
        <nvpair id="startdelay" name="startdelay" value="800"/>
        <nvpair id="stopdelay" name="stopdelay" value="0"/>
        <nvpair id="mondelay" name="mondelay" value="0"/>
      </instance_attributes>
      <operations><op id="slow-start" name="start" interval="0" timeout="1000"/></operations>
    </primitive>'
  within 90 logged 'Initiating start operation slow_start'
  has_mark db-is-managed
  on n1 crm_resource --refresh --resource db
  migrations accepted n2 n3
}
has_left() { place "$1" | grep -x 'n[23]'; }
node_stops() {
  on n1 systemctl stop pacemaker
  fails on n1 journalctl --unit pacemaker --grep 'may still be held'
  within 60 has_left db
  within 20 has_same_boot db
  within 180 has_left app
  fails is_mounted n1
  is_unharmed
  lab witness db
}
check 'the probes of a held guest wait for a slow start' probes_wait
check 'it migrates when Pacemaker stops, before its storage is unmounted' node_stops
exit $((FAILURES > 0))
