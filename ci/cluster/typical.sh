# shellcheck shell=bash
# ci/cluster/typical.sh: the resources of 'ci/lab up --typical': guests that depend on their storage
# and on each other, and are slow to move or to stop (docs/developers/lab.md, "The typical
# cluster").

TYPICAL_GUESTS=(db app web replica legacy)
declare -A TYPICAL_NODE=([db]=n1 [app]=n1 [web]=n1 [replica]=n2 [legacy]=n3)
TYPICAL_IMAGES=/srv/cluster/images

typical_prepare_node() {
  local parent=${TYPICAL_IMAGES%/*} log=$LAB/nodes/$1/last-command.log
  # The Filesystem agent insists on these two, even for a bind mount.
  if ! in_node "$1" sh -c 'command -v modprobe && command -v fuser' >/dev/null; then
    "$CI_NODE" fetch "$1" kmod psmisc
    in_node "$1" env DEBIAN_FRONTEND=noninteractive \
      apt-get -qq -y --no-install-recommends install kmod psmisc >"$log" 2>&1 ||
      fail "node $1 does not take kmod and psmisc: $(tail -n 3 "$log")"
  fi
  # On a real host systemd makes every mount shared, so an image that is open in QEMU's own mount
  # namespace keeps the file system busy. In a container it does not, and an unmount does no harm.
  in_node "$1" sh -ec "mkdir -p $parent
    echo 'tmpfs $parent tmpfs shared,mode=0755 0 0' >>/etc/fstab
    systemctl daemon-reload
    mount $parent"
  install_refusal_hook "$1"
}

typical_prepare_nodes() {
  local node job jobs=()
  for node in $(node_names); do
    typical_prepare_node "$node" </dev/null &
    jobs+=("$!")
  done
  for job in "${jobs[@]}"; do wait "$job" || fail "a node cannot be prepared for the storage"; done
}

# initrd_with_ballast MIB: QEMU does not copy pages of zeros, so a file has to fill the memory.
initrd_with_ballast() {
  cat "$("$CI_NODE" domain any | sed -n 's|.*<initrd>\(.*\)</initrd>|\1|p')"
  head -c "$1M" /dev/zero | tr '\0' x >"$LAB/cluster/ballast"
  cpio --quiet --create --format newc --directory "$LAB/cluster" <<<ballast | gzip -1
  rm "$LAB/cluster/ballast"
}

typical_definition() {
  local options=(--tick "${XVM_LAB_TICK_MS:-500}" --disk "$TYPICAL_IMAGES/$1.qcow2") edit=''
  "$CI_NODE" disk "$1" >/dev/null
  case $1 in
    replica)
      options+=(--memory-mib 224)
      initrd_with_ballast 80 >"$LAB/cluster/guests/$1.initrd"
      edit="s|<initrd>.*<|<initrd>$LAB/cluster/guests/$1.initrd<|"
      ;;
    legacy) # Shared memory ties it to its host, as a PCI device would.
      options+=(--mode ignore)
      edit="s|</devices>|<shmem name='legacy' role='peer'><model type='ivshmem-plain'/></shmem>&|"
      ;;
  esac
  "$CI_NODE" domain "$1" "${options[@]}" | sed "$edit"
}

typical_storage() {
  cat <<X
<clone id="storage">
  <meta_attributes id="storage-meta">$(nvpair storage interleave true)</meta_attributes>
  <primitive id="images" class="ocf" provider="heartbeat" type="Filesystem">
    <instance_attributes id="images-parameters">
      $(nvpair images device "$LAB/storage")
      $(nvpair images directory "$TYPICAL_IMAGES")
      $(nvpair images fstype none)
      $(nvpair images options bind)
      $(nvpair images force_unmount "${XVM_LAB_FORCE_UNMOUNT:-safe}")
    </instance_attributes>
    <operations>
      <op id="images-start" name="start" interval="0" timeout="60s"/>
      <op id="images-stop" name="stop" interval="0" timeout="60s"/>
      <op id="images-monitor" name="monitor" interval="20s" timeout="60s"/>
    </operations>
  </primitive>
</clone>
X
}

typical_address() {
  local address
  address=$(node_addr n1)
  cat <<X
<primitive id="web-ip" class="ocf" provider="heartbeat" type="IPaddr2">
  <instance_attributes id="web-ip-parameters">
    $(nvpair web-ip ip "${address%.*}.100")
    $(nvpair web-ip cidr_netmask 24)
  </instance_attributes>
  <operations>
    <op id="web-ip-start" name="start" interval="0" timeout="60s"/>
    <op id="web-ip-stop" name="stop" interval="0" timeout="60s"/>
    <op id="web-ip-monitor" name="monitor" interval="10s" timeout="60s"/>
  </operations>
</primitive>
X
}

depends_on() { # RESOURCE OTHER
  echo "<rsc_colocation id='$1-with-$2' rsc='$1' with-rsc='$2' score='INFINITY'/>"
  echo "<rsc_order id='$1-after-$2' first='$2' then='$1'/>"
}

typical_constraints() {
  local guest
  for guest in "${TYPICAL_GUESTS[@]}"; do
    # An upgrade begins with a release whose xvm protect adds no rules.
    in_node n1 cibadmin --query --xpath "//rsc_order[@first='storage'][@then='$guest']" \
      &>/dev/null || depends_on "$guest" storage
    echo "<rsc_location id='first-start-$guest' rsc='$guest' node='${TYPICAL_NODE[$guest]}'" \
      "score='INFINITY'/>"
  done
  depends_on web-ip web
  echo "<rsc_colocation id='replica-apart-from-db' rsc='replica' with-rsc='db' score='-INFINITY'/>"
}

# typical_step CMD...: on n1; its output is shown only if it fails.
typical_step() {
  local output
  output=$(in_node n1 timeout "$FORMATION_S" "$@" 2>&1) || fail "'$1 $2' has failed: $output"
}

# The guests are protected while they are shut off: Pacemaker would answer a new parameter of one
# that it has found running with a restart.
typical_up() {
  local guest
  # The nodes share one load average, by which each would run one action at a time.
  typical_step crm_attribute --name load-threshold --update 10000%
  typical_step cibadmin --create --scope resources --xml-text "$(typical_storage)"
  typical_step crm_resource --wait
  for guest in "${TYPICAL_GUESTS[@]}"; do
    "$CI_NODE" virsh "${TYPICAL_NODE[$guest]}" define "$LAB/cluster/guests/$guest.xml" >/dev/null
  done
  protect_guests "${TYPICAL_GUESTS[@]}"
  protect_guests app --after db
  typical_step crm_resource -r replica -p migrate_bandwidth -v 1
  # An emulated guest can arrive damaged from a copy in several passes. This ends it after one.
  typical_step crm_resource -r replica -p migrate_downtime -v 15000
  typical_step crm_resource -r legacy -p stop_grace -v 20
  typical_step cibadmin --create --scope resources --xml-text "$(typical_address)"
  typical_step cibadmin --modify --scope constraints \
    --xml-text "<constraints>$(typical_constraints)</constraints>"
  typical_step cibadmin --delete-all --force --xpath "//nvpair[@name='target-role']"
  typical_step crm_resource --wait
  typical_step cibadmin --delete-all --force --xpath "//*[starts-with(@id,'first-start-')]"
  typical_step crm_resource --wait
}
