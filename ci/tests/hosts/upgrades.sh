# shellcheck shell=bash
# upgrades.sh: steps of ci/tests/hosts/order that install packages anew on the host that runs the
# guest, as an upgrade does. Nobody does anything by hand afterwards.

LIBVIRT=(libvirt0 libvirt-clients libvirt-daemon libvirt-daemon-driver-qemu libvirt-daemon-system)
CLUSTER=(pacemaker pacemaker-common pacemaker-cli-utils pacemaker-resource-agents corosync)

apt_on() { # NODE WORDS...: what apt says is told when it fails
  local node=$1 said
  shift
  said=$(on "$node" env DEBIAN_FRONTEND=noninteractive apt-get -qq -y \
    --no-install-recommends "$@" 2>&1 </dev/null) ||
    { printf '%s\n' "$said" | tail -n 20 >&2 && return 1; }
}
reinstall() { "$NODE_WORDS" fetch "$ON" "$@" && apt_on "$ON" install --reinstall "$@"; }

# What systemd has started anew since: a service of the host of the guest.
begun_of() { on "$ON" systemctl show --value -p ActiveEnterTimestampMonotonic "$1"; }

# after_upgrade WHAT: the guest has the same boot, wherever it is, and obeys the cluster.
after_upgrade() {
  check "$1: the guest runs on" within 60 has_boot "$GUEST" "$BOOT"
  check "$1: all hosts are members" within 120 members_are "${#NODES[@]}"
  check "$1: nothing failed" nothing_failed
  check "$1: the guest moves alive afterwards" moves_alive
}
# VirtualDomain's failures are shown, but not judged.
nothing_failed() {
  local now failures
  now=$(picture) || return 1
  failures=$(grep '<failure ' <<<"$now") || return 0
  say "$failures"
  ! grep -qv 'op_key="twin_' <<<"$failures"
}
# Cleared before Pacemaker has done it, the guest would be restarted: hence --wait.
moves_alive() {
  local home to
  home=$(host_of "$GUEST")
  to=$(printf '%s\n' "${NODES[@]}" | grep -vx -m 1 "$home")
  change crm_resource --move --resource "$GUEST" --node "$to"
  cib timeout 120 crm_resource --wait
  change crm_resource --clear --resource "$GUEST"
  cib timeout 120 crm_resource --wait
  runs_on "$to" && within 20 has_boot "$GUEST" "$BOOT"
}

# Debian's packages have no modular daemons: these are restarted, as an upgrade elsewhere does.
step_upgrade_libvirt() {
  local begun
  begun=$(begun_of "$HYPERVISOR")
  if [[ $HYPERVISOR == libvirtd ]]; then
    check "libvirt's packages are installed anew" reinstall "${LIBVIRT[@]}"
  else
    check "libvirt's daemons are restarted" on "$ON" systemctl restart virtqemud virtproxyd
  fi
  check 'that restarted its daemon' test "$(begun_of "$HYPERVISOR")" != "$begun"
  check 'the guest is where it was' runs_on "$ON"
  after_upgrade 'libvirt'
}

# Debian's corosync restarts itself, and with it Pacemaker, whose guests leave.
step_upgrade_pacemaker() {
  local begun
  begun=$(begun_of pacemaker)
  check "Pacemaker's packages are installed anew" reinstall "${CLUSTER[@]}"
  check 'that restarted Pacemaker' test "$(begun_of pacemaker)" != "$begun"
  after_upgrade 'Pacemaker'
}

step_upgrade_agent() {
  local LAB=$XVM_LAB PACKAGE
  # shellcheck source=ci/nodes/package.sh
  . "$CI/nodes/package.sh"
  package_pack
  check 'our own package is installed anew' apt_on "$ON" install --reinstall "$PACKAGE"
  check 'the guest is where it was' runs_on "$ON"
  after_upgrade 'our package'
}

# needrestart restarts each service that still has a library in memory which is gone from the disk.
step_needrestart() {
  local restarted
  check 'needrestart is installed' reinstall needrestart
  check 'libraries of all daemons are new' reinstall libc6 libglib2.0-0 libxml2 libvirt0 libqb100
  restarted=$(on "$ON" needrestart -r a 2>&1 </dev/null)
  restarted=$(grep 'systemctl restart' <<<"$restarted" | head -n 1) # others are only advised
  say "$restarted"
  check 'it restarted Pacemaker' grep -q 'pacemaker.service' <<<"$restarted"
  after_upgrade 'needrestart'
}
