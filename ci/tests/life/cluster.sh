#!/bin/bash
# cluster.sh LAB PROGRAMS TIMELINE: the life of a guest in a cluster of three real nodes,
# told and checked: Corosync, Pacemaker, libvirt and QEMU (docs/developers/lab.md). ci/demo starts
# it. TIMELINE is the HTML page that it leaves. Exit codes: 0 every check was good, 1 not, 3 not
# possible here.
# shellcheck disable=SC2034,SC2317 # the names are read by the parts; all is called in the last line
set -euo pipefail

LIFE=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")
NAME=$1
PROGRAMS=$2
TIMELINE=$3
export XVM_PROGRAMS=$PROGRAMS
PROGRAM=$PROGRAMS/guest
WORK=''
PATIENCE_S=120

for part in screen checks happenings; do
  # shellcheck source=/dev/null
  . "$LIFE/$part.sh"
done

lab() { "$LIFE/../../lab" --lab "$NAME" "$@"; }
FOLDER=$(lab folder)
ADMIN=$FOLDER/shared/admin
board() { lab status | sed -n '/^NODE/,/^$/p' | sed -e '/^$/d' -e 's/^/      /'; }

end_of_cluster() {
  local code=$?
  trap '' INT TERM HUP
  lab down >/dev/null 2>&1 || true
  [[ -z $WORK ]] || rm -rf --one-file-system "$WORK"
  exit "$code"
}

# --- what the nodes and consoles say -------------------------------------------------------------

console() { cat "$FOLDER/nodes/$1/log/web.console" 2>/dev/null || true; }
boots_on() { console "$1" | sed -nE 's/^\[web ([0-9a-f]{8}) .*\] tick [0-9]+\r*$/\1/p' | uniq; }
# ticks_on NODE BOOT: the counter of this boot as the node's console has it, "first last"
ticks_on() {
  console "$1" | sed -nE "s/^\[web $2 .*\] tick ([0-9]+)\r*\$/\1/p" |
    sed -n -e '1p' -e '$p' | paste -sd' '
}
place() { lab status | awk '/ web running/ { printf "%s", $1 }'; }
is_member() { lab status | awk -v node="$1" '$1 == node { print $2, $3 }'; }
members() { lab status | grep -cE '^n[1-3] +on +yes' || true; }
definitions() {
  (cd "$FOLDER/nodes" && ls -d -- */etc/qemu/web.xml 2>/dev/null) | cut -d/ -f1 | paste -sd' '
}

# place_but NODE: "elsewhere" once the guest runs on another node.
place_but() {
  local now
  now=$(place)
  if [[ -n $now && $now != "$1" ]]; then echo elsewhere; else echo "${now:-nowhere}"; fi
}

# --- the story -----------------------------------------------------------------------------------

step_form() {
  step 'Three nodes form a cluster'
  tell "Each node has its own network address, processes, Corosync, Pacemaker and libvirtd. The" \
    "guest 'web' is a resource of the type ocf:ha-xvm:guest; Pacemaker starts it."
  show_command '#' ci/lab up
  happened_at_start n1 n2 n3
  lab up --trace yes 2>&3
  for node in n1 n2 n3; do happened "$node" member state=yes; done
  board
  check 'members' 3 "$(until_is "$PATIENCE_S" 3 members)"
  home=$(place)
  check 'web is defined on' "$home" "$(definitions)"
}

# memory_went_on FROM TO BOOT: the guest made up its boot id at random and counts since.
memory_went_on() {
  local from=$1 to=$2 boot=$3 before after
  until_is 20 "$boot" boots_on "$to" >/dev/null
  read -r _ before <<<"$(ticks_on "$from" "$boot")"
  read -r after _ <<<"$(ticks_on "$to" "$boot")"
  tell "The console of $from ends with boot $boot, tick $before; on $to it continues with tick" \
    "${after:-none}:"
  check "boot id on $to" "$boot" "$(boots_on "$to" | tail -n 1)"
  # The line that was half printed when the memory moved is on neither console.
  check 'ticks lost between the consoles' 'at most 1' \
    "$( ((${after:-0} - before >= 1 && ${after:-0} - before <= 2)) && echo 'at most 1' ||
      echo "$before to $after")"
}

step_migrate() {
  local boot
  step 'Live migration'
  tell "The guest prints a random boot id and a counter. If both carry on at the target, its" \
    "memory was migrated and it did not reboot."
  target=n1
  [[ $home != n1 ]] || target=n2
  boot=$(boots_on "$home" | tail -n 1)
  show_command "$target#" crm_resource --resource web --move --node "$target"
  happened "$target" command what=move guest=web "to=$target"
  lab shell "$target" crm_resource --resource web --move --node "$target"
  check 'web runs on' "$target" "$(until_is "$PATIENCE_S" "$target" place)"
  memory_went_on "$home" "$target" "$boot"
  # The guest runs there before Pacemaker knows, which restarts one whose move it no longer wants.
  lab shell "$target" timeout "$PATIENCE_S" crm_resource --wait
  lab shell "$target" crm_resource --resource web --clear >/dev/null 2>&1
  home=$target
}

