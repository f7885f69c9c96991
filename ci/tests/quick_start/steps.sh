# shellcheck shell=bash
# ci/tests/quick_start/steps.sh: what the stories do to the hosts n1, n2 and n3 of $XVM_LAB.

NODES=(n1 n2 n3)
KEYS=$XVM_LAB/ssh

on() { ci/lab shell "$@" </dev/null; }

prepare_hosts() {
  local node
  mkdir -m 0700 "$KEYS"
  ssh-keygen -q -t ed25519 -N '' -f "$KEYS/root"
  ssh-keygen -q -t ed25519 -N '' -f "$KEYS/host"
  openssl rand -hex 12 >"$KEYS/password"
  echo "n1,n2,n3 $(cat "$KEYS/host.pub")" >"$KEYS/known_hosts"
  for node in "${NODES[@]}"; do on "$node" "$PWD/ci/tests/quick_start/new_host.sh" "$KEYS"; done
}

start_plain_guest() { # GUEST NODE
  ci/node domain "$1" --tick 1000 --disk "$(ci/node disk "$1")" >"$XVM_LAB/$1.xml"
  on "$2" virsh define "$XVM_LAB/$1.xml"
  on "$2" virsh start "$1"
  boot_of "$1" "$2" 300 >"$BASE/boot.$1"
}

# type_block PAGE#HEADING N NODE [SED_SCRIPT]: the Nth block of commands there, as root.
type_block() {
  local commands
  commands=$(manual "$1" "$2" | sed -E -e "${4:-}" -e 's/\bnode([123])\b/n\1/g')
  [[ -n $commands ]] || { echo "the manual has no such commands" && return 1; }
  on "$3" bash -c "cd /root; set -euxo pipefail; $commands"
}

# says CODE PATTERN NODE CMD...: it exits with CODE and prints PATTERN.
says() {
  local code=0
  on "${@:3}" >"$BASE/said" 2>&1 || code=$?
  cat "$BASE/said"
  [[ $code == "$1" ]] || { echo "exit code $code, not $1" && return 1; }
  grep -qE -- "$2" "$BASE/said"
}
all_connect() { says 0 '^9 of 9 TLS connections work' "$1" xvm certificates "${@:2}"; }

next_tick() { # GUEST NODE OFFSET
  tail -c "+$(($3 + 1))" "$(ci/node console "$2" "$1")" 2>/dev/null |
    sed -n "s/^\[$1 \([0-9a-f]*\) up=.*tick.*/\1/p" | tail -n 1 | grep .
}
boot_of() { # GUEST NODE [SECONDS]
  local size
  size=$(stat -c %s "$(ci/node console "$2" "$1")" 2>/dev/null || echo 0)
  within "${3:-120}" next_tick "$1" "$2" "$size"
}
home_of() { on n1 crm_resource --resource "$1" --locate --quiet; }
is_same_boot() { [[ $(boot_of "$1" "$2") == "$(cat "$BASE/boot.$1")" ]]; } # GUEST NODE
node_running() { # GUEST
  local node
  for node in "${NODES[@]}"; do
    [[ $(on "$node" virsh domstate "$1" 2>&1) != running* ]] || echo "$node"
  done
}
guests_kept_their_boots() {
  is_same_boot web "$(node_running web)" && is_same_boot db "$(node_running db)"
}

pki_sums() { # NAME_PATTERN
  find "$XVM_LAB"/nodes/*/pki -type f -name "$1" -exec sha256sum {} + | sort
}
tls_daemon() { sed s/modular/virtproxyd/ "$XVM_LAB/nodes/n1/daemons"; }

# The daemon presents the certificate that is in its file.
serves_its_file() {
  local served
  served=$(on n1 openssl s_client -connect "$1:16514" 2>/dev/null | openssl x509 -noout -serial) ||
    true
  [[ $served == "$(on "$1" openssl x509 -noout -serial -in /etc/pki/libvirt/servercert.pem)" ]]
}

# As before the first run.
remove_tls() {
  local node daemon
  daemon=$(tls_daemon)
  for node in "$@"; do
    on "$node" sh -ec "systemctl --quiet disable $daemon-tls.socket
      systemctl stop $daemon-tls.socket
      sed -i '/^# ha-xvm/d; /^tls_allowed_dn_list/,/^]/d' /etc/libvirt/$daemon.conf
      systemctl reset-failed
      systemctl restart $daemon
      find /etc/pki -mindepth 1 -delete"
  done
}
