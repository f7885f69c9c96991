#!/bin/bash
# settings: however a guest came to run, a reloadable setting restarts nothing, and one that needs a
# reboot gets it. Exit codes as ci/lab: 3 where no cluster can be made.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
LAB=${XVM_TEST_LAB:-settings-$$}
export XVM_LAB_SLOW_COPIES=yes
# shellcheck source=ci/tests/pacemaker/two_node_steps.sh
. ci/tests/pacemaker/two_node_steps.sh

log() { cat "$XVM_LAB"/nodes/*/cluster-log/pacemaker.log; }
restarts() { log | grep -cE 'Actions: (Restart|Recover|Stop) +(web|follower)' || true; }
remember() { within 60 boot "$1" && BOOT=$(boot "$1") && RESTARTS=$(restarts); }
has_rebooted() { local now && now=$(boot "$1") && [[ $now != "$BOOT" ]]; }
is_tidy() { fails grep -F xvm_reload <(on n1 cibadmin --query) && rests; }
is_undisturbed() {
  rests && within 60 is_tidy
  [[ $(boot web) == "$BOOT" && $(restarts) == "$RESTARTS" ]]
}
# As pcs does it.
tune() { on n1 crm_resource -r web -p migrate_downtime -v $((100 + RANDOM % 900)); }
# What the scheduler makes of a copy with another parameter.
would_reload() {
  on n1 sh -c 'cibadmin --query >/tmp/cib.xml &&
    CIB_file=/tmp/cib.xml crm_resource -r web -p heartbeat -v 77 &&
    crm_simulate --xml-file /tmp/cib.xml --run' | grep -E '^ *\* Reload +web'
}
takes_tuning() { rests && within 30 would_reload && tune && is_undisturbed; }
maintenance() { on n1 crm_attribute --name maintenance-mode --update "$1" && rests; }
have_joined() { on n1 crm_mon -1 | grep -F 'Online: [ n1 n2 ]'; }
restart_pacemaker() { on "$1" systemctl restart pacemaker && within 180 have_joined && rests; }

after_protect() {
  ci/node domain web --disk "$(ci/node disk web)" | create web
  protect web
  remember web
  tune
  on n1 cibadmin --modify --allow-create --scope configuration --xml-text '<configuration>
    <resources><primitive id="follower" class="ocf" provider="pacemaker" type="Dummy"/></resources>
    <constraints><rsc_order id="follows" first="web" then="follower"/></constraints>
    </configuration>'
  rests
  says 0 'now has' n2 set web migrate_bandwidth=500
  is_undisturbed
}
# Its plan has the follower stop unless the probe finds the guest, so the count begins afterwards.
refresh() { on n1 crm_resource --refresh -r web && rests && RESTARTS=$(restarts); }
after_refresh() {
  remember web
  refresh
  says 0 'now has' n2 set web migrate_bandwidth=600
  is_undisturbed
  refresh
  takes_tuning
}
after_election() {
  remember web
  on n1 cibadmin --modify --scope status --xml-text '<status touched="by a test"/>'
  sleep 10
  takes_tuning
}
after_maintenance() {
  remember web
  says 0 . n1 maintenance web on
  says 1 'would not do now' n1 set web nodelist=n1,n2 --allow-reboot
  says 0 'now has' n1 set web migrate_bandwidth=700
  says 0 . n1 maintenance web off
  RESTARTS=$(restarts)
  takes_tuning
}
after_restart_of_pacemaker() {
  remember web
  maintenance true
  restart_pacemaker n1
  tune
  sleep 15
  maintenance false
  takes_tuning
}
after_hold() {
  remember web
  ci/node drop-port n2 49152-49215
  on n1 crm_resource -r web --move --node n2
  within 180 says '[03]' 'held|unmanaged' n1 status web
  sleep 10
  tune
  on n1 crm_resource -r web --clear
  ci/node heal n2
  within 180 says 0 . n1 status web
  runs_on web n1
  RESTARTS=$(restarts)
  takes_tuning
}
reboots_for() { # SETTING
  remember web
  refresh
  says 1 'add --allow-reboot' n2 set web "$1"
  says 0 'web: running' n2 set web "$1" --allow-reboot
  within 60 has_rebooted web
}
replaces_the_guest() {
  ci/node domain new --disk "$(ci/node disk new)" | on n1 virsh define /dev/stdin
  refresh
  says 0 'web: running' n1 set web domain=new --allow-reboot
  within 60 boot new
  fails console web
}
# Pacemaker gives the stop on n2 the parameters of the probe there.
stops_what_migrated() {
  says 0 'now has' n1 set web force_stop=true
  refresh
  says 0 'now has' n1 set web force_stop=
  sleep 5
  says 0 . n1 migrate web n2
  remember new
  on n1 crm_resource -r web --meta -p target-role -v Stopped
  rests
  on n2 virsh list --name | fails grep new
  grep -a 'reason=shutdown' <(on n2 tail -n 3 /var/log/libvirt/qemu/new.log)
}
tells_of_a_guest_that_does_not_boot() {
  says 0 . n1 start web
  says 3 nowhere n1 set web domain=nowhere --allow-reboot
}

check 'a reloadable setting restarts nothing after xvm protect' after_protect
check '... after a refresh' after_refresh
check '... after an election' after_election
check '... during and after maintenance, in which no reboot is put off' after_maintenance
check '... during and after a restart of Pacemaker' after_restart_of_pacemaker
check '... during and after a hold' after_hold
for setting in nodelist=n1,n2 uri=qemu+unix:///system 'peer_uri=qemu+tcp://%n:16509/system' \
  state_folder=/var/lib/ha-xvm-2; do
  check "a guest that a probe has found is rebooted for $setting" reboots_for "$setting"
done
check '... and replaced for another domain' replaces_the_guest
check 'after a migration, a stop goes by the present settings' stops_what_migrated
check 'a change after which no guest boots is no success' tells_of_a_guest_that_does_not_boot
exit $((FAILURES > 0))
