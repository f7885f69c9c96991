#!/bin/bash
# bin/nfs-locks over files as Linux 6.1 shows them. ci/storage/lock_release_test.sh has the server.
set -eu
script=$(dirname "$(readlink -f "$0")")/bin/nfs-locks
NFS_LOCKS_ROOT=$(mktemp -d)
export NFS_LOCKS_ROOT
trap 'rm -rf "$NFS_LOCKS_ROOT"' EXIT
trap 'echo "failed in line $LINENO"' ERR
clients=$NFS_LOCKS_ROOT/proc/fs/nfsd/clients
keys=$NFS_LOCKS_ROOT/root/.ssh/authorized_keys

client() { # NUMBER ADDRESS NAME SILENCE
  mkdir -p "$clients/$1"
  printf 'clientid: 0x%s\naddress: "%s:896"\nseconds from last renew: %s\nname: "%s"\n' \
    "$1" "$2" "$4" "$3" >"$clients/$1/info"
  : >"$clients/$1/ctl"
}
asks() { SSH_CLIENT="$1 4711 22" SSH_ORIGINAL_COMMAND=$2 "$script" serve 2>&1; }
refuses() { # PATTERN REQUEST
  local said
  if said=$(asks 192.0.2.2 "$2"); then return 1; fi
  [[ $said == *$1* ]]
}

client 1 192.0.2.1 'Linux NFSv4.2 n1' 9
client 2 192.0.2.1 'Linux NFSv4.2 n10' 9
client 3 192.0.2.11 'Linux NFSv4.2 n1' 9
client 4 '[2001:db8::1]' 'Linux NFSv4.0 n1/2001:db8::9' 9
client 5 192.0.2.2 'Linux NFSv4.1 unique/n2' 0
client 6 192.0.2.1 'Linux NFSv4.2 n1' 9
echo 'status: unconfirmed' >>"$clients/6/info"
[[ $(asks 192.0.2.1 'list n1') == 0x1 ]]
[[ $(asks 2001:db8::1 'list n1') == 0x4 ]]
[[ $(asks 192.0.2.2 'list n2') == 0x5 ]]
[[ -z $(asks 192.0.2.2 'list n1') ]]
refuses 'no node of a cluster' 'expire 0x3'
refuses 'still alive' 'expire 0x5'
refuses 'no client id' 'expire ../1'
refuses 'no host name' 'list *'
refuses 'can only list and expire' 'admit c n1 AAAA'
[[ -z $(cat "$clients"/*/ctl) ]]
asks 192.0.2.2 'expire 0x99'
asks 192.0.2.2 'expire 0x1' >/dev/null
[[ $(grep -lx expire "$clients"/*/ctl) == "$clients/1/ctl" ]]

mkdir -p "${keys%/*}"
printf 'ssh-ed25519 OWN admin' >"$keys"
[[ -n $("$script" admit c n1 AAAA n2 BBBB) && -z $("$script" admit c n2 BBBB) ]]
"$script" admit c n1 CCCC >/dev/null
"$script" admit d n1 DDDD >/dev/null
[[ $(grep -oE '[A-Z]{3,4}' "$keys" | xargs) == 'OWN BBBB CCCC DDDD' ]]
[[ $(grep -c '^restrict,command=' "$keys") == 3 ]]
"$script" remove c >/dev/null
"$script" remove d >/dev/null
[[ $(<"$keys") == 'ssh-ed25519 OWN admin' ]]
