# shellcheck shell=bash
# ci/cluster/migrations.sh: a node whose libvirt refuses incoming migrations. The hook and its flag
# are files in the node's /etc/libvirt, so they survive a reboot and can be set without power.

refusal_flag() { echo "$LAB/nodes/$1/etc/refuse-migrations"; }

# install_refusal_hook NODE: in qemu.d, which leaves hooks/qemu to the tests.
install_refusal_hook() {
  local hook=$LAB/nodes/$1/etc/hooks/qemu.d/refuse-migrations
  [[ ! -e $hook ]] || return 0
  ! node_is_up "$1" || ! is_frozen "$1" || fail "node $1 is frozen: 'ci/lab thaw $1'"
  mkdir -p "${hook%/*}"
  cat >"$hook" <<'X'
#!/bin/sh
if [ "$2" = migrate ] && [ -e /etc/libvirt/refuse-migrations ]; then
  echo 'this node refuses migrations' >&2
  exit 1
fi
X
  chmod +x "$hook"
  # libvirt looks for hooks when it starts.
  ! daemon_pid "$1" >/dev/null || in_node "$1" systemctl restart "$(daemon_name "$1")"
}

migrations() { # NODE refused|accepted
  ! is_xen || refuse "migrations: not under Xen"
  need_known_node "$1"
  case $2 in
    refused)
      install_refusal_hook "$1"
      : >"$(refusal_flag "$1")"
      ;;
    accepted) rm -f "$(refusal_flag "$1")" ;;
    *) refuse "migrations $1 '$2': use refused or accepted" ;;
  esac
}