step_reboot() {
  local boot rebooted=$home
  step 'Its host is rebooted'
  boot=$(boots_on "$home" | tail -n 1)
  tell "systemd stops Pacemaker first, which migrates the guest away; libvirt stops last."
  show_command "$home#" systemctl reboot
  happened "$home" command what=reboot
  lab shell "$home" touch /run/before-the-reboot
  lab shell "$home" systemctl reboot
  check 'web runs' elsewhere "$(until_is "$PATIENCE_S" elsewhere place_but "$rebooted")"
  home=$(place)
  memory_went_on "$rebooted" "$home" "$boot"
  check "$rebooted rebooted: power, member" 'on yes' \
    "$(until_is "$PATIENCE_S" 'on yes' has_rebooted "$rebooted")"
  check 'web runs on' "$home" "$(place)"
  board
}
# The host that went down is still up for a moment.
has_rebooted() {
  if lab shell "$1" test -e /run/before-the-reboot 2>/dev/null; then
    echo 'not yet'
  else
    is_member "$1"
  fi
}

image() {
  lab shell "$home" virsh domblklist web | awk '$1 == "vda" { sub(".*/", "", $2); print $2 }'
}
# The witness fails if a boot lacks a write, and judges a boot from its first one.
witnessed_boots() { lab witness web | grep -c '^boot.* wrote ' || true; }
missing_writes() { if lab witness web >/dev/null; then echo none; else echo some; fi; }
writes() { lab witness web | sed -n 's/^none of \([0-9]*\) .*/\1/p'; }
has_written_past() { (($(writes) >= $1)) && echo yes; }

step_backup() {
  local snapshot=(virsh snapshot-create-as web --disk-only --atomic --no-metadata)
  step 'A backup begins'
  tell "The guest writes numbered records to its disk, and reports each once it is flushed. A" \
    "backup script adds an overlay so that it can copy the base image, without telling the cluster."
  show_command "$home#" "${snapshot[@]}"
  lab shell "$home" "${snapshot[@]}" --diskspec "vda,file=$FOLDER/storage/web.overlay" >/dev/null
  check 'web writes to' web.overlay "$(image)"
  check 'five more writes are acknowledged' yes \
    "$(until_is 30 yes has_written_past $(($(writes) + 5)))"
}

step_power_off() {
  local began_ms boots
  step 'Its node loses power during the backup'
  boots=$(witnessed_boots)
  dead=$home
  show_command '#' ci/lab kill "$dead"
  began_ms=$(now_ms)
  happened "$dead" fault what=host-crash
  lab kill "$dead"
  happened "$dead" host state=down
  tell "Corosync detects the loss, Pacemaker fences the node (the power switch confirms that it" \
    "is off), and only then may another node start the guest."
  check 'web runs' elsewhere "$(until_is "$PATIENCE_S" elsewhere place_but "$dead")"
  home=$(place)
  tell "After $(seconds_of $(($(now_ms) - began_ms))) s it is on $home."
  happened "$dead" member state=no
  check "$dead: power, member" 'off no' "$(until_is 30 'off no' is_member "$dead")"
  check 'boots on its new node' 1 "$(until_is 60 1 new_boots)"
  check 'web writes to' web.overlay "$(image)"
  show_command '#' ci/lab witness web
  check 'boots that have written' $((boots + 1)) "$(until_is 60 $((boots + 1)) witnessed_boots)"
  { lab witness web || true; } | sed 's/^/      /'
  check 'acknowledged writes lost' none "$(missing_writes)"
  board
}
new_boots() { boots_on "$home" | tail -n 1 | grep -cvxF "$(boots_on "$dead" | tail -n 1)" || true; }

step_rejoin() {
  step 'The failed node rejoins, and its stale definition is removed'
  show_command '#' ci/lab heal "$dead"
  happened "$dead" repair what=boot-host
  lab heal "$dead"
  happened "$dead" host state=up
  check "$dead: power, member" 'on yes' "$(until_is "$PATIENCE_S" 'on yes' is_member "$dead")"
  happened "$dead" member state=yes
  tell "It still has the definition of web from before the crash. Starting that by mistake" \
    "would run a second instance, on the old image. The agent removes it:"
  check 'web is defined on' "$home" "$(until_is 120 "$home" definitions)"
  check 'web runs on' "$home" "$(place)"
}

step_timeline() {
  step 'The timeline of this run'
  local traces=("$FOLDER"/nodes/*/agent/web/trace.ndjson)
  tell "Every step of the agent on the three nodes was recorded, in the format of the simulator." \
    "First, check that the simulator's model takes the same steps:"
  show_command '#' xvm-sim replay 'n*/trace.ndjson'
  check 'traces that match the model' 3 \
    "$("$PROGRAMS/xvm-sim" replay "${traces[@]}" | grep -c 'the model makes every step' || true)"
  show_command '#' xvm-sim report 'n*/trace.ndjson' -o "$TIMELINE"
  "$PROGRAMS/xvm-sim" report "$HAPPENINGS" "${traces[@]}" -o "$TIMELINE" | sed 's/^/      /'
  check 'nodes in the page' 3 "$(grep -o '"n[1-3]"' "$TIMELINE" | sort -u | wc -l)"
  tell "Open it in a browser: $TIMELINE"
}

main() {
  trap end_of_cluster EXIT
  trap 'exit 130' INT
  trap 'exit 143' TERM HUP
  WORK=$(mktemp -d "${TMPDIR:-/var/tmp}/xvm-cluster.XXXXXX")
  exec 3>&2 2>&1
  LIFE_BEGAN_MS=$(now_ms)
  screen_begin
  for program in guest xvm xvm-sim; do
    [[ -x $PROGRAMS/$program ]] || { echo "missing: $PROGRAMS/$program" >&3 && exit 3; }
  done
  step_form
  step_migrate
  step_reboot
  step_backup
  step_power_off
  step_rejoin
  step_timeline
  summary
}

{ main; exit; } # parsed as a whole: the file may change while the demo runs
