#!/bin/bash
# ci/cluster/manual_test.sh [--system debian13]: what the manual tells an administrator of Pacemaker
# to type, typed into a cluster of three real nodes. Exit codes: 0 good, 1 a check failed, 3 not
# possible here (with the reason).
set -euo pipefail

ROOM=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")
BASE=$(mktemp -d /var/tmp/xvm-manual-test.XXXXXX)
export XDG_RUNTIME_DIR=$BASE/runtime
unset XVM_LAB XVM_LAB_RUN
mkdir "$XDG_RUNTIME_DIR"
PATIENCE_S=300 # a crowded machine is slow, not broken
# shellcheck source=ci/nodes/checks.sh
. "$ROOM/../nodes/checks.sh"
# shellcheck source=ci/tests/manual.sh
. "$ROOM/../tests/manual.sh"
cd /

lab() { "$ROOM/../lab" "$@"; }
node() { XVM_LAB=$(lab folder) "$ROOM/../node" "$@"; }

down_at_the_end lab down

# type_below PAGE#HEADING [NODE [N]]: the Nth block of commands below that heading, on that node.
type_below() {
  local commands
  commands=$(manual "$1" "${3:-1}" | sed -E 's/\bnode([123])\b/n\1/g')
  [[ -n $commands ]] || { echo "the manual has no such commands" && return 1; }
  lab shell "${2:-n1}" bash -c "cd $BASE
set -euxo pipefail
$commands"
}

place() { lab status | awk -v guest="$1" '$0 ~ " " guest " running" { printf "%s", $1 }'; }
boot_of() { lab status | sed -nE "s/.* $1 running \(boot ([0-9a-f]{8}),.*/\1/p"; }
# Each look is a question to the whole cluster.
a_second_apart() { "$@" || { sleep 1 && return 1; }; }
eventually() { within "$PATIENCE_S" a_second_apart "$@"; }
runs_on() { [[ $(place "$1") == "$2" ]]; }
runs_on_not() { [[ $(place "$1") == n? && $(place "$1") != "$2" ]]; }
has_booted() { [[ -n $(boot_of "$1") ]]; }
is_the_same_boot() {
  eventually has_booted "$1"
  echo "$2 -> $(boot_of "$1")"
  [[ $(boot_of "$1") == "$2" ]]
}
pacemaker_says() { lab shell n1 crm_mon -1 | tee /dev/stderr | grep -qE "$1"; }

code=0
lab up --guests db --agent VirtualDomain "$@" || code=$?
case $code in
  0) ;;
  3) echo 'skipped: see the reason above' && exit 3 ;;
  *) exit 1 ;;
esac
node domain web | lab shell n1 virsh define /dev/stdin
lab shell n1 virsh start web

eventually has_booted db
home=$(place db) boot=$(boot_of db)
check 'VirtualDomain is replaced' lab shell n1 xvm take-over --from VirtualDomain
# From Pacemaker 2.1.7 on, a further probe may be under way.
check '... its guest is found where it runs' \
  eventually pacemaker_says "db.*ha-xvm:guest.*Started $home"
check '... without a stop' is_the_same_boot db "$boot"
check '... and claimed there' eventually lab shell n1 /opt/SUNWscxvm/bin/xvm status db

# The manual's first page is typed by ci/tests/quick_start, on hosts without TCP.
check 'a guest is protected' lab shell n1 xvm protect web --peer-uri 'qemu+tcp://%n/system'
check '... and runs' eventually has_booted web
check '... and is valid' lab shell n1 crm_resource --resource web --validate
check '... and all is well' eventually lab shell n1 xvm status web
check 'looking' type_below 'pacemaker.md#See what runs where' "$(place web)"
check 'a trace' type_below 'files.md#Tracing' "$(place web)"

check 'stop, start and restart' type_below 'pacemaker.md#Start, stop and restart'
check 'power maintenance' type_below 'pacemaker.md#Power the whole cluster down'
eventually has_booted web

boot=$(boot_of web)
check 'xvm switch' type_below 'pacemaker.md#Migrate a guest'
check '... moves it' runs_on web n2
check '... the same by hand' lab shell n1 sh -ec 'crm_resource --resource web --move --node n3
  crm_resource --wait; crm_resource --resource web --clear'
check '... moves it, too' runs_on web n3
lab shell n1 /opt/SUNWscxvm/bin/xvm switch web --to n2
check 'n2 is evacuated' type_below 'pacemaker.md#Reboot or patch a node'
check '... its guest is elsewhere' runs_on_not web n2
check '... alive' is_the_same_boot web "$boot"
check '... and n2 is back in service' type_below 'pacemaker.md#Reboot or patch a node' n1 2

check 'Pacemaker keeps its hands off' type_below 'pacemaker.md#Put a guest into maintenance'
check '... and says so' pacemaker_says 'web.*(unmanaged|maintenance)'
check '... and comes back' type_below 'pacemaker.md#Put a guest into maintenance' "$(place web)" 2
check '... to the same boot' is_the_same_boot web "$boot"

migrate_to=$(lab shell n1 cibadmin --query --xpath "//primitive[@id='web']//op[@name='migrate_to']")
op_id=$(grep -om1 ' id="[^"]*"' <<<"$migrate_to")
lab shell n1 cibadmin --modify --xml-text "<op $op_id on-fail='block'/>"
home=$(place web) target=n1
[[ $home != n1 ]] || target=n3
node daemon "$target" kill
lab shell n1 crm_resource --resource web --move --node "$target"
check 'a migration fails' eventually pacemaker_says 'web.*(unmanaged|blocked)'
check '... the guest runs on' is_the_same_boot web "$boot"
lab shell n1 crm_resource --resource web --clear
node daemon "$target" start
check '... it is unblocked' type_below 'pacemaker.md#A blocked guest'
check '... and afterwards' is_the_same_boot web "$boot"
check '... and Pacemaker looks after it' pacemaker_says "web.*Started $home"

if ((FAILURES > 0)); then
  echo "$FAILURES checks failed" && exit 1
fi
echo "all checks passed in $SECONDS s"
