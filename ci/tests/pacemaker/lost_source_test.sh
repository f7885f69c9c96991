#!/bin/bash
# lost_source: the source of Pacemaker's own migration is fenced before it has reported the result,
# and the target goes into standby meanwhile. The guest keeps its storage, and is not rebooted.
# Exit codes as ci/lab: 3 where no cluster can be made.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
LAB=${XVM_TEST_LAB:-lost-source-$$}
# shellcheck source=ci/tests/pacemaker/typical_steps.sh
. ci/tests/pacemaker/typical_steps.sh

is_guarded() { on n1 crm_resource --resource ha-xvm.guard-clone.storage --locate | grep -w "$1"; }
guest_arrives_unreported() {
  remember
  # app must not be restarted with db, which fails over. Ordered before db, its stop on the target
  # waits for the fencing, which is delayed so that the standby aborts that transition.
  on n1 xvm rule remove after app db
  on n1 xvm rule add after db app
  on n1 crm_resource --resource fencing --set-parameter pcmk_delay_base --parameter-value 10s
  on n1 timeout 240 crm_resource --wait
  within 60 is_guarded n2
  [[ -z ${FREEZES_SERVICE:-} ]] || on n2 systemctl kill --kill-who=main --signal=STOP ha-xvm
  # shellcheck disable=SC2016 # for the node's shell
  on n1 timeout 60 sh -c '
    crm_resource --resource app --move --node n2
    until pgrep -f "[g]uest migrate_to"; do sleep 0.05; done
    kill -STOP "$(pidof pacemaker-execd)"'
  within 60 runs_on app n2
  # The target looks for migrations every 3 s.
  sleep 4
}
target_goes_into_standby() {
  lab kill n1
  within 90 logged 'Requesting fencing .* n1'
  on n2 crm_standby --node n2 --update on
  is_kept_on app n3
  within 240 fails is_mounted n2
  fails logged 'ending signal'
  has_same_boot app
  [[ -z ${FREEZES_SERVICE:-} ]] || on n2 journalctl -t ha-xvm.guard | grep 'app: runs here'
}
check 'a guest arrives, and its source does not report that' guest_arrives_unreported
check 'it moves on before the storage of the target is unmounted' target_goes_into_standby
exit $((FAILURES > 0))
