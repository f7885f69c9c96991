#!/bin/bash
# status_of_many.sh BIN GUESTS RUNS LIMIT_MS: behind ci/tests/life/with_test_driver.sh: how
# long `xvm status` takes for so many running guests of one node, and how many processes it starts.
set -euo pipefail
bin=$1 guests=$2 runs=$3 limit_ms=$4
folder=$(mktemp -d)
trap 'rm -rf --one-file-system "$folder"' EXIT
mkdir -m 0700 "$folder/admin" "$folder/state"

definition() { # NUMBER
  printf '<domain type="test"><name>web%s</name>' "$1"
  printf '<uuid>11111111-2222-4333-8444-%012d</uuid>' "$1"
  echo '<memory>65536</memory><os><type>hvm</type></os></domain>'
}
for ((i = 1; i <= guests; ++i)); do
  definition "$i" >"$folder/$i.xml"
  printf 'define %s\nstart web%s\n' "$folder/$i.xml" "$i"
done >"$folder/orders"
virsh -q -c "$XVM_TEST_DRIVER_URI" <"$folder/orders" >"$folder/log"

for ((i = 1; i <= guests; ++i)); do
  mkdir -m 0700 "$folder/admin/vm$i"
  printf 'DOMAIN=web%s\nFAILOVER=normal\nADMIN=%s\nURI=%s\n' \
    "$i" "$folder/admin" "$XVM_TEST_DRIVER_URI" >"$folder/configuration"
  "$bin/control_xvm" -R "vm$i" -G "vm$i" --config "$folder/configuration" --quiet --node n1 \
    --cluster-commands /none --state-folder "$folder/state" start
done

status=("$bin/xvm" status --state-folder "$folder/state" --cluster-commands /none)
for ((run = 0; run < runs; ++run)); do
  began=$(date +%s%N)
  "${status[@]}" >"$folder/out" || true # 3: who did not answer in time is counted below
  echo $((($(date +%s%N) - began) / 1000000))
done | sort -n >"$folder/times"
seen=$(grep -c 'runs on n1$' "$folder/out") || true
median=$(sed -n "$(((runs + 1) / 2))p" "$folder/times")
strace -f -qq -e trace=execve -e signal=none -o "$folder/calls" "${status[@]}" >"$folder/out" ||
  true
processes=$(cut -d' ' -f1 "$folder/calls" | sort -u | wc -l)
printf 'seen running  %s of %s guests\n' "$seen" "$guests"
printf 'median        %s ms of %s runs (limit %s ms)\n' "$median" "$runs" "$limit_ms"
printf 'started       %s processes beside itself (limit 2)\n' $((processes - 1))
[ "$seen" = "$guests" ] && [ "$median" -le "$limit_ms" ] && [ "$processes" -le 3 ]
