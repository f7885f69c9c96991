#!/bin/bash
# docs/manual/drbd.md on two real nodes, with a stand-in for DRBD (fakes/drbd): the second side of a
# disk is open for the time of a move, and never else.
# Exit codes as ci/lab: 3 where no cluster can be made.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
# shellcheck source=ci/cluster/guests.sh
. ci/cluster/guests.sh

cluster_up drbd
drbd_resource db
definition=$XVM_LAB/cluster/db.xml
drbd_guest db >"$definition"

can_open() { on "$1" dd if=/dev/drbd/by-res/db/0 of=/dev/null count=1 status=none; }
only_on() { can_open "$1" && ! can_open "$(other "$1")"; }
where() {
  from=$(home_of db) to=$(other "$from")
  boot=$(boot_of db "$from")
}
begin_move() {
  where
  on n1 crm_resource --quiet --resource db --move --node "$to"
  within 30 can_open "$to"
  can_open "$from"
}

boots() {
  drbd_hook
  ci/lab guest db ha-xvm "$definition"
  set_parameters db migrate_bandwidth=8
  where
  only_on "$from"
}
is_not_started_twice() {
  where
  grep 'db is Primary on another node' <(on "$to" virsh create "$definition" 2>&1)
  only_on "$from"
}
moves_alive() {
  begin_move
  settled
  [[ $(boot_of db "$to") == "$boot" ]]
  only_on "$to"
}
stays() {
  begin_move
  on n1 xvm switch db --cancel
  [[ $(boot_of db "$from") == "$boot" ]]
  within 10 only_on "$from"
}
fails_over() {
  where
  ci/lab kill "$from"
  boot_of db "$to"
  can_open "$to"
}
check 'without the hook no node can open its disk' fails on n1 virsh create "$definition"
check 'it boots, and its node alone is Primary' boots
check 'a second start by hand is refused' is_not_started_twice
check 'it moves alive, and both are Primary only meanwhile' moves_alive
check 'a move that is called off closes the second side again' stays
check 'its node dies, and it boots on the other one' fails_over
exit $((FAILURES > 0))
