# shellcheck shell=bash
# ci/tests/quick_start/stories.sh: the guest web starts on n1, and db on n2.

dry_run_changes_nothing() {
  says 0 '^n1, n2, n3: would enable' n1 xvm certificates --dry-run
  [[ -z $(pki_sums '*') ]]
  fails on n1 virsh -c qemu+tls://n2/system list
}
types_the_three_commands() {
  local commands=$'xvm certificates\nxvm protect --all\nxvm check'
  [[ $(manual 'pacemaker.md#Protect the guests') == "$commands" ]]
  type_block 'pacemaker.md#Protect the guests' 1 n1 2>&1 | tee "$BASE/transcript"
}
guests_are_undisturbed() { is_same_boot web n1 && is_same_boot db n2; }
migrates_live() { type_block 'pacemaker.md#Try it' 1 n1 && is_same_boot web n2; }
survives_power_loss() {
  local guest
  type_block 'pacemaker.md#Try it' 2 n1
  for guest in web db; do
    within 300 has_left_n2 "$guest"
    boot_of "$guest" "$(home_of "$guest")" 300 >"$BASE/boot.$guest"
    within 60 wrote_in_two_boots "$guest"
    ci/lab witness "$guest"
  done
}
has_left_n2() { [[ $(home_of "$1") == n[13] ]]; }
wrote_in_two_boots() { (($(ci/lab witness "$1" | grep -c '^boot .* wrote') == 2)); }
n2_returns() {
  type_block 'pacemaker.md#Try it' 3 n1
  within 300 says 0 'Online: \[ n1 n2 n3 \]' n1 crm_mon -1
  on n1 timeout 280 crm_resource --wait
  on n1 virsh -c qemu+tls://n2/system list
}
migrates_encrypted() {
  on n1 xvm migrate web --to n2
  is_same_boot web n2
  on n1 xvm check >"$BASE/said" || true
  fails grep unencrypted "$BASE/said"
}
survives_a_cut_encrypted_migration() {
  on n1 crm_resource --resource web --set-parameter migrate_bandwidth --parameter-value 1
  on n1 timeout 280 crm_resource --wait
  on n1 xvm migrate web --to n3 &
  within 60 says 0 'Data processed' n2 virsh domjobinfo web
  on n3 kill -KILL "$(on n3 cat /run/libvirt/qemu/web.pid)"
  within 60 says 0 'Job type: *None' n2 virsh domjobinfo web
  fails wait $!
  on n1 crm_resource --resource web --delete-parameter migrate_bandwidth
  within 200 says 0 '' n1 xvm status
  is_same_boot web "$(node_running web)"
}

story_first_page() {
  check 'a dry run changes nothing' dry_run_changes_nothing
  check 'the three commands' types_the_three_commands
  sed 's/^/         /' "$BASE/transcript" || true
  check '... restart no guest' guests_are_undisturbed
  check 'a live migration' migrates_live
  check 'a power loss, with every acknowledged write' survives_power_loss
  check 'the node returns, and listens again' n2_returns
  check 'an encrypted migration' migrates_encrypted
  check '... whose target dies, and a parameter is changed' survives_a_cut_encrypted_migration
}

repeat_changes_nothing() {
  local before
  before=$(pki_sums '*')
  all_connect n3
  grep -q 'up to date' "$BASE/said"
  [[ $(pki_sums '*') == "$before" ]]
}
renews_what_expires() {
  local sums node
  sums=$(pki_sums '*key.pem')
  all_connect n1 --renew --days 30
  all_connect n2
  grep -q 'n3: renew the libvirt certificates' "$BASE/said"
  [[ $(pki_sums '*key.pem') == "$sums" ]]
  for node in "${NODES[@]}"; do
    on "$node" openssl x509 -checkend $((3000 * 86400)) -in /etc/pki/libvirt/servercert.pem
    serves_its_file "$node"
  done
}
renews_without_restart() {
  local before daemon
  daemon=$(tls_daemon)
  on n1 virsh -c qemu+tls://n2/system list
  before=$(on n2 systemctl show -p MainPID "$daemon")
  all_connect n1 --renew
  serves_its_file n2
  [[ $(on n2 systemctl show -p MainPID "$daemon") == "$before" ]]
}
repairs_an_expired_certificate() {
  on n3 sh -ec "cd /etc/pki/libvirt
    openssl req -new -key private/serverkey.pem -subj /CN=n3 |
      openssl x509 -req -CA ../ha-xvm/libvirt-ca.pem -days 0 -out servercert.pem
    sleep 2
    systemctl restart $(tls_daemon) || true"
  fails on n1 timeout 20 virsh -c qemu+tls://n3/system list
  all_connect n1
}
replaces_the_ca() {
  local old
  old=$(on n1 cat /etc/pki/libvirt/clientcert.pem)
  type_block 'certificates.md#Replacing the CA' 1 n1
  fails on n2 sh -c "echo '$old' | openssl verify -CAfile /etc/pki/CA/cacert.pem"
  serves_its_file n3
}

