#!/bin/bash
# lost_quorum: a job has brought a guest to a node, which loses quorum before Pacemaker is told.
# Pacemaker learns of the guest by a probe. The source stays unclean, so no storage is stopped here.
# Exit codes as ci/lab: 3 where no cluster can be made.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
LAB=${XVM_TEST_LAB:-lost-quorum-$$}
# shellcheck source=ci/tests/pacemaker/typical_steps.sh
. ci/tests/pacemaker/typical_steps.sh

guest_arrives_untold() {
  remember
  parameter app migrate_bandwidth 8
  on n1 xvm migrate app n2 --no-wait
  within 60 is_copied app n1
  # Its stop would otherwise last for 15 minutes.
  on n1 cibadmin --modify --xml-text '<op id="xvm-job-target-n2.stop" timeout="90s"/>'
  # No service decides anything, until that of the target goes on without quorum.
  for node in n1 n2 n3; do
    on "$node" systemctl kill --signal STOP --kill-whom main ha-xvm
  done
  within 120 runs_on app n2
}
target_loses_quorum() {
  lab fencing n2 fails
  lab partition n2
  within 90 on n2 sh -c 'crm_node --quorum | grep -x 0'
  on n2 systemctl kill --signal CONT --kill-whom main ha-xvm
  within 240 logged 'Result of probe operation for app on n2: ok'
}
check 'a guest arrives, and Pacemaker is not told' guest_arrives_untold
check 'without quorum, the target has it probed' target_loses_quorum
exit $((FAILURES > 0))
