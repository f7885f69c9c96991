# shellcheck shell=bash
# steps.sh: what the stories do and expect. IN_CLUSTER and IN_FOLDER name the guests of a
# story. An image is STORAGE/GUEST.SUFFIX, at first GUEST.qcow2. Only n1 ever loses power.

# both STEP ARGUMENT...: STEP GUEST ARGUMENT... for each of the two guests.
both() {
  local guest
  for guest in "$IN_CLUSTER" "$IN_FOLDER"; do
    echo "$(date +%T) $1 $guest ${*:2}"
    "$1" "$guest" "${@:2}"
  done
}

# perform STORY: in a subshell.
perform() {
  trap '(($? == 0)) || { set +e && both show_state; }' EXIT
  "$1"
}
show_state() {
  on n2 xvm status "$1"
  on n2 journalctl --no-pager --identifier ha-xvm --grep "$1" --lines 8
  grep -ah "Result of .* for $1 " "$XVM_LAB"/nodes/*/cluster-log/pacemaker.log | sort | tail -n 8
}

# --- the cluster ---

at_rest() { on n2 timeout 280 crm_resource --wait; }
standby() { on n2 crm_standby --node "$1" --update "$2"; } # NODE on|off
drain() { standby "$1" on && at_rest && standby "$1" off; }
set_role() { on n2 crm_resource -Q --resource "$1" --meta -p target-role -v "$2"; }
disable_guests() { both set_role Stopped && at_rest; }
enable_guests() { both set_role Started; }
retry() { on n2 crm_resource --cleanup --resource "$1"; }
n1_is_member() { # in standby too
  on n2 crm_mon -1 --output-as xml | grep '<node name="n1".* online="true".* pending="false"'
}
power_on() { ci/lab heal n1 && within 180 n1_is_member && at_rest; }

add_guest() { XVM_LAB_RECORDS=${1##*-} ci/lab guest "$1" ha-xvm; }
start_on_n1() {
  standby n2 on
  both add_guest
  both has_all_writes n1 qcow2
  standby n2 off
  at_rest
}

delete_guest() { on n2 cibadmin --delete --xml-text "<primitive id='$1'/>"; }
clear_away() {
  ci/node heal
  # A story that failed may have left its window open.
  if on n1 test -e /run/window 2>/dev/null; then ci/lab kill n1; fi
  both delete_guest
  power_on
  standby n1 off
}

# Until n1 loses power, neither the watcher nor a monitor sees what changes there. Either unit
# may have started the watcher.
open_window() {
  on n1 touch /run/window
  on n1 systemctl kill --signal STOP pacemaker.service ha-xvm.service
}

# n2 stays a member and can ask n1, but nothing can be sent to its libvirt.
deafen_n2() { ci/node drop-port n2 16509; }

# --- the guests; WRAPPER... is put before virsh ---

overlay() { # GUEST NODE [WRAPPER...]
  on "$2" "${@:3}" virsh snapshot-create-as "$1" --disk-only --atomic --no-metadata \
    --diskspec "vda,file=$STORAGE/$1.overlay"
}
commit() { on "$2" virsh blockcommit "$1" vda --active --shallow --pivot --wait; }
pivot() { on "$2" virsh blockcopy "$1" vda "$STORAGE/$1.copy" --transient-job --pivot --wait; }
snapshot() { on "$2" virsh snapshot-create-as "$1" "${@:3}"; } # GUEST NODE NAME [OPTION...]

# --- expectations ---

# says TEXT CMD...: whatever its exit code.
says() {
  local said
  said=$("${@:2}" 2>&1) || true
  [[ $said == *"$1"* ]] || { printf "'%s' is not in: %s\n" "$1" "$said" && return 1; }
}

# has_all_writes GUEST NODE SUFFIX: it runs there from this image, and has just written to it.
has_all_writes() {
  boot_of "$1" "$2" 120
  boot_of "$1" "$2" # the write before the first tick may be older than this call
  ci/lab witness "$1"
  says "$STORAGE/$1.$3" on "$2" virsh domblklist "$1"
}

has_booted() { says "boots: $2." echo "boots: $(ci/lab witness "$1" | grep -c '^boot')."; }
is_unknown_on() { [[ ! -e $XVM_LAB/nodes/$2/etc/qemu/$1.xml ]]; }

start_was_tried() {
  grep -aq "Result of start operation for $1 on n2" "$XVM_LAB/nodes/n2/cluster-log/pacemaker.log"
}
# is_refused GUEST TEXT...: n2 does not boot it, and xvm status says all of this.
is_refused() {
  local text
  within 120 start_was_tried "$1"
  at_rest
  fails is "$1" n2 running
  for text in "${@:2}"; do says "$text" on n2 xvm status "$1"; done
  has_booted "$1" 1
}

# follow_advice GUEST OPTION: runs the command with this option that xvm status prints.
follow_advice() {
  local said command
  said=$(on n2 xvm status "$1") || true
  command=$(grep -om1 "xvm definition $1 $2 /[^ ;)]*" <<<"$said")
  on n2 sh -c "$command"
}
