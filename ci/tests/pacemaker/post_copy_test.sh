#!/bin/bash
# A guest that changes its memory faster than it is copied, with migrate_post_copy: it moves alive,
# also past a connection that breaks; where either of its halves is lost it boots anew, and what was
# left on its source never runs again. Exit codes as ci/lab: 3 where no cluster can be made.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
# shellcheck source=ci/cluster/guests.sh
. ci/cluster/guests.sh

cluster_up post-copy
ci/lab guest busy ha-xvm <(ci/node domain busy --dirty 32)
set_parameters busy migrate_post_copy=true migrate_auto_converge=false migrate_bandwidth=12

# Sets from, to and boot, and returns when the guest lives on both nodes.
switched_over() {
  settled
  from=$(home_of busy) to=$(other "$from")
  boot=$(boot_of busy "$from")
  on n1 crm_resource --quiet --resource busy --move --node "$to"
  within 60 is busy "$to" 'running (post-copy)'
  left_at=$(console_size busy "$from")
}
has_arrived() {
  settled
  [[ $(boot_of busy "$to") == "$boot" ]]
  fails on "$from" virsh dominfo busy
  fails grep Failed <(on n1 crm_mon -1)
}
boots_anew() {
  within 200 is busy "$to" 'running (booted)'
  local now
  now=$(boot_of busy "$to")
  [[ $now != "$boot" ]]
  fails ticks_behind busy "$from" "$left_at"
}

moves_alive() {
  switched_over
  grep 'by post-copy, with no way back' <(on "$to" xvm status busy)
  has_arrived
}
outlives_its_connection() {
  switched_over
  # QEMU cannot be resumed through libvirt while its main thread waits for a page.
  on "$from" virsh migrate-setspeed busy 1 --postcopy
  boot_of busy "$to" >/dev/null
  on "$from" virsh domjobabort busy --postcopy
  has_arrived
  on "$from" journalctl --grep 'resuming the interrupted post-copy'
}
loses_its_target() {
  switched_over
  # shellcheck disable=SC2016 # for the node's shell
  on "$to" sh -c 'kill -KILL "$(cat /run/libvirt/qemu/busy.pid)"'
  boots_anew
}
loses_its_source() {
  switched_over
  ci/lab kill "$from"
  boots_anew
}
check 'it moves alive, and its claim says that there is no way back' moves_alive
check 'its connection breaks, and the copy is taken up again' outlives_its_connection
check 'the half at the target dies: it boots anew' loses_its_target
check 'its source loses power: it boots anew' loses_its_source
exit $((FAILURES > 0))
