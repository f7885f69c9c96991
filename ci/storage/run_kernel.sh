#!/bin/bash
# ci/storage/run_kernel.sh DIRECTORY KERNEL ARGUMENT...: process 1 of a host's PID namespace, so
# that one signal is a power loss. It ends when the host powers itself off.
set -uo pipefail
# shellcheck source=ci/nodes/process.sh
. "$(dirname "$(readlink -f "$0")")/../nodes/process.sh"
directory=$1 kernel=$2
shift 2
record_self "$directory/init"

# To reboot, user-mode Linux executes its own name again, and then finds its network devices taken.
# Under this name it ends instead, and is started anew.
rebooted=75
printf '#!/bin/sh\nexit %s\n' "$rebooted" | install /dev/stdin "$directory/reset"
while :; do
  rm -rf "$directory/uml"
  (exec -a "$directory/reset" "$kernel" uml_dir="$directory" umid=uml "$@")
  (($? == rebooted)) || exit 0
done
