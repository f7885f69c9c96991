#!/bin/bash
# ci/benchmarks/encrypted_migration.sh RUNS: how long `xvm migrate` takes for a guest with 512 MiB
# of random data: as `xvm protect` sets it up where there are certificates, and in the clear.
set -euo pipefail
cd "$(dirname "$0")/../.."
runs=$1
BASE=$(mktemp -d)
XVM_LAB=$(ci/lab --lab "bench-$$" folder)
export XVM_LAB
# shellcheck source=ci/nodes/checks.sh
. ci/nodes/checks.sh
# shellcheck source=ci/tests/quick_start/steps.sh
. ci/tests/quick_start/steps.sh

down_at_the_end ci/lab down
ci/lab up --nodes 3 --guests '' >/dev/null || exit
head -c 512M /dev/urandom >"$XVM_LAB/storage/memory"
definition=$(ci/node domain web --memory-mib 768 --tick 1000)
cat >"$XVM_LAB/web.xml" <<X
${definition%</domain>}<commandline xmlns='http://libvirt.org/schemas/domain/qemu/1.0'>
<arg value='-device'/><arg value='loader,file=$XVM_LAB/storage/memory,addr=0x8000000,force-raw=on'/>
</commandline></domain>
X
{
  prepare_hosts
  on n1 xvm certificates
  on n1 virsh define "$XVM_LAB/web.xml"
  on n1 virsh start web
  boot_of web n1 >"$BASE/boot.web"
  on n1 xvm protect web
} >"$BASE/log" 2>&1

set_parameter() { on n1 crm_resource -Q -r web --set-parameter "$1" --parameter-value "$2"; }
declare -A times
for ((run = 0; run < runs; ++run)); do
  for tls in true false; do
    set_parameter migrate_tls "$tls"
    on n1 timeout 120 crm_resource --wait
    target=$([[ $(home_of web) == n1 ]] && echo n2 || echo n1)
    began_ms=$(now_ms)
    on n1 xvm migrate web "$target" 2>"$BASE/log" || { cat "$BASE/log" && exit 2; }
    times[$tls]+="$(($(now_ms) - began_ms))"$'\n'
  done
done
is_same_boot web "$(home_of web)" || { echo 'the guest was rebooted' && exit 2; }

declare -A medians
for tls in false true; do
  mapfile -t sorted < <(printf %s "${times[$tls]}" | sort -n)
  medians[$tls]=${sorted[runs / 2]}
  echo "migrate_tls=$tls: ${medians[$tls]} ms (${sorted[0]}-${sorted[-1]})"
done
echo "ratio $(awk "BEGIN { printf \"%.2f\", ${medians[true]} / ${medians[false]} }")"
