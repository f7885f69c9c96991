#!/bin/bash
# bin/drbd-hook over a drbdadm that shows given states and records what it is told.
set -euo pipefail
hook=$(dirname "$(readlink -f "$0")")/bin/drbd-hook
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
export HA_XVM_DRBD_STATE=$scratch/state PATH=$scratch:$PATH
cat >"$scratch/drbdadm" <<'EOF'
#!/bin/sh
if [ "$1" != status ]; then
  printf '%s ' "$*" >>"${0%/*}/told"
elif [ -s "${0%/*}/told" ]; then
  printf 'web role:Primary\n%b\n' "${LATER:-$NOW}"
else
  printf 'web role:Secondary\n%b\n' "$NOW"
fi
EOF
chmod +x "$scratch/drbdadm"

disk="<source dev='/dev/drbd/by-res/web/0'/>"
# expect OPERATION EXIT_STATUS TOLD
expect() {
  local status=0
  : >"$scratch/told"
  "$hook" guest "$1" begin - <<<"$disk" 2>/dev/null || status=$?
  [[ $status == "$2" && $(<"$scratch/told") == "$3" ]] && return
  echo "line ${BASH_LINENO[0]}: exit $status, told '$(<"$scratch/told")'" >&2
  exit 1
}
beside() { printf '  disk:%s\n  peer role:%s\n    peer-disk:UpToDate' "$1" "$2"; }
alone() { printf '  disk:%s\n  peer connection:Connecting' "$1"; }

NOW=$(beside UpToDate Secondary) expect prepare 0 'primary web '
NOW=$(beside UpToDate Primary) expect prepare 1 ''
NOW=$(alone UpToDate) expect prepare 0 'primary web '
NOW=$(alone Consistent) expect prepare 1 ''
# Another boot at the same moment.
NOW=$(beside UpToDate Secondary) LATER=$(beside UpToDate Primary) \
  expect prepare 1 'primary web secondary web '

expect migrate 0 ''
NOW=$(beside UpToDate Primary) expect prepare 0 'primary web '
expect migrate 0 ''
NOW=$(beside Inconsistent Primary) expect prepare 1 ''
expect migrate 0 ''
NOW=$(alone UpToDate) expect prepare 1 ''

HA_XVM_DRBD_STATE=/dev/null/none expect reconnect 0 ''
# The disk was unplugged.
disk='' expect release 0 'secondary web '
disk='' expect release 0 ''
disk='' expect prepare 0 ''
