#!/bin/bash
# spared guests: in the typical cluster, a migration cancels no backup unasked, a stop that cuts the
# power says so, and a host with a short deadline kills no guest. Exit codes as ci/lab: 3 where no
# cluster can be made.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
LAB=${XVM_TEST_LAB:-spared-guests-$$}
export XVM_LAB_SLOW_COPIES=yes
# shellcheck source=ci/tests/pacemaker/typical_steps.sh
. ci/tests/pacemaker/typical_steps.sh

# answers CODE TEXT WORD...: xvm with these words, on n1.
answers() {
  local code=0
  on n1 xvm "${@:3}" >"$BASE/said" 2>&1 || code=$?
  cat "$BASE/said"
  ((code == $1)) && grep -qE -- "$2" "$BASE/said"
}
power_cut_is_told() {
  within 120 boot legacy
  answers 3 'the power of legacy was cut on n3: it had not shut down after 2. s' restart legacy
  answers 0 'its power was cut on n3' history legacy
  answers 0 '"power_cut": *\[' restart legacy --force --json
  grep 'was cut on n3: --force was given' "$BASE/said"
  on n3 virsh suspend legacy
  answers 0 'the power of legacy was cut' restart legacy --force
  on n1 xvm set legacy force_stop=true
  answers 0 'was cut on n3: it has force_stop' stop legacy
  remember
  answers 0 'app: running' restart app
  fails grep 'was cut' "$BASE/said"
  # Until then its console shows the last boot.
  within 120 was_rebooted app
}

begin_backup() { # GUEST NODE
  on "$2" sh -ec "echo \"<domainbackup mode='pull'><server transport='unix' socket='/tmp/$1.nbd'/>
    <disks><disk name='vda' type='file'><scratch file='/tmp/$1.scratch'/></disk></disks>
    </domainbackup>\" >/tmp/backup.xml; virsh backup-begin $1 /tmp/backup.xml"
}
has_backup() { on "$2" virsh domjobinfo "$1" | grep 'Operation: *Backup'; }
job_waits_for_backup() {
  remember
  # Pacemaker's own migration has to give up after 15 s.
  on n1 cibadmin --modify --xml-text "<op id='app-migrate_to-interval-0' timeout='105s'/>"
  begin_backup app n1
  answers 1 'waits for a backup' migrate app n3 --timeout 45
  has_backup app n1
  has_mark 'migrating n1 n3 waiting'
  on n1 xvm status app >"$BASE/said" || :
  grep 'waits for a backup' "$BASE/said"
  answers 0 'app is on n3' migrate app n3 --abort-backup --timeout 120
  is_kept_on app n3
  is_released
}
pacemaker_spares_backup() {
  begin_backup app n3
  on n1 crm_resource --resource app --move --node n1
  within 120 logged 'backup did not finish in time'
  has_backup app n3
  on n3 virsh domjobabort app
  is_kept_on app n1
  on n1 crm_resource --resource app --clear
  is_released
}

limit_shutdown() { # NODE TARGET SECONDS
  on "$1" sh -ec "mkdir -p /run/systemd/system/$2.d
    printf '[Unit]\nJobTimeoutSec=$3\n' >/run/systemd/system/$2.d/limit.conf
    systemctl daemon-reload"
}
has_left() { place "$1" | grep -vx "$2"; }
# Its copy takes over two minutes.
job_is_given_up() {
  ci/node --lab "$LAB" disk loose
  start_by_hand loose n2 5 --disk /srv/cluster/images/loose.qcow2
  limit_shutdown n2 reboot.target 150
  on n2 systemctl reboot
  within 60 is_copied replica n2
  within 240 has_left replica n2
  was_shut_down replica n2
  within 60 was_shut_down loose n2
  within 300 is_mounted n2
  is_released
  lab witness replica
}
copy_of_pacemaker_is_given_up() {
  local node
  node=$(place replica)
  on n1 crm_resource --resource replica --ban --node "$node"
  within 60 is_copied replica "$node"
  limit_shutdown "$node" poweroff.target 120
  on "$node" systemctl poweroff
  within 240 has_left replica "$node"
  was_shut_down replica "$node"
  lab witness replica
  within 120 logged "$node.* (is now lost|state is now lost)"
  is_unharmed
}
# Pacemaker does nothing else while a start runs.
guests_get_a_last_call() {
  on n1 cibadmin --create --scope resources --xml-text '
    <primitive id="slow" class="ocf" provider="heartbeat" type="Delay">
      <instance_attributes id="delays">
        <nvpair id="startdelay" name="startdelay" value="800"/>
      </instance_attributes>
      <operations><op id="slow-start" name="start" interval="0" timeout="1000"/></operations>
    </primitive>'
  on n1 crm_resource --resource db --meta --set-parameter maintenance --parameter-value true
  within 90 logged 'Initiating start operation slow_start'
  start_by_hand local n1 5 # without a disk, so that nothing else asks it
  limit_shutdown n1 reboot.target 100
  on n1 systemctl reboot
  within 100 was_shut_down local n1
  was_shut_down db n1
  lab witness db
}
check 'a stop that cuts the power says so, with exit code 3 unless that was asked for' \
  power_cut_is_told
check 'a job waits for a backup, until it has consent to abort it' job_waits_for_backup
check 'a migration by Pacemaker leaves a backup alone, and follows it' pacemaker_spares_backup
check 'a reboot gives up a slow copy, and shuts down an unprotected guest' job_is_given_up
check 'a power-off gives up a copy that Pacemaker had begun' copy_of_pacemaker_is_given_up
check 'guests are shut down although Pacemaker is stuck' guests_get_a_last_call
exit $((FAILURES > 0))
