#!/bin/bash
# While a job is ahead of Pacemaker, the source's monitor says only what it knows. Exit codes as
# ci/lab: 3 where no cluster can be made.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
LAB=${XVM_TEST_LAB:-lease-$$}
export XVM_LAB_SLOW_COPIES=yes
# shellcheck source=ci/tests/pacemaker/two_node_steps.sh
. ci/tests/pacemaker/two_node_steps.sh

is_copied() { on "${2:-n1}" virsh domjobinfo "$1" | grep 'Data processed'; }
has_rebooted() { # GUEST FORMER_BOOT
  local now
  now=$(boot "$1") && [[ $now != "$2" ]]
}
log_of() { cat "$XVM_LAB/nodes/$1/cluster-log/pacemaker.log"; }
probes_on() { log_of "$1" | grep -a "Result of probe operation for web on $1"; }
has_more_probes() { (($(probes_on "$1" | wc -l) > $2)); }
# An executable that takes the place of one of Pacemaker's tools on a node; its input is the script.
replace_tool() { # NODE TOOL
  on "$1" sh -c "cp /usr/sbin/$2 /run/real-$2 && { echo '#!/bin/sh' && cat; } >/run/fake-$2 &&
    chmod +x /run/fake-$2 && mount --bind /run/fake-$2 /usr/sbin/$2"
}
restore_tool() { on "$1" umount --lazy "/usr/sbin/$2"; }
begin_job() {
  on n1 timeout 300 xvm migrate web n2 &
  within 60 is_copied web
}
finish_copy() { on "${2:-n1}" virsh migrate-setspeed "$1" 1000; }
# Pacemaker cannot be told of a job until this has ended.
begin_endless_migration() {
  on n1 crm_resource -r db --move --node n2
  within 60 is_copied db
}
has_yielded() { on n1 journalctl -u ha-xvm --since -4min | grep 'db: cancelling its migration'; }
has_no_job() { fails grep 'name="xvm-job"' <(on n1 cibadmin --query --scope resources); }
is_settled() { fails grep -E 'FAILED|unmanaged|Migrating' <(on n1 crm_mon -1) && has_no_job; }
# hurried COMMAND...: any copy that is under way gets all bandwidth first.
hurried() {
  local name guest
  for name in n1 n2; do
    for guest in web db; do
      if is_copied "$guest" "$name" 2>/dev/null; then finish_copy "$guest" "$name"; fi
    done
  done
  "$@"
}
# Both guests run on n1 afterwards.
start_over() {
  local guest
  within 240 hurried is_settled
  on n1 crm_resource -r db --clear
  for guest in web db; do
    on n1 timeout 300 xvm migrate "$guest" n1 &
    within 120 hurried runs_on "$guest" n1
    within 60 hurried is_settled
  done
  rests
}

sets_up() {
  local guest initrd=$XVM_LAB/storage/db.initrd
  ci/node domain web | tee "$BASE/web.xml" | create web
  # With this file in its memory, db takes minutes to copy.
  head -c 160M /dev/zero | tr '\0' x >"$BASE/filling"
  cp "$(grep -oP '<initrd>\K[^<]+' "$BASE/web.xml")" "$initrd"
  cpio --quiet --create --format newc --directory "$BASE" <<<filling | gzip -1 >>"$initrd"
  ci/node domain db --memory-mib 416 | sed "s|<initrd>[^<]*|<initrd>$initrd|" | create db
  protect web db
  for guest in web db; do on n1 xvm set "$guest" migrate_bandwidth=1 migrate_downtime=15000; done
  rests
}
a_crash_after_the_arrival_is_recovered() {
  local web db
  web=$(boot web) db=$(boot db)
  begin_job
  begin_endless_migration
  finish_copy web
  within 60 runs_on web n2
  on n2 virsh destroy web
  within 240 has_rebooted web "$web"
  [[ $(boot db) == "$db" ]]
  log_of n1 | grep -a 'no longer running there'
  has_yielded
  start_over
}
a_migration_yields_to_a_restart() {
  local web db
  web=$(boot web) db=$(boot db)
  # A stopped emulator cannot shut down before the migration has begun.
  on n1 pkill -STOP --pidfile /run/libvirt/qemu/web.pid
  on n1 xvm restart web --no-wait
  within 30 on n1 test -e /var/lib/ha-xvm/web/job
  begin_endless_migration
  on n1 pkill -CONT --pidfile /run/libvirt/qemu/web.pid
  within 240 has_rebooted web "$web"
  [[ $(boot db) == "$db" ]]
  has_yielded
  start_over
}
a_probe_waits_for_a_slow_cib() {
  local probes web
  probes=$(probes_on n2 | wc -l) web=$(boot web)
  begin_job
  replace_tool n2 cibadmin <<<'sleep 6; exec /run/real-cibadmin "$@"'
  on n1 crm_resource -r web --refresh --force
  within 60 has_more_probes n2 "$probes"
  restore_tool n2 cibadmin
  probes_on n2 | tail -n 1 | grep 'not running'
  finish_copy web
  within 60 runs_on web n2
  start_over
  [[ $(boot web) == "$web" ]]
}
# Outside a cluster, an adoption would hold the lock of a start.
an_adoption_knows_of_a_slow_pacemaker() {
  replace_tool n1 crm_mon <<<'sleep 6; exec /run/real-crm_mon "$@"'
  on n1 xvm adopt web
  restore_tool n1 crm_mon
  local journal
  journal=$(on n1 journalctl --since -2min)
  grep -F 'guest(web,start)' <<<"$journal"
  fails grep 'no cluster found' <<<"$journal"
  is_settled
}
failing_forecasts_cost_no_reboot() {
  local web
  web=$(boot web)
  begin_job
  begin_endless_migration
  replace_tool n1 crm_simulate <<<'exit 1'
  on n1 crm_attribute --node n1 --name colour --update red --lifetime reboot
  finish_copy web
  within 60 runs_on web n2
  sleep 55
  fails grep 'web.*FAILED' <(on n1 crm_mon -1)
  finish_copy db
  within 120 on n2 sh -c 'crm_resource --locate -r web | grep -w n2'
  restore_tool n1 crm_simulate
  start_over
  [[ $(boot web) == "$web" ]]
}
a_returning_source_reports_no_guest() {
  local probes web
  on n1 crm_attribute --name no-quorum-policy --update freeze
  web=$(boot web)
  begin_job
  lab kill n1
  within 240 has_rebooted web "$web"
  rests n2
  probes=$(probes_on n1 | wc -l) web=$(boot web)
  ci/node cut n1 n2
  ci/node power-on n1
  within 180 has_more_probes n1 "$probes"
  probes_on n1 | tail -n 1 | grep 'not running'
  ci/node heal
  within 180 on n2 sh -c 'crm_mon -1 | grep -F "Online: [ n1 n2 ]"'
  rests n2
  [[ $(boot web) == "$web" ]]
  start_over
}
check 'two guests are protected' sets_up
check 'an adoption takes a slow Pacemaker for one that runs' an_adoption_knows_of_a_slow_pacemaker
check 'a guest that dies after its arrival is recovered during a long migration' \
  a_crash_after_the_arrival_is_recovered
check 'a source that has rebooted does not report its former guest' \
  a_returning_source_reports_no_guest
check 'a long migration yields to a restart' a_migration_yields_to_a_restart
check "a probe on a job's target waits for a slow CIB" a_probe_waits_for_a_slow_cib
check 'a guest keeps running while its source cannot forecast' failing_forecasts_cost_no_reboot
exit $((FAILURES > 0))
