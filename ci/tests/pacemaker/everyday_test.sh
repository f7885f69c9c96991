#!/bin/bash
# everyday: xvm start, stop, restart, maintenance, drain and undrain in the typical cluster, whose
# hosts may refuse migrations; autostart. No guest is rebooted unasked.
# Exit codes as ci/lab: 3 where no cluster can be made.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
LAB=${XVM_TEST_LAB:-everyday}
export XVM_LAB_SLOW_COPIES=yes # on a busy machine, every copy takes several passes
# shellcheck source=ci/tests/pacemaker/typical_steps.sh
. ci/tests/pacemaker/typical_steps.sh
POLL_S=1

# These checks look right after a command, while the console on the node before is still fresh.
place() { lab status | awk -v guest="$1" '$0 ~ " " guest " running" { printf "%s", $1 }'; }
boot() { lab status | sed -nE "s/.* $1 running \(boot ([0-9a-f]{8}),.*/\1/p"; }
has_booted() { [[ -n $(boot "$1") ]]; }
is_rebooted() { [[ $(boot "$1") =~ ^[0-9a-f]+$ && ${BASH_REMATCH[0]} != "$2" ]]; }
boots() { within 120 has_booted web && within 120 has_booted db && echo "$(boot web) $(boot db)"; }
same() { [[ $1 == "$2" ]] || { echo "'$1' is not '$2'" && lab status && return 1; }; }
# ends CODE TEXT NODE WORD...: xvm with these words.
ends() {
  local code=0
  on "$3" xvm "${@:4}" >"$BASE/said" 2>&1 || code=$?
  cat "$BASE/said"
  same "$code" "$1"
  grep -qF -- "$2" "$BASE/said"
}
has_no_marks() {
  fails grep -P '[."]xvm-(?!rule)[rsdj]|cli-prefer' <(on n1 cibadmin --query --scope configuration)
}
is_held() { on n1 cibadmin --query --scope resources | grep -F .xvm-retry; }
gather_on() { for guest in web db app; do on n1 xvm migrate "$guest" "$1"; done; }
is_well() { within 90 has_no_marks && within 60 on n1 xvm status; }

# on_migrations NODE COMMANDS: libvirt runs them when a guest is to arrive.
on_migrations() {
  # shellcheck disable=SC2016 # for the hook
  printf '#!/bin/sh\n[ "$2" != migrate ] || { %s; }\n' "$2" |
    on "$1" sh -c 'mkdir -p /etc/libvirt/hooks; cd /etc/libvirt/hooks; cat >qemu; chmod +x qemu'
  on "$1" systemctl restart libvirtd
}

boots_of() { for guest in "$@"; do within 120 has_booted "$guest" && boot "$guest"; done; }
# crm_resource --wait does not end while a hold blocks an action.
is_at_rest() {
  rests && on n1 crmadmin --status "$(on n1 crmadmin --quiet --dc_lookup)" | grep S_IDLE
}

# keeps_what_guests_need COMMAND...: it drains n1, and no other node takes a guest.
keeps_what_guests_need() {
  local before web began=$SECONDS
  before=$(boots_of db app replica legacy) web=$(boots_of web)
  migrations refused n2 n3
  "$@"
  if [[ $1 == ends ]]; then fails is_held; else within 60 is_held; fi
  within 120 is_at_rest
  same "$(place db) $(place app)" 'n1 n1'
  # web must not be kept without its address. If that takes a reboot, the history says so.
  [[ $(boots_of web) == "$web" ]] ||
    on n1 xvm history web --since "$((SECONDS - began))s" | grep 'could not be kept'
  within 60 has_address
  is_mounted n1
  migrations accepted n2 n3
  ends 0 'safe to reboot' n1 drain n1
  within 60 fails is_mounted n1
  within 60 has_address
  on n1 xvm undrain n1
  gather_on n1
  same "$(boots_of db app replica legacy)" "$before"
  is_well
}
reboots_only_when_allowed() {
  local before
  before=$(boot legacy)
  ends 1 --allow-reboot n1 drain n3
  same "$(place legacy) $(boot legacy)" "n3 $before"
  ends 3 'safe to reboot' n1 drain n3 --allow-reboot
  grep 'the power of legacy was cut' "$BASE/said"
  within 120 is_rebooted legacy "$before"
  ends 1 'n3 is in standby' n1 migrate web n3
  ends 1 'in standby' n1 migrate web n3 --dry-run
  on n1 xvm undrain n3 --stay
  is_mounted n3
  lab witness legacy
  is_well
}
waits_for_a_long_copy() {
  local before code=0 began=$SECONDS
  before=$(boot replica)
  # Half of this is too short for its memory.
  on n1 cibadmin --modify --xml-text "<op id='replica-migrate_to-interval-0' timeout='330s'/>"
  [[ $(place legacy) != n2 ]] || code=3 # its power is cut
  ends "$code" 'safe to reboot' n1 drain n2 --allow-reboot
  ((SECONDS - began > 60))
  within 30 has_booted replica
  same "$(place db) $(place replica) $(boot replica)" "n1 n3 $before"
  on n1 xvm undrain n2 --stay
  is_well
}
# The checks that follow drain nodes dozens of times, and often leave only one.
stops_the_slow_guests() {
  ends 0 'replica: stopped' n1 stop replica
  ends 3 'legacy: stopped' n1 stop legacy
}
did_no_harm() { fails logged 'sending signal.*qemu-system|will be fenced: .* failed there'; }

