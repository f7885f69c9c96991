#!/bin/bash
# seeds_test.sh XVM-SIM: 5,000 seeds of what `xvm protect` sets up break no invariant, and the
# judges excuse no more than sim/program/excuses.txt allows: an excuse can hide harm.
set -euo pipefail
cd "$(dirname "$0")"
# Each of these has shown a fault that no short scenario reaches.
for seed in 12016742 12036766 12100610 12117522 12140974 12146808 12156642 12157629 12185350 \
  15045642 15140357 16011662 16087409 16106480 16158661 16190625 16197314 17054040 \
  17064048 17111786 17153972 17171469 76077405 77000669 81081928 81082317 84054508 84056497 \
  85041752 85055980 105005482; do
  (cd ../.. && "$1" run --seed "$seed")
done
report=$(cd ../.. && "$1" run --setup protect --seeds 1..5000) || { echo "$report" && exit 1; }
# Those seeds have no host that shuts down, and no guest that hangs.
for rare in 'jobs host-shutdown S16' 'varied guest-locks-up L6'; do
  read -r setup fault judge <<<"$rare"
  more=$(cd ../.. && "$1" run --setup "$setup" --fault "$fault" --seeds 1..300) ||
    { echo "$more" && exit 1; }
  report+=$'\n'$(grep -F "($judge):" <<<"$more" || true)
done
echo "$report"
# Among all faults, this one comes only once in 10,000 seeds.
kills=$(cd ../.. && "$1" run --setup protect --fault agent-kill --seeds 1201..1800) ||
  { echo "$kills" && exit 1; }
grep -q '^refusals killed between their writes' <<<"$kills" ||
  { echo 'no seed has killed a refusal between its writes' && exit 1; }
awk '
  NR == FNR { if (!/^#/) allowed[$1 " " $2] = $3; next }
  { judge = "" }
  /\(S10\):/ { judge = "boot" }
  /\(S11\):/ { judge = "reboot" }
  /\(L5\):/ { judge = "hidden" }
  /\(L6\):/ { judge = "hang" }
  /\(S16\):/ { judge = "unasked" }
  /\(L2\):/ { judge = "lapse" }
  /\(S13, L3\):/ { judge = "hold" }
  /^executed nowhere/ { judge = "down" }
  /^executes nowhere/ { judge = "stays-down" }
  judge {
    sub(/.*: /, "")
    for (i = 1; i < NF; i += 2) {
      excuse = judge " " $i
      counted++
      if ($i == "current" || $(i + 1) <= allowed[excuse] + 0) continue
      print "more than sim/program/excuses.txt allows:", excuse, $(i + 1)
      has_risen = 1
    }
  }
  END { exit has_risen || !counted }' excuses.txt - <<<"$report"