story_renewal() {
  check 'set up' all_connect n1
  check 'a repeat on another node changes nothing' repeat_changes_nothing
  check 'certificates that expire soon are renewed' renews_what_expires
  check '... without a restart of the daemon' renews_without_restart
  check 'an expired certificate is repaired' repairs_an_expired_certificate
  check 'the CA is replaced' replaces_the_ca
}

# The processes of n1 die as soon as the file appears there.
survives_a_kill_at() {
  local ca
  remove_tls "${NODES[@]}"
  on n1 bash -c "set -m; xvm certificates & while [ ! -e $1 ] && kill -0 \$!; do :; done
    kill -KILL -- -\$!"
  ca=$(on n1 cat /etc/pki/ha-xvm/libvirt-ca.pem 2>/dev/null | sha256sum) || ca=''
  on n1 virsh list
  all_connect n2
  [[ -z $ca || $(on n3 cat /etc/pki/ha-xvm/libvirt-ca.pem | sha256sum) == "$ca" ]]
}

story_kill() {
  check 'killed while it writes keys' survives_a_kill_at /etc/pki/libvirt/private/serverkey.pem
  check 'killed while it enables the socket' \
    survives_a_kill_at "/etc/systemd/system/sockets.target.wants/$(tls_daemon)-tls.socket"
}

installs_bundles() {
  local node
  remove_tls "${NODES[@]}"
  type_block 'certificates.md#Without ssh' 1 n1 's/ --nodes [^ ]+//'
  says 1 'is the bundle of node n2' n1 xvm certificates --install /root/bundles/n2.bundle
  for node in n3 n2 n1; do
    on n1 scp -O -p "/root/bundles/$node.bundle" "$node:"
    type_block 'certificates.md#Without ssh' 2 "$node" "s/node1/$node/"
  done
  repeat_changes_nothing
}
uses_an_own_ca() {
  remove_tls "${NODES[@]}"
  on n1 openssl req -x509 -newkey rsa:2048 -nodes -days 400 -subj /CN=own \
    -keyout /root/ca.key -out /root/ca.pem
  type_block 'certificates.md#Your own CA' 1 n1
  on n3 sh -c 'test ! -e /etc/pki/ha-xvm/libvirt-ca.pem'
  all_connect n2
  remove_tls n3
  says 1 'n3: .*--ca-key FILE' n1 xvm certificates
  all_connect n1 --ca-key /root/ca.key
}

# One RSA key for all purposes, and one CA for libvirt and QEMU, whose key is elsewhere.
keeps_certificates_made_manually() {
  local node sums
  remove_tls "${NODES[@]}"
  for node in "${NODES[@]}"; do
    on n1 cat /root/ca.pem >"$KEYS/ca.pem"
    on n1 openssl req -x509 -newkey rsa:2048 -nodes -subj "/CN=$node" -days 200 \
      -CA /root/ca.pem -CAkey /root/ca.key -addext basicConstraints=CA:FALSE \
      -addext "subjectAltName=DNS:$node" -keyout "$KEYS/own.key" -out "$KEYS/own.pem"
    on "$node" sh -ec "cd /etc/pki
      install -D -m 0644 $KEYS/ca.pem CA/cacert.pem
      install -D -m 0644 $KEYS/ca.pem qemu/ca-cert.pem
      for role in server client; do
        install -D -m 0644 $KEYS/own.pem libvirt/\${role}cert.pem
        install -D -m 0600 $KEYS/own.key libvirt/private/\${role}key.pem
        cp -p libvirt/\${role}cert.pem qemu/\$role-cert.pem
        cp -p libvirt/private/\${role}key.pem qemu/\$role-key.pem
      done"
  done
  sums=$(pki_sums '*')
  all_connect n2
  [[ $(pki_sums '*') == "$sums" ]]
  sums=$(pki_sums '*key.pem')
  all_connect n1 --renew --ca-key /root/ca.key
  [[ $(pki_sums '*key.pem') == "$sums" ]]
}
asks_open_ha_cluster() {
  local code=0
  printf '#!/bin/sh\n[ "$*" = "-O ALL_NODENAMES" ] && echo n1 && echo n3\n' >"$KEYS/scha"
  on n1 install -D "$KEYS/scha" /usr/cluster/bin/scha_cluster_get
  says 0 '^4 of 4 .* n1, n3$' n1 xvm certificates || code=$?
  on n1 rm -r /usr/cluster
  return "$code"
}

