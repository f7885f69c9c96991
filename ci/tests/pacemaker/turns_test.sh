#!/bin/bash
# turns: a drain copies quiet guests together and each busy one alone, and of guests that start
# together the important one is first. Exit codes as ci/lab: 3 where no cluster can be made.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."
export XVM_LAB_SLOW_COPIES=yes
# shellcheck source=ci/cluster/guests.sh
. ci/cluster/guests.sh

cluster_up "turns-$$" --guests ''
on n1 crm_attribute --name load-threshold --update 0%
on n1 crm_attribute --name migration-limit --update 2
on n1 crm_standby --node n2 --update on
for guest in busy1 busy2; do
  ci/lab guest "$guest" ha-xvm <(ci/node domain "$guest" --dirty 48 --dirty-rate 32)
done
for guest in quiet1 quiet2; do
  ci/lab guest "$guest" ha-xvm <(ci/node domain "$guest" --memory-mib 128)
done
limit_link n1 64

busy_guests_go_alone() {
  local boot drain
  boot=$(boot_of busy2 n1)
  on n1 crm_standby --node n2 --delete
  settled
  on n1 xvm drain n1 &
  drain=$!
  while kill -0 "$drain" 2>/dev/null; do
    on n2 virsh list --state-paused --name | sort | xargs
  done | grep . | uniq >"$BASE/arriving"
  wait "$drain"
  cat "$BASE/arriving"
  grep -x 'quiet1 quiet2' "$BASE/arriving"
  [[ $(grep busy "$BASE/arriving") == $'busy1\nbusy2' ]]
  [[ $(boot_of busy2 n2) == "$boot" ]]
}
important_guest_starts_first() {
  local since
  on n1 xvm set quiet2 priority=10
  within 30 on n2 grep quiet2 /var/lib/ha-xvm/.priorities
  on n1 crm_standby --node n2 --update on
  settled
  since=$(date +%s.%N)
  on n1 crm_standby --node n2 --delete
  settled
  on n2 journalctl --quiet --output cat --since "@$since" \
    --grep 'start[)] (starting the guest|success)' >"$BASE/starts"
  cat "$BASE/starts"
  (($(head -n 2 "$BASE/starts" | grep -c quiet2) == 2 && $(wc -l <"$BASE/starts") == 8))
}
check 'a drain copies the quiet guests together, and each busy one alone' busy_guests_go_alone
check 'the important guest starts before the others' important_guest_starts_first
exit $((FAILURES > 0))
