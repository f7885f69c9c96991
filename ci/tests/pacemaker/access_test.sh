#!/bin/bash
# ci/tests/pacemaker/access_test.sh [--system S] [--daemons D] [STORY...]: with a company's CA only
# the nodes get into libvirt, memory travels encrypted whenever it can, a report has no secret, and
# a health check gets three chances. Stories: admission encryption health report (default: all).
# Exit codes as ci/lab: 3 where no cluster can be made.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
cd "$(dirname "$0")/../../.."

options=()
while [[ ${1:-} == --* ]]; do options+=("$1" "$2") && shift 2; done
(($# > 0)) || set -- admission encryption health report

BASE=$(mktemp -d)
POLL_S=0.5
XVM_LAB=$(ci/lab --lab "${XVM_TEST_LAB:-access}" folder)
export XVM_LAB XVM_LAB_SLOW_COPIES=yes
# shellcheck source=ci/nodes/checks.sh
. ci/nodes/checks.sh
# shellcheck source=ci/tests/quick_start/steps.sh
. ci/tests/quick_start/steps.sh
NODES=(n1 n2)
COMPANY=$XVM_LAB/company

set_up() {
  prepare_hosts
  start_plain_guest web n1
  mkdir "$COMPANY"
  local key=(-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 400)
  openssl req -x509 "${key[@]}" -subj '/O=Company/CN=CA' -keyout "$COMPANY/ca.key" \
    -out "$COMPANY/cacert.pem"
  openssl req -x509 "${key[@]}" -subj '/O=Company/CN=laptop' -addext basicConstraints=CA:FALSE \
    -CA "$COMPANY/cacert.pem" -CAkey "$COMPANY/ca.key" -keyout "$COMPANY/clientkey.pem" \
    -out "$COMPANY/clientcert.pem"
  cat "$COMPANY/ca.key" "$COMPANY/cacert.pem" >"$COMPANY/signer.pem"
  says 0 '^4 of 4 TLS' n1 xvm certificates --ca-key "$COMPANY/signer.pem"
  on n1 xvm protect web
}
check_says() { # PATTERN
  on n1 xvm check --timeout 60 | tee "$BASE/said" || true
  grep -qE -- "$1" "$BASE/said"
}
check_is_silent_on() { check_says '^RESOURCE' && fails grep -E -- "$1" "$BASE/said"; }

laptop_gets_into() { on n1 virsh -c "qemu://$1/system?pkipath=$COMPANY" list; }
edit_n2() { # SED_SCRIPT
  on n2 sed -i -E "$1" "/etc/libvirt/$(tls_daemon).conf"
  on n2 systemctl restart "$(tls_daemon)"
}
only_nodes_get_in() {
  fails laptop_gets_into n1
  fails laptop_gets_into n2
  on n2 virsh -c qemu://n1/system list
  check_is_silent_on 'admit|unencrypted'
}
finds_and_repairs_an_open_node() {
  edit_n2 '/^# ha-xvm/d; /^tls_allowed_dn_list/,/^]/d'
  laptop_gets_into n2
  check_says '^warning: n2: libvirt admits every client certificate'
  says 0 '^n2: admit only the certificates of n1, n2' n1 xvm certificates
  only_nodes_get_in
}
drops_a_former_node() {
  local subject=O=Company,CN=laptop
  edit_n2 "s/^tls_allowed_dn_list = ./# ha-xvm node n9 $subject\n& \"$subject\",/"
  laptop_gets_into n2
  check_says '^warning: n2: libvirt admits the certificate of n9'
  says 0 '^n2: stop admitting the certificate of n9' n1 xvm certificates
  only_nodes_get_in
}
story_admission() {
  check "another certificate of the company's CA is refused" only_nodes_get_in
  check 'a node without the list is found and repaired' finds_and_repairs_an_open_node
  check 'so is one that admits a former node' drops_a_former_node
}

# migrates encrypted|clear: to the other node, slowly enough to ask QEMU how.
migrates() {
  local from to=n1
  from=$(node_running web)
  [[ $from == n2 ]] || to=n2
  on n1 xvm migrate web --to "$to" &
  within 120 says 0 'Data processed: *[1-9]' "$from" virsh domjobinfo web >/dev/null
  on "$from" virsh qemu-monitor-command web --hmp info migrate_parameters | tee "$BASE/stream"
  wait $!
  is_same_boot web "$to"
  [[ $1 == clear ]] || { grep -q "tls-creds: 'obj" "$BASE/stream" && return; }
  [[ $1 == clear ]] && grep -q "tls-creds: ''" "$BASE/stream"
}
encrypts_unasked() {
  on n1 xvm set web migrate_bandwidth=6
  migrates encrypted
  grep -q 'multifd-channels: 2' "$BASE/stream"
}
encrypts_on_a_migration_network() {
  local aliases connections=8
  aliases=$(sed -nE 's/ n[12]$/&-migrate/p' "$XVM_LAB/hosts")
  echo "$aliases" >>"$XVM_LAB/hosts"
  on n1 xvm set web 'migrate_uri=tcp://%n-migrate' migrate_parallel=8
  migrates encrypted
  [[ $(on n1 virsh version) != *'hypervisor: QEMU '[78].* ]] || connections=2
  grep -q "multifd-channels: $connections" "$BASE/stream"
}
# The guest goes from n1 to n2, and back.
does_without() { # FILE_OF_QEMU PATTERN WAY_BACK
  on n2 mv "/etc/pki/qemu/$1" /root/away.pem
  check_says "^note: web: a live migration sends its memory unencrypted: $2"
  migrates clear
  migrates "$3"
  on n2 mv /root/away.pem "/etc/pki/qemu/$1"
}
can_be_switched_off() {
  on n1 xvm set web migrate_tls=false
  migrates clear
  check_says '^note: web: .* unencrypted: migrate_tls is false'
}
story_encryption() {
  check 'a migration is encrypted without any parameter' encrypts_unasked
  check '... also to a name that the certificate lacks' encrypts_on_a_migration_network
  check 'a node without a certificate gets and sends it in clear' \
    does_without ca-cert.pem 'n2 has no /etc/pki/qemu/ca-cert.pem' clear
  check 'one without the key of its server can only send it encrypted' \
    does_without server-key.pem 'on n2, .* is missing' encrypted
  check 'migrate_tls=false' can_be_switched_off
}

# The check fails once for each line of the file `failures`.
fails_times() { # COUNT
  seq "$1" >"$XVM_LAB/failures"
  within 200 test ! -s "$XVM_LAB/failures"
}
has_passed() { grep -q . "$XVM_LAB/passes"; }
survives_two_failures() {
  cat >"$XVM_LAB/check" <<X
#!/bin/sh
[ -s $XVM_LAB/failures ] || { echo pass >$XVM_LAB/passes; exit 0; }
sed -i 1d $XVM_LAB/failures
exit 1
X
  chmod +x "$XVM_LAB/check"
  on n1 xvm set web "plugin_probe=$XVM_LAB/check" plugin_timeout=5 probe_grace=0
  for _ in 1 2; do
    fails_times 2
    : >"$XVM_LAB/passes"
    within 100 has_passed
  done
  is_same_boot web "$(node_running web)"
}
has_rebooted() { [[ $(boot_of web "$1" 5) =~ ^[0-9a-f]+$ ]] && ! is_same_boot web "$1"; }
is_restarted_after() { # COUNT
  local node
  node=$(node_running web)
  on n1 xvm set web stop_grace=5
  fails_times "$1"
  within 200 has_rebooted "$node"
  boot_of web "$node" >"$BASE/boot.web"
}
has_a_way_back() {
  on n1 xvm set web plugin_failures=1
  is_restarted_after 1
}
story_health() {
  check 'two failures of a health check in a row restart nothing' survives_two_failures
  check 'three do' is_restarted_after 3
  check 'plugin_failures=1' has_a_way_back
}

report_has_no_secret() {
  on n2 sed -i 's/^totem *{/&\n  key: Zplanted1\n  # Zplanted2/' /etc/corosync/corosync.conf
  on n1 crm_resource --resource web --meta --set-parameter remark --parameter-value Zplanted3
  on n1 crm_attribute --node n2 --name ilo --update Zplanted4
  on n2 logger --tag ha-xvm 'cannot connect with Zplanted5'
  on n2 sh -c 'echo "2027-01-01 00:00:00: cannot open Zplanted6" >>/var/log/libvirt/qemu/web.log'
  on n1 xvm report --output /root/report.tar.gz
  on n1 tar -xzOf /root/report.tar.gz >"$XVM_LAB/report"
  fails grep Zplanted "$XVM_LAB/report"
  grep 'cannot connect with (hidden)' "$XVM_LAB/report"
  grep 'ring0_addr: ' "$XVM_LAB/report"
  grep -i 'Result of .* operation for web on n[12]: ok' "$XVM_LAB/report"
  (($(grep -c '(hidden)' "$XVM_LAB/report") * 3 < $(wc -l <"$XVM_LAB/report")))
}
story_report() {
  check 'a report has no secret, and most of its lines are whole' report_has_no_secret
}

down_at_the_end ci/lab down
ci/lab up --nodes 2 --guests '' "${options[@]}" >/dev/null || exit
check "two hosts with a guest, and certificates of a company's CA" set_up
((FAILURES == 0)) || exit 1
for story in "$@"; do "story_$story"; done
exit $((FAILURES > 0))