story_other_ways() {
  check 'bundles' installs_bundles
  check 'an own CA' uses_an_own_ca
  check 'certificates that were made manually' keeps_certificates_made_manually
  check "the nodes as Open HA Cluster's command lists them" asks_open_ha_cluster
}

asks_on_the_terminal() {
  local ssh="ssh -o PubkeyAuthentication=no -o UserKnownHostsFile=$KEYS/empty"
  rm -f "$KEYS/empty"
  says 1 'n2: ssh failed' n1 setsid --wait xvm certificates --ssh "$ssh"
  grep -q 'Host key verification failed' "$BASE/said"
  says 0 '9 of 9' n1 "$PWD/ci/tests/quick_start/answer_prompts.py" "$KEYS/password" \
    xvm certificates --ssh "$ssh"
  (($(grep -c 'password: ' "$BASE/said") == 2))
}
names_a_firewall() { # PORTS CODE PATTERN
  local code=0
  ci/node drop-port n3 "$1"
  says "$2" "$3" n1 xvm certificates || code=$?
  ci/node heal
  return "$code"
}
names_an_unknown_name() {
  local code=0
  on n3 sh -c 'grep -vw n2 /etc/hosts >/run/hosts && mount --bind /run/hosts /etc/hosts'
  says 1 'n3 to n2: n3 cannot resolve the name n2' n1 xvm certificates || code=$?
  on n3 umount /etc/hosts
  return "$code"
}
gives_qemu_its_keys() {
  on n3 sed -i 's/^user =/#&/' /etc/libvirt/qemu.conf
  all_connect n1
  on n3 sed -i 's/^#user =/user =/' /etc/libvirt/qemu.conf
  on n3 runuser -u libvirt-qemu -- sh -ec 'cat /etc/pki/qemu/*.pem >/dev/null
    test ! -r /etc/pki/libvirt/private/clientkey.pem'
}

skips_a_node_that_votes() {
  local code=0
  on n3 sh -c 'mkdir /usr/sbin/away && mv /usr/sbin/*virt*d /usr/sbin/away'
  says 0 '^n3: skipped' n1 xvm certificates || code=$?
  on n3 sh -c 'mv /usr/sbin/away/* /usr/sbin && rmdir /usr/sbin/away'
  return "$code"
}
waits_for_a_backup() {
  local node code=0
  node=$(node_running db)
  remove_tls "$node"
  echo "<domainbackup mode='pull'><server transport='unix' socket='/run/backup'/></domainbackup>" \
    >"$KEYS/backup.xml"
  on "$node" virsh backup-begin db "$KEYS/backup.xml"
  says 1 "$node: .*backup of guest db" n1 xvm certificates || code=$?
  on "$node" virsh domjobabort db
  all_connect n1
  return "$code"
}

story_diagnosis() {
  check 'set up' all_connect n1
  check 'ssh asks for host keys and passwords' asks_on_the_terminal
  check 'a firewall before libvirt' names_a_firewall 16514 1 'n2 to n3: .* 16514 in the firewall'
  check 'a firewall before QEMU' names_a_firewall 49152-49215 3 'n2: warning: .*49152-49215'
  check 'a name that does not resolve' names_an_unknown_name
  check 'a node without libvirt' skips_a_node_that_votes
  [[ $(tls_daemon) != libvirtd ]] || check 'no restart during a backup' waits_for_a_backup
  check "QEMU's user reads its own keys only" gives_qemu_its_keys
}

# Debian's firewalld with its default zone, and the service that the cluster needs anyway.
starts_firewalld() {
  ci/node fetch n3 firewalld
  on n3 apt-get -qq -y --no-install-recommends install firewalld
  on n3 firewall-offline-cmd --add-service=high-availability
  on n3 systemctl restart firewalld
  within 60 on n3 firewall-cmd --state
}
obeys_the_printed_command() {
  says 1 'n2 to n3: .*firewall-cmd' n1 xvm certificates
  on n3 sh -c "$(grep -o -m 1 'firewall-cmd .*' "$BASE/said")"
  all_connect n1
  [[ $(on n3 firewall-cmd --list-ports) == '16514/tcp 49152-49215/tcp' ]]
}
migrates_through_firewalld() {
  # The migration that an earlier story has broken still counts against n3.
  on n1 xvm protect --all || (($? == 3))
  [[ $(node_running web) != n3 ]] || on n1 xvm migrate web --to n1
  on n1 xvm migrate web --to n3
  is_same_boot web n3
}

story_firewalld() {
  check 'firewalld is switched on' starts_firewalld
  check '... and the printed command opens it' obeys_the_printed_command
  check '... for a live migration too' migrates_through_firewalld
}
