#!/bin/bash
# ci/cluster/node_clear.sh: on a node: ends agents and guests, and forgets the guests.
set -euo pipefail

for process in /proc/[0-9]*; do
  { read -r name <"$process/comm"; } 2>/dev/null || continue
  case $name in
    control_xvm* | guest* | qemu-system-*) kill -9 "${process#/proc/}" 2>/dev/null || true ;;
  esac
done
for ((i = 0; i < 100; i++)); do
  mapfile -t domains < <(virsh -q -c qemu:///system list --all --name | grep .)
  ((${#domains[@]} > 0)) || exit 0
  for domain in "${domains[@]}"; do
    # Of a domain that runs only the definition goes, and the rest of it with its emulator.
    virsh -q -c qemu:///system undefine "$domain" --managed-save --snapshots-metadata \
      --checkpoints-metadata || true
  done
done
echo "still there: ${domains[*]}" >&2
exit 1
