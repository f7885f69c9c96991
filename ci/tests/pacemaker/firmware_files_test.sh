#!/bin/bash
# What becomes of libvirt's files with a guest's TPM state and UEFI variables: while libvirtd is
# away, after a restore, and when the guest leaves the cluster. The guest's firmware does nothing,
# and the test changes the files itself. Exit codes as ci/lab: 3 where no cluster can be made.
# shellcheck disable=SC2317,SC2016 # called by check; for the node's shell
set -euo pipefail
cd "$(dirname "$0")/../../.."
LAB=${XVM_TEST_LAB:-firmware-$$}
# shellcheck source=ci/tests/pacemaker/two_node_steps.sh
. ci/tests/pacemaker/two_node_steps.sh

VARIABLES=/var/lib/libvirt/qemu/nvram/app_VARS.fd
UUID=5d0c1e7a-63b2-4c57-9f10-0a8e4b7d2c91
TPM_DIRECTORY=/var/lib/libvirt/swtpm/$UUID/tpm2
TPM=$TPM_DIRECTORY/tpm2-00.permall

# Every instruction is hlt.
for node in n1 n2; do
  on "$node" sh -c 'head -c 65536 /dev/zero | tr "\0" "\364" >/usr/share/idle.fd'
  on "$node" sh -c 'head -c 131072 /dev/zero >/usr/share/blank.fd'
done
cat >"$BASE/app.xml" <<XML
<domain type='qemu'><name>app</name><uuid>$UUID</uuid>
  <memory unit='MiB'>32</memory><features><acpi/></features>
  <os><type machine='q35'>hvm</type><loader readonly='yes' type='pflash'>/usr/share/idle.fd</loader>
    <nvram template='/usr/share/blank.fd'>$VARIABLES</nvram></os>
  <devices><tpm model='tpm-crb'><backend type='emulator' version='2.0'/></tpm></devices>
</domain>
XML

