# shellcheck shell=bash
# ci/tests/disks/stories.sh: each function story_NAME is a test of disks_test.sh, made of steps.sh.

# Snapshot metadata must not keep a definition on n1 that wins when the guest returns.
story_leftover() {
  start_on_n1
  both snapshot n1 monday
  drain n1
  both has_all_writes n2 qcow2
  both is_unknown_on n1
  both overlay n2
  both has_all_writes n2 overlay
  drain n2
  both has_all_writes n1 overlay
  both has_booted 1
}

# Nor does the definition win that a node had when it died.
story_power_after_overlay() {
  start_on_n1
  both overlay n1
  both has_all_writes n1 overlay
  ci/lab kill n1
  both has_all_writes n2 overlay
  both commit n2
  both has_all_writes n2 qcow2
  disable_guests
  power_on
  standby n2 on
  enable_guests
  both has_all_writes n1 qcow2
}

story_power_after_pivot() {
  start_on_n1
  both pivot n1
  both has_all_writes n1 copy
  ci/lab kill n1
  both has_all_writes n2 copy
}

story_missed_and_fetched() {
  start_on_n1
  deafen_n2
  both pivot n1
  both has_all_writes n1 copy
  disable_guests
  standby n1 on
  enable_guests
  both has_all_writes n2 copy
}

# Nothing on the storage points to a finished copy: only the cluster can warn n2.
story_missed_and_refused() {
  start_on_n1
  deafen_n2
  both pivot n1
  both has_all_writes n1 copy
  sleep 10 # until n1 has given up on n2
  ci/lab kill n1
  has_all_writes "$IN_FOLDER" n2 copy
  is_refused "$IN_CLUSTER" 'current definition is on n1' --use-stored
  standby n1 on
  power_on
  retry "$IN_CLUSTER"
  has_all_writes "$IN_CLUSTER" n2 copy
}

# travels SUFFIX EXPECTATION: it holds after a stop, two migrations and a failover.
travels() {
  disable_guests
  standby n2 on
  enable_guests
  both has_all_writes n1 "$1"
  both "$2" n1
  standby n2 off
  drain n1
  both "$2" n2
  drain n2
  both "$2" n1
  both has_all_writes n1 "$1" # until the next write, a backup's target may be the newest image
  both has_booted 2
  ci/lab kill n1
  both has_all_writes n2 "$1"
}

has_snapshots() {
  says monday on "$2" virsh snapshot-parent "$1" tuesday
  says tuesday on "$2" virsh snapshot-current "$1" --name
  on "$2" virsh snapshot-info "$1" tuesday
}
story_snapshots() {
  start_on_n1
  both snapshot n1 monday --disk-only
  both snapshot n1 tuesday --disk-only
  travels tuesday has_snapshots
  both has_snapshots n2
}

checkpoint() { on "$2" virsh checkpoint-create-as "$1" monday; }
has_checkpoint() { on "$2" virsh checkpoint-info "$1" monday; }
backs_up_increment() {
  echo '<domainbackup><incremental>monday</incremental></domainbackup>' >"$XVM_LAB/tmp/backup.xml"
  on "$2" virsh backup-begin "$1" "$XVM_LAB/tmp/backup.xml"
  within 60 says None on "$2" virsh domjobinfo "$1"
  says Completed on "$2" virsh domjobinfo "$1" --completed
}
story_checkpoints() {
  start_on_n1
  both checkpoint n1
  travels qcow2 backs_up_increment
  both has_checkpoint n2 # QEMU does not trust its bitmap after a power loss
}

boots_once_overlay_is_chosen() { # GUEST TEXT...
  is_refused "$@" "$STORAGE/$1.overlay" "$STORAGE/$1.qcow2"
  follow_advice "$1" --use-image
  retry "$1"
  has_all_writes "$1" n2 overlay
}
story_unknown_overlay() {
  start_on_n1
  open_window
  both overlay n1
  both has_all_writes n1 overlay
  ci/lab kill n1
  both boots_once_overlay_is_chosen
}

# Both guests stand on one base, and a finished backup of each has left its overlay.
clone() { on n1 qemu-img create -q -f qcow2 -F qcow2 -b "$2" "$STORAGE/$1.qcow2"; }
story_harmless_images() {
  both clone "$(ci/node disk template)"
  start_on_n1
  both overlay n1
  both has_all_writes n1 overlay
  both commit n1
  both has_all_writes n1 qcow2
  ci/lab kill n1
  both has_all_writes n2 qcow2
}

begin_change() {
  # shellcheck disable=SC2016 # for the node's shell
  overlay "$1" n1 xvm change "$1" -- sh -c '"$@" && touch "$0" && sleep 600' "$XVM_LAB/tmp/$1" &
  within 60 test -e "$XVM_LAB/tmp/$1"
}
# The watcher may have saved the overlay, but nobody knows what else the command did.
boots_once_chosen() {
  is_refused "$1" 'n1 failed during xvm change'
  if says --use-image on n2 xvm status "$1"; then
    follow_advice "$1" --use-image
  else
    on n2 xvm definition "$1" --use-stored
  fi
  retry "$1"
  has_all_writes "$1" n2 overlay
}
story_power_inside_change() {
  start_on_n1
  both begin_change
  both has_all_writes n1 overlay
  ci/lab kill n1
  both boots_once_chosen
}

# On the node that is not going to start it.
define_with_restored_image() {
  cp "$STORAGE/$1.qcow2" "$STORAGE/$1.restored"
  sed "s/$1.qcow2/$1.restored/" "$XVM_LAB/cluster/guests/$1.xml" | on n2 virsh define /dev/stdin
}
story_edit_while_disabled() {
  start_on_n1
  disable_guests
  both define_with_restored_image
  standby n2 on
  enable_guests
  both has_all_writes n1 restored
}

# VirtualDomain's habit: the file is edited behind libvirt's back, and the guest restarted.
name_libvirts_file() { on n2 crm_resource -Q -r "$1" -p domain -v "/etc/libvirt/qemu/$1.xml"; }
edit_libvirts_file() {
  fails says 'was edited' on n1 xvm status "$1"
  on n1 sed -i 's#</name>#&<title>from the file</title>#' "/etc/libvirt/qemu/$1.xml"
  says "/etc/libvirt/qemu/$1.xml was edited" on n1 xvm status "$1"
}
apply_kept_edit() {
  says 'created on n1 has not been applied' on n2 xvm status "$1"
  on n2 xvm definition "$1" --use-edit
  fails says 'has not been applied' on n2 xvm status "$1"
}
story_edited_file_of_libvirt() {
  start_on_n1
  standby n2 on
  both name_libvirts_file
  at_rest
  both has_all_writes n1 qcow2
  both edit_libvirts_file
  disable_guests
  both apply_kept_edit
  enable_guests
  both has_all_writes n1 qcow2
  both has_title n1 'from the file'
}

edit_file_and_apply() {
  local file=$XVM_LAB/cluster/guests/$1.xml
  sed -i 's#</name>#&<title>from the file</title>#' "$file"
  says "$file was edited" on n2 xvm status "$1"
  follow_advice "$1" --use
  fails says 'was edited' on n2 xvm status "$1"
}
has_title() { says "$3" on "$2" virsh desc "$1" --live --title; }
story_edited_file() {
  start_on_n1
  both edit_file_and_apply
  disable_guests
  standby n1 on
  enable_guests
  both has_all_writes n2 qcow2
  both has_title n2 'from the file'
}