stops_and_starts() {
  ends 0 'would stop web' n2 stop web --dry-run
  ends 0 'web: stopped' n2 stop web
  same "$(place web)" ''
  ends 0 'web: running on' n3 start web
  ends 2 'mean restart' n1 restrat web
  is_well
}
restarts() {
  local before home
  before=$(boots) home=$(place web)
  on "$home" virsh setmaxmem web 200M --config
  within 30 ends 0 'restart would change its memory' n2 status web
  ends 0 "web: running on $home" n2 restart web
  fails grep 'would change' <(on n2 xvm status)
  within 120 is_rebooted web "${before% *}"
  before=$(boots)
  on n2 xvm restart web --no-wait
  within 120 is_rebooted web "${before% *}"
  same "$(place web) $(boot db)" "$home ${before#* }"
  is_well
}
lifts_its_bans() {
  on n1 xvm definition web >"$BASE/web.xml"
  sed "s|</disk>|<blockio logical_block_size='4000'/>&|" "$BASE/web.xml" |
    on n1 xvm edit web --file -
  ends 3 'to lift that now: xvm start web' n1 restart web
  on n1 xvm edit web --file - <"$BASE/web.xml"
  ends 0 'web: running on' n1 start web
  fails grep 'was disabled' <(on n1 xvm history web --since 1m)
  is_well
}
leaves_alone() {
  ends 0 'xvm maintenance web off' n1 maintenance web on
  ends 3 'xvm maintenance web off' n1 status web
  on "$(place web)" virsh destroy web
  sleep 10
  same "$(place web)" ''
  ends 0 'web: running' n1 maintenance web off
  is_well
}
powers_down_and_up() {
  on n1 xvm migrate web n3
  on n1 xvm migrate db n2
  ends 3 'db: stopped' n1 stop --all # the power of legacy is cut
  same "$(place web)$(place db)" ''
  ends 0 'web: running on n3' n1 start --all
  same "$(place db)" n2
  is_well
}
# changed_in_mid_migration CLOSE COMMAND...: while web leaves n1 for n3. CLOSE keeps it off n2.
changed_in_mid_migration() {
  local before
  before=$(boots)
  on n1 xvm migrate db n3
  on n1 xvm migrate app n3
  on n1 xvm migrate web n1
  is_well
  on n3 rm -f /run/arriving
  "$1"
  on n1 crm_standby --node n1 --update on
  within 30 on n3 test -e /run/arriving
  "${@:2}"
  within 90 fails on n1 virsh domstate web
  on n1 crm_resource --wait
  within 150 has_no_marks
  on n1 crm_resource --wait
  same "$(boots)" "$before"
}
standby_n2() { on n1 crm_standby --node n2 --update on; }
# n2 keeps its storage: Pacemaker migrates no guest while an instance of that clone moves.
ban_n2() { on n1 crm_resource --quiet --resource web --ban --node n2; }
swap_n3_for_n2() {
  on n1 crm_resource --resource web --clear
  on n1 crm_standby --node n3 --update on
}
outlasts_a_new_plan() {
  on_migrations n3 'touch /run/arriving; sleep 8'
  changed_in_mid_migration standby_n2 on n1 crm_standby --node n2 --update off
  same "$(place web)" n3
  on n1 xvm undrain n1 --stay
}
outlasts_the_drain_of_its_target() {
  changed_in_mid_migration ban_n2 swap_n3_for_n2
  same "$(place web)" n2
  fails grep claimed-elsewhere <(on n3 journalctl --since -3min)
  for node in n1 n3; do on n1 xvm undrain "$node" --stay; done
  on_migrations n3 true
}
stays_after_a_refusal() {
  local before
  gather_on n1
  before=$(boots)
  migrations refused n3
  ends 1 'web keeps running on n1' n2 migrate web n3
  is_well
  on n2 crm_resource --resource web --move --node n3
  within 60 is_held
  on n2 crm_resource --resource web --clear
  is_well
  same "$(boots)" "$before"
}
drains_past_a_refusal() {
  local before
  before=$(boots)
  # As on a busy host, migrate_to looks at the cluster only after the service has changed it.
  on n1 sh -c 'cd /usr/sbin; mv cibadmin cibadmin.real; cat >cibadmin; chmod +x cibadmin' <<'X'
#!/bin/sh
case "$*" in *--no-children*node_state*) sleep 1.3 ;; esac
exec /usr/sbin/cibadmin.real "$@"
X
  ends 0 'safe to reboot' n1 drain n1
  on n1 mv /usr/sbin/cibadmin.real /usr/sbin/cibadmin
  same "$(place web) $(place db)" 'n2 n2'
  on n2 xvm status --brief | grep 'In standby: n1'
  ends 0 'web: running on n1' n3 undrain n1
  same "$(boots)" "$before"
  is_well
}
drains_while_the_service_is_late() {
  local before code=0 began=$SECONDS
  before=$(boots)
  on n1 systemctl kill --signal STOP --kill-whom main ha-xvm
  on n1 xvm drain n1 >"$BASE/said" 2>&1 || code=$?
  on n1 systemctl kill --signal CONT --kill-whom main ha-xvm
  cat "$BASE/said"
  same "$code" 0
  on n1 xvm history --json --since "$((SECONDS - began))s" | grep -c migration-failed
  same "$(place web) $(place db) $(boots)" "n2 n2 $before"
  sleep 3
  fails on n1 journalctl --quiet --unit ha-xvm --since -15s --grep 'libvirt does not answer'
  on n1 xvm undrain n1
  is_well
}
# Whichever node Pacemaker prefers, one of the two rounds needs the other one.
tries_all_nodes_again() {
  local before open
  before=$(boots)
  for open in n3 n2; do
    migrations refused n2 n3
    ends 3 'NOT safe to reboot' n1 drain n1
    migrations accepted "$open"
    on n1 systemctl stop ha-xvm
    ends 0 'safe to reboot' n1 drain n1
    on n1 systemctl start ha-xvm
    same "$(place web) $(place db)" "$open $open"
    on n1 xvm undrain n1
    is_well
  done
  same "$(boots)" "$before"
}
waits_and_is_watched() {
  local before
  before=$(boots)
  on n1 xvm drain n2
  ends 3 'NOT safe to reboot' n1 drain n1
  ends 3 'it waits to leave n1' n2 status web
  same "$(boots)" "$before"
  on n1 virsh destroy db
  within 120 is_rebooted db "${before#* }"
  same "$(boot web)" "${before% *}"
  ends 3 'web was rebooted' n1 drain n1 --allow-reboot
  grep 'undrain n2 first' "$BASE/said"
  on n1 xvm undrain n2
  on n1 xvm undrain n1
  is_well
}

