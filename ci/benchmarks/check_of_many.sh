#!/bin/bash
# ci/benchmarks/check_of_many.sh GUESTS RUNNING RUNS LIMIT_MS: in the lab of $XVM_LAB: how long
# `xvm check` takes for so many guests, each with a disk of its own. RUNNING of them run, with
# firmware only; the others are disabled. They are of five kinds, which are then rehearsed once.
set -euo pipefail
guests=$1 running=$2 runs=$3 limit_ms=$4
on() { ci/node exec n1 "$@"; }

image=$(ci/node disk check-of-many)
resources=$XVM_LAB/cluster/many.xml
for ((i = 1; i <= guests; ++i)); do
  file=$XVM_LAB/cluster/guests/vm$i.xml
  cp "$image" "${image%/*}/vm$i.qcow2"
  cat >"$file" <<X
<domain type='qemu'><name>vm$i</name><uuid>$(printf '11111111-2222-4333-8444-%012d' "$i")</uuid>
  <memory unit='MiB'>16</memory><vcpu>$((i % 5 + 1))</vcpu>
  <os><type arch='x86_64'>hvm</type></os>
  <features><tcg><tb-cache unit='MiB'>8</tb-cache></tcg></features>
  <devices><disk type='file'><driver type='qcow2'/><source file='${image%/*}/vm$i.qcow2'/>
    <target dev='vda' bus='virtio'/></disk></devices></domain>
X
  cat <<X
<primitive id='vm$i' class='ocf' provider='ha-xvm' type='guest'><instance_attributes id='vm$i-p'>
  <nvpair id='vm$i-domain' name='domain' value='$file'/>
  <nvpair id='vm$i-peer' name='peer_uri' value='qemu+tcp://%n/system'/></instance_attributes>
  <meta_attributes id='vm$i-m'><nvpair id='vm$i-role' name='target-role'
    value='$( ((i <= running)) && echo Started || echo Stopped)'/></meta_attributes>
  <operations><op id='vm$i-start' name='start' interval='0' timeout='300s'/>
    <op id='vm$i-monitor' name='monitor' interval='10s' timeout='120s'/></operations></primitive>
X
done | { echo '<resources>' && cat && echo '</resources>'; } >"$resources"
on cibadmin --modify --allow-create --scope resources --xml-file "$resources"
on timeout 1200 crm_resource --wait

mapfile -t times < <(for ((run = 0; run < runs; ++run)); do
  began=$(date +%s%N)
  on xvm check >"$XVM_LAB/cluster/answer" || true # judged below
  echo $((($(date +%s%N) - began) / 1000000))
done | sort -n)
median=${times[runs / 2]}
answered=$(grep -cE '^vm[0-9]+( +(ok|runs))+ +(restarts on|is disabled)' \
  "$XVM_LAB/cluster/answer") || true
printf 'answered  %s of %s guests, %s of them running\n' "$answered" "$guests" "$running"
printf 'median    %s ms of %s runs (limit %s ms)\n' "$median" "$runs" "$limit_ms"
began=$SECONDS
on xvm check --rehearse >"$XVM_LAB/cluster/answer" || true
if ! grep -q '^Rehearsed' "$XVM_LAB/cluster/answer" || grep stand-in "$XVM_LAB/cluster/answer"; then
  exit 1
fi
printf 'rehearsal %s s (limit 60 s)\n' $((SECONDS - began))
((answered == guests && median <= limit_ms && SECONDS - began <= 60))
