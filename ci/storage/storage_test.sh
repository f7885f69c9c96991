#!/bin/bash
# ci/storage/storage_test.sh [--package DEB] [--alone] [--lab NAME] [--list] [ROW[:EVENT]...]
#
# The table "storage x event" of docs/developers/storage-lab.md; default: all of it. In each cell no
# acknowledged write may be lost, and our guest must run in the end without an administrator. A
# guest of VirtualDomain meets the same event on the same host, and is reported but not judged.
#
#   --alone      without the guest of VirtualDomain
#   --lab NAME   one row on this lab, which is made if it is not up, and stays up
#
# Exit codes: 0 good, 1 a cell failed, 2 wrong use, 3 not possible here.
set -euo pipefail
cd "$(dirname "$0")/../.."
POLL_S=2 # the hosts want the CPUs
# shellcheck source=ci/nodes/checks.sh
. ci/nodes/checks.sh
# shellcheck source=fakes/drbd/contract.sh
. fakes/drbd/contract.sh
# shellcheck source=ci/storage/events.sh
. ci/storage/events.sh

known=({nfs4,drbd,nfs3,iscsi,ceph,gds}:{migration,power-loss,cut-one,cut-all} sbd:power-loss)
known+=(drbd:contract ceph:stuck-check ceph:cut-in-turn)

usage() { sed -n '2,11s/^# \{0,1\}//p' "$0" >&2 && exit 2; }

cells=() package=() lab='' alone=no
while (($# > 0)); do
  case $1 in
    --list) printf '%s\n' "${known[@]}" && exit ;;
    --alone) alone=yes ;;
    --package) package=(--package "${2:?wants a file}") && shift ;;
    --lab) lab=${2:?wants a name} && shift ;;
    *)
      count=${#cells[@]}
      for cell in "${known[@]}"; do
        [[ $1 != "$cell" && $1 != "${cell%:*}" ]] || cells+=("$cell")
      done
      ((${#cells[@]} > count)) || usage
      ;;
  esac
  shift
done
((${#cells[@]} > 0)) || cells=("${known[@]}")
mapfile -t rows < <(printf '%s\n' "${cells[@]%:*}" | awk '!seen[$0]++')
[[ -z $lab || ${#rows[@]} == 1 ]] || usage

row_up() {
  local options=(--storage "$ROW")
  [[ $ROW != sbd ]] || options=(--storage iscsi --fencing sbd)
  ! under_gds || options=(--storage nfs4 --engine gds)
  if [[ ! -e $XVM_LAB/complete ]]; then
    ci/lab up --kernel own "${options[@]}" "${package[@]}" --guests '' || return
  elif [[ $(<"$XVM_LAB/cluster/storage") != "${options[1]}" ]]; then
    echo "the lab $lab has another storage than ${options[1]}" >&2 && exit 2
  elif ((${#package[@]} > 0)); then
    repair && ci/lab install "${package[1]}" || return
  fi
  [[ -e $XVM_LAB/cluster/guests/$OURS.xml ]] || ci/lab guest "$OURS" ha-xvm || return
  [[ ${#GUESTS[@]} == 1 || -e $XVM_LAB/cluster/guests/$THEIRS.xml ]] ||
    ci/lab guest "$THEIRS" VirtualDomain
}

BASE=$(mktemp -d)
XVM_LAB=$(ci/lab --lab "${lab:-storage-$$}" folder)
export XVM_LAB
if [[ -z $lab ]]; then down_at_the_end ci/lab down; else down_at_the_end true; fi

for ROW in "${rows[@]}"; do
  OURS=ours-$ROW THEIRS=theirs-$ROW code=0
  GUESTS=("$OURS")
  [[ $alone == yes ]] || under_gds || GUESTS+=("$THEIRS")
  row_up >/dev/null || code=$?
  if ((code == 3)); then
    echo 'skipped: no hosts with their own kernel are possible here; the reason stands above'
    exit 3
  elif ((code != 0)); then
    echo "FAILED $ROW: the lab does not come up"
    FAILURES=$((FAILURES + 1))
  else
    for cell in "${cells[@]}"; do
      [[ $cell == "$ROW":* ]] || continue
      : >"$BASE/result"
      if [[ $cell == drbd:contract ]]; then
        check "$cell" real_drbd_keeps_contract
      else
        check "$cell" perform "${cell#*:}"
      fi
      sed 's/^/         /' "$BASE/result"
    done
  fi
  [[ -n $lab || -n ${XVM_LAB_KEEP:-} && $ROW == "${rows[-1]}" ]] || ci/lab down
done
exit $((FAILURES > 0))
