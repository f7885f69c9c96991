#!/bin/bash
# In the real guest: ticks on the console as the small guests do (ci/nodes/guest/init.c), so that
# the same witness can follow it. It starts no process, which is dear under emulation.
read -r boot </proc/sys/kernel/random/boot_id
exec {silence}<> <(:)
while :; do
  read -r up _ </proc/uptime
  # Numbered by the uptime, so that no number comes twice if systemd starts this again.
  echo "[$HOSTNAME ${boot:0:8} up=$up] tick ${up/./}" >/dev/ttyS0
  read -r -t 0.5 -u "$silence"
done
