#!/bin/bash
# Each kind of guest through each kind of planned work, once under ha-xvm and once under
# VirtualDomain, on two real nodes. Prints a table of the results, and fails
# where our guest has lost its memory. Exit codes as ci/lab: 3 where no cluster can be made.
# shellcheck disable=SC2317 # called by their names' parts
set -euo pipefail
cd "$(dirname "$0")/../../.."
# shellcheck source=ci/cluster/guests.sh
. ci/cluster/guests.sh

kinds=(plain uefi-tpm huge-pages bridge drbd suspended)
works=(switch standby evacuation reboot upgrade)
declare -A agents=([ours]=ha-xvm [theirs]=VirtualDomain) boots fates

# The kernel lends huge pages for as long as a guest has them.
lent_pages=/sys/kernel/mm/hugepages/hugepages-2048kB/nr_overcommit_hugepages
[[ -w $lent_pages ]] || { echo 'no huge pages here' && exit 3; }
lent_before=$(<"$lent_pages")
give_back() { ci/lab down; echo "$lent_before" >"$lent_pages"; }

XVM_LAB_TOKEN_MS=10000 XVM_LAB_KEEPALIVE_COUNT=10 cluster_up kinds
down_at_the_end give_back
echo $((lent_before + 256)) >"$lent_pages"

definition() { # KIND NAME
  local huge="<memoryBacking><hugepages/><source type='memfd'/></memoryBacking>"
  case $1 in
    uefi-tpm) ci/node domain "$2" --uefi "$XVM_LAB/cluster/$2.fd" ;;
    huge-pages) ci/node domain "$2" | sed "s|<vcpu>|$huge&|" ;;
    bridge)
      ci/node domain "$2" | with_device "<interface type='bridge'><source bridge='inner'/>
        <model type='virtio'/><driver name='qemu'/><rom enabled='no'/></interface>"
      ;;
    drbd) drbd_guest "$2" ;;
    *) ci/node domain "$2" ;;
  esac
}
# What a host's own configuration would bring up when it boots.
equip() {
  on "$1" sh -ec 'test -e /sys/class/net/inner && exit
    ip link add inner type bridge && ip link set inner up
    drbdadm up ours-drbd && drbdadm up theirs-drbd'
}

# Each takes all guests from $from to $to.
work_switch() {
  local guest
  for guest in "${guests[@]}"; do
    on "$to" crm_resource --quiet --resource "$guest" --move --node "$to"
  done
  settled
  for guest in "${guests[@]}"; do on "$to" crm_resource --quiet --resource "$guest" --clear; done
}
work_standby() {
  on "$to" crm_standby --node "$from" --update on
  settled
  on "$to" crm_standby --node "$from" --delete
}
work_evacuation() {
  on "$from" systemctl stop pacemaker
  on "$from" systemctl start pacemaker
}
work_reboot() {
  on "$from" touch /run/boot-before
  on "$from" systemctl reboot || true
  within 280 on "$from" test ! -e /run/boot-before 2>/dev/null
}
# Debian's corosync restarts itself, and with it Pacemaker.
work_upgrade() {
  local LAB=$XVM_LAB CI=$PWD/ci PACKAGE packages
  # shellcheck source=ci/nodes/package.sh
  . ci/nodes/package.sh
  package_pack
  for packages in 'libvirt-daemon libvirt-daemon-system resource-agents' "$PACKAGE" \
    'pacemaker corosync'; do
    # shellcheck disable=SC2086 # words
    [[ $packages == /* ]] || ci/node fetch "$from" $packages
    on "$from" sh -c "DEBIAN_FRONTEND=noninteractive apt-get -qq -y install --reinstall $packages"
  done
}

# look WORK: what has become of each guest, which should be on $to now.
look() {
  local guest boot fate
  for guest in "${guests[@]}"; do
    fate=alive
    if [[ $guest == *-suspended && -n ${boots[$guest]:-} ]]; then
      on "$to" virsh -q resume "$guest" >/dev/null || fate=woken
    fi
    if boot=$(boot_of "$guest" "$to" 300); then
      [[ $boot == "${boots[$guest]:-$boot}" ]] || fate=rebooted
    else
      fate=off boot=${boots[$guest]:-}
    fi
    [[ $guest != *-suspended ]] || on "$to" virsh -q suspend "$guest" >/dev/null || true
    boots[$guest]=$boot fates[$guest $1]=$fate
    [[ $fate == alive ]] || echo "$1: $guest: $fate"
    [[ $fate == alive || $guest == theirs-* ]] || FAILURES=$((FAILURES + 1))
  done
}

drbd_resource ours-drbd
drbd_resource theirs-drbd
drbd_hook
from=n2 to=n1 guests=()
equip n1
equip n2
on n1 crm_attribute --name migration-limit --update 2
on n1 crm_standby --node "$from" --update on
for kind in "${kinds[@]}"; do
  for who in ours theirs; do
    guests+=("$who-$kind")
    ci/lab guest "$who-$kind" "${agents[$who]}" <(definition "$kind" "$who-$kind")
  done
done
settled
look boot
on n1 crm_standby --node "$from" --delete >/dev/null

for work in "${works[@]}"; do
  from=$to to=$(other "$from")
  "work_$work" >/dev/null </dev/null
  within 180 both_are_members
  equip "$from"
  settled
  look "$work"
  echo "$work: done after $SECONDS s"
done

printf '| %s ' 'ha-xvm / VirtualDomain' "${works[@]}"
printf '|\n|---|---|---|---|---|---|\n'
for kind in "${kinds[@]}"; do
  printf '| %s ' "$kind"
  for work in "${works[@]}"; do
    printf '| %s / %s ' "${fates[ours-$kind $work]}" "${fates[theirs-$kind $work]}"
  done
  echo '|'
done
exit $((FAILURES > 0))