ignores_autostart() {
  on n1 xvm migrate web n2
  on n2 virsh autostart web
  lab kill n2
  within 180 has_booted web
  lab heal n2
  within 120 on n2 journalctl --quiet --unit ha-xvm-autostart --grep 'web: turned off autostart'
  fails grep -x web <(on n2 virsh list --name)
  lab witness web
}

check 'a drain that all nodes refuse leaves the guests their storage' \
  keeps_what_guests_need ends 3 'NOT safe to reboot' n1 drain n1
check '... and so does a plain standby' \
  keeps_what_guests_need on n1 crm_standby --node n1 --update on
check 'a guest that cannot migrate is rebooted only when that is allowed' reboots_only_when_allowed
check 'a drain waits for a long copy, and keeps two guests apart' waits_for_a_long_copy
check 'a guest is stopped and started' stops_and_starts
check '... restarted, also by a command that does not wait' restarts
check '... started at once when the cause of its failed starts is gone' lifts_its_bans
check '... left alone in maintenance' leaves_alone
check 'all guests stop, and start where they were' powers_down_and_up
check 'a guest that ignores the power button is stopped, too' stops_the_slow_guests
check 'a migration outlasts a node that returns' outlasts_a_new_plan
check '... and the standby of its target' outlasts_the_drain_of_its_target
check 'a guest stays when the target refuses it' stays_after_a_refusal
check 'a drain finds the node that takes them, and they return' drains_past_a_refusal
# From here on web has to wait on a node in standby, where its address cannot start.
on n1 crm_resource --quiet --resource web-ip --meta --set-parameter target-role -v Stopped
check '... also when the service is late' drains_while_the_service_is_late
check '... also when it is repeated' tries_all_nodes_again
check 'a drain that no node takes waits, with its guests watched' waits_and_is_watched
check 'autostart starts no guest on a node that returns' ignores_autostart
check 'no unmount has killed a guest, and no failed stop has fenced a node' did_no_harm
exit $((FAILURES > 0))
