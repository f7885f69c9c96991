#!/bin/bash
# rolling_upgrade_test.sh COMMIT [cluster|folder]: a guest that the release of that commit started
# migrates between it and this build, stays where it is when a migration fails in the half-upgraded
# cluster, and fails over.
# Exit codes as ci/lab: 3 where no cluster can be made, or the history lacks the commit.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
RELEASE=${1:?the commit of a release} RECORDS=${2:-cluster}
OLD=$(ci/tests/pacemaker/released_package.sh "$RELEASE")
lab() { ci/lab --lab "upgrade-$RELEASE" "$@"; }
on() { lab shell "$@"; }
BASE=$(mktemp -d)
POLL_S=1
# shellcheck source=ci/nodes/checks.sh
. ci/nodes/checks.sh

down_at_the_end lab down
lab up --nodes 2 --guests '' --records "$RECORDS" || exit
cp "$OLD" "$(lab folder)/tmp/old.deb"
cp "$(lab package)" "$(lab folder)/tmp/new.deb"

install() { on "$1" dpkg --force-confold -i "$(lab folder)/tmp/$2.deb"; } # NODE old|new
place() { lab status | awk '/ web running/ { printf "%s", $1 }'; }
boot() { lab status | sed -nE 's/.* web running \(boot ([0-9a-f]{8}),.*/\1/p'; }
has_booted() { [[ -n $(boot) ]]; }
is_on() { [[ $(place) == "$1" ]]; }
is_untouched_on() {
  on n1 timeout 120 crm_resource --wait
  within 60 has_booted
  [[ "$(place) $(boot)" == "$1 $FIRST" ]] || { lab status && return 1; }
}
moves_to() {
  on n1 crm_resource --resource web --move --node "$1"
  is_untouched_on "$1"
  on n1 crm_resource --resource web --clear
}
is_managed() {
  local status
  status=$(on n1 crm_mon -1) && [[ $status == *Started* && ! $status =~ unmanaged|maintenance ]]
}

install n1 old >/dev/null
install n2 old >/dev/null
lab guest web
within 120 has_booted
FIRST=$(boot)

meets_the_new_release() {
  moves_to n1
  install n2 new
  moves_to n2
}
stays_after_a_failed_migration() {
  # shellcheck disable=SC2016 # for the hook
  printf '#!/bin/sh\n[ "$2" != migrate ] || [ ! -e /run/closed ]\n' |
    on n1 install -D /dev/stdin /etc/libvirt/hooks/qemu
  on n1 sh -c 'touch /run/closed && systemctl restart libvirtd'
  on n1 crm_resource --resource web --move --node n1
  within 60 on n2 sh -c 'xvm history web | grep -i "migration.*failed"'
  on n1 crm_resource --resource web --clear
  within 180 is_managed
  is_untouched_on n2
  on n1 rm /run/closed
}
is_upgraded_where_it_runs() {
  moves_to n1
  install n1 new
  is_untouched_on n1
  within 60 on n1 xvm status
  moves_to n2
}
fails_over() {
  lab kill n2
  within 180 is_on n1
}

check 'it migrates from the old release to the new one' meets_the_new_release
check 'a migration back that fails leaves it running' stays_after_a_failed_migration
check 'it migrates back, and its node is upgraded' is_upgraded_where_it_runs
check 'it fails over' fails_over
exit $((FAILURES > 0))
