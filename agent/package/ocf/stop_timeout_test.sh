#!/usr/bin/env bash
# The stops of the internal agents end within their timeout, whatever hangs. A resource that was
# removed has lost its own timeout and on-fail: it gets 20 s, and a failure fences its node.
set -euo pipefail
cd "$(dirname "$0")"
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
stand_in() { printf '#!/bin/sh\n%s\n' "$2" | install /dev/stdin "$folder/$1"; }
stand_in xvm "touch $folder/guarded; exec sleep 60"
stand_in logger 'exec cat'

stops() { # AGENT TIMEOUT_S
  touch "$folder/r.state"
  sed "s|/opt/SUNWscxvm/bin|$folder|; s|/run/resource-agents|$folder|" "$1" >"$folder/agent"
  PATH=$folder:$PATH OCF_RESOURCE_INSTANCE=r OCF_RESKEY_CRM_meta_timeout=${2}000 \
    timeout "$2" sh "$folder/agent" stop
  [[ ! -e $folder/r.state ]]
}

stand_in cibadmin 'exit 105'
stops reservation 20
stops guard 20
[[ ! -e $folder/guarded ]]

stand_in cibadmin 'exec sleep 60'
stops reservation 20
[[ -e $folder/guarded ]]