state() { on "$1" sh -c "cat $VARIABLES $TPM | sha256sum"; }
write_word() { on "$1" sh -c "printf $2 | dd of=$VARIABLES conv=notrunc status=none"; }
# As swtpm does, with the output of a command.
write_tpm() { on "$1" sh -c "$2 >$TPM.tmp && chown tss: $TPM.tmp && mv $TPM.tmp $TPM"; }
has_word() { on "$1" grep -q "^$2" "$VARIABLES"; }
has_copy_of() {
  on "$1" sh -c \
    "for f in /etc/libvirt/secrets/*.base64; do base64 -d \$f | grep -q ^$2 && exit; done"
}
is_on() { on "$1" virsh domstate app | grep running; }
# A new file with an old modification time.
restore_word() {
  on "$1" sh -c "(printf $2; cat /usr/share/blank.fd) | head -c 131072 >/tmp/backup &&
    touch -d yesterday /tmp/backup && mv /tmp/backup $VARIABLES"
}
has_nothing() {
  fails on "$1" sh -c "ls $VARIABLES || ls /var/lib/libvirt/swtpm/* ||
    grep -lE 'ha-xvm-(tpm|nvram)' /etc/libvirt/secrets/*.xml"
}
protect_on() {
  on "$1" virsh define /dev/stdin <"$BASE/app.xml"
  on "$1" virsh start app
  protect app
  says 0 . n1 set app copy_firmware_state=always
  rests
}

is_copied_without_libvirtd() {
  protect_on n1
  write_word n1 amber
  within 60 has_copy_of n2 amber
  ci/node daemon n1 freeze
  write_word n1 beige
  within 20 has_copy_of n2 beige
  ci/node daemon n1 kill
  write_word n1 coral
  within 20 has_copy_of n2 coral
  lab kill n1
  within 180 is_on n2
  has_word n2 coral
  bring_back n1
}
uses_a_restored_file() {
  says 0 . n1 stop app --force
  restore_word n2 denim
  says 0 . n1 start app
  if is_on n1; then has_word n1 denim; else has_word n2 denim; fi
}
asks_about_another_nodes_file() {
  is_on n2 || says 0 . n1 migrate app n2
  says 0 . n1 stop app --force
  restore_word n1 ebony
  says '[13]' 'use-firmware' n2 start app
  says 3 'run on n1: xvm definition app --use-firmware' n2 status app
  has_word n1 ebony
  says 0 "will boot with $VARIABLES" n1 definition app --use-firmware
  says 0 . n1 start app
  # The refused start counts against n2 until its service clears that.
  is_on n2 || within 120 says 0 . n1 migrate app n2
  has_word n2 ebony
}
# Where Pacemaker has called the start.
keeping_node() {
  { on n1 xvm status app || true; } | tr -s '\n ' ' ' | grep -oP 'run on \Kn\d' | uniq
}
keeps_what_a_boot_by_hand_supersedes() {
  says 0 . n1 stop app --force
  on n1 sh -c "rm -rf $VARIABLES /var/lib/libvirt/swtpm/*"
  on n1 virsh define /dev/stdin <"$BASE/app.xml"
  on n1 virsh start app
  says '[03]' . n1 start app
  within 90 says 3 'started by hand without its TPM state' n2 status app
  says 0 . n1 stop app --force
  says 0 'will boot with .*superseded.tpm.*superseded.nvram' "$(keeping_node)" definition app \
    --use-firmware
  says 0 . n1 start app
  is_on n2 || within 120 says 0 . n1 migrate app n2
  has_word n2 ebony
  within 60 says 0 . n1 status app
}
keeps_what_a_migration_overwrites() {
  restore_word n1 flint
  # libvirt has removed this one with the migration.
  on n1 sh -c "mkdir -p $TPM_DIRECTORY && echo backup >$TPM_DIRECTORY/tpm2-00.permall &&
    chown -R tss: $TPM_DIRECTORY"
  on n1 crm_resource --resource app --refresh --node n1
  rests
  says 0 . n1 migrate app n1
  has_word n1 ebony
  says 3 'UEFI variables that somebody put on n1' n2 status app
  says 3 'TPM state that somebody put on n1' n2 status app
  on n1 sh -c 'grep ^flint /var/lib/ha-xvm/.definitions/*/superseded.nvram.*'
  says 1 'discard-firmware' n2 release app
  says 0 'you can delete' n2 definition app --discard-firmware
  write_word n1 grape
  says 0 . n1 migrate app n2
  says 0 . n1 status app
}
has_kept() { on "$1" sh -c "grep ^$2 /var/lib/ha-xvm/.definitions/*/superseded.*"; }
migrate_by_hand() {
  on "$1" virsh migrate app "qemu+tcp://$2/system" --live --p2p --persistent --undefinesource
}
keeps_what_a_migration_by_hand_overwrites() {
  says 0 . n1 maintenance app on
  # A migration that fails on its target leaves blank variables there.
  on n1 sh -c "rm $VARIABLES && mv /usr/share/idle.fd /tmp"
  fails migrate_by_hand n2 n1
  on n1 sh -c "mv /tmp/idle.fd /usr/share && cmp $VARIABLES /usr/share/blank.fd"
  restore_word n1 hazel
  on n1 sh -c "mkdir -p $TPM_DIRECTORY && echo indigo >$TPM && chown -R tss: $TPM_DIRECTORY"
  migrate_by_hand n2 n1
  has_word n1 ebony
  has_kept n1 hazel
  has_kept n1 indigo
  migrate_by_hand n1 n2
  says '[03]' . n1 maintenance app off
  says 3 'UEFI variables that somebody put on n1' n2 status app
  [[ $(tr -s '\n ' ' ' <"$BASE/said" | grep -o 'is kept as' | wc -l) == 2 ]]
  says 0 'you can delete' n2 definition app --discard-firmware
}
keeps_what_is_put_where_the_guest_has_been_by_hand() {
  says 0 . n1 maintenance app on
  migrate_by_hand n2 n1
  write_word n1 khaki
  within 20 has_copy_of n2 khaki
  migrate_by_hand n1 n2
  sleep 1
  on n1 sh -c "mkdir -p $TPM_DIRECTORY && echo lilac >$TPM && chown -R tss: $TPM_DIRECTORY"
  within 20 has_kept n1 lilac
  fails has_kept n1 khaki
  says '[03]' . n1 maintenance app off
  says 0 'you can delete' n2 definition app --discard-firmware
}
keeps_what_is_put_under_the_guest() {
  on n2 sh -c "cp $TPM /tmp/tpm && echo jade >$TPM"
  within 20 has_kept n2 jade
  says 3 'TPM state that somebody put on n2' n1 status app
  write_tpm n2 'cat /tmp/tpm'
  says 0 'you can delete' n2 definition app --discard-firmware
  within 60 says 0 . n1 status app
}
# A stand-in for a TPM that swtpm 0.10 has made, on nodes whose swtpm is older.
names_an_unreadable_profile() {
  if on n1 swtpm socket --tpm2 --print-profiles; then return; fi
  on n2 cp "$TPM" /tmp/tpm
  write_tpm n2 "printf '\\253\\066\\107\\043{\"StateFormatLevel\":7}'"
  says '[13]' 'cannot read the profile of its TPM' n1 check app
  write_tpm n2 'cat /tmp/tpm'
}
is_released_to_another_node() {
  write_word n2 fawn
  says 0 . n1 stop app --force
  local before
  before=$(state n2)
  says 0 'TPM state: copied to n1' n2 release app --node n1
  [[ $(state n1) == "$before" ]]
  has_nothing n2
  on n1 virsh start app
}
is_forgotten_but_for_one_copy() {
  protect app
  says 0 . n1 set app copy_firmware_state=always
  says 0 . n1 migrate app n2
  on n1 test -e "$VARIABLES"
  says 0 . n1 stop app --force
  local before
  before=$(state n2)
  on n1 crm_resource --resource app --resource-type primitive --delete
  rests
  says 0 'left: its TPM state on n2' n1 forget app
  [[ $(state n2) == "$before" ]]
  has_nothing n1
}
check 'a change is copied while libvirtd hangs, and while it is down' is_copied_without_libvirtd
check 'a file that was restored on its last node is used' uses_a_restored_file
check 'one that was restored on another node needs a decision' asks_about_another_nodes_file
check 'the state that a boot by hand lacks is reported, and can be put back' \
  keeps_what_a_boot_by_hand_supersedes
check 'so is a restored file that a migration overwrites' keeps_what_a_migration_overwrites
check 'also one by virsh' keeps_what_a_migration_by_hand_overwrites
check 'and a file on a node that the guest has visited' \
  keeps_what_is_put_where_the_guest_has_been_by_hand
check 'and one that the running guest would overwrite' keeps_what_is_put_under_the_guest
check 'the check names a node that cannot read its TPM' names_an_unreadable_profile
check 'a release moves both files to the node that keeps the guest' is_released_to_another_node
check 'xvm forget leaves them on its last node only' is_forgotten_but_for_one_copy
exit $((FAILURES > 0))
