# shellcheck shell=bash
# ci/cluster/debian_cache.sh: systems that are made once from Debian's packages, and kept in the
# directory CACHE. Nothing is installed on this machine.

# in_root ROOT CMD...: nothing that it starts or mounts outlives it.
in_root() {
  env -i PATH=/usr/sbin:/usr/bin LC_ALL=C.UTF-8 DEBIAN_FRONTEND=noninteractive \
    unshare --pid --fork --kill-child --root="$1" --mount-proc -- "${@:2}"
}

# install_debian SUITE ROOT FILE: with the packages that the file lists.
install_debian() {
  local root=$2 packages
  mapfile -t packages <"$3"
  debootstrap --variant=minbase "$1" "$root"
  cp /etc/hosts "$root/etc/"
  printf '#!/bin/sh\nexit 101\n' | install /dev/stdin "$root/usr/sbin/policy-rc.d"
  printf '%s\n' force-unsafe-io 'path-exclude=/usr/share/'{doc,man,locale}'/*' \
    >"$root/etc/dpkg/dpkg.cfg.d/lab"
  apt-config dump Acquire::Check-Valid-Until >"$root/etc/apt/apt.conf.d/as-outside"
  in_root "$root" apt-get update
  in_root "$root" apt-get install -y --no-install-recommends "${packages[@]}"
  in_root "$root" apt-get clean
}

key_of() { cat "$@" | sha256sum | cut -c1-12; }

# cached DIRECTORY MAKER: it is made aside, so a directory of that name is complete.
cached() {
  local code
  if [[ ! -e $1 ]]; then
    warn "making $1 (once, in some minutes)"
    rm -rf --one-file-system "$CACHE/new"
    mkdir "$CACHE/new"
    set +e # a condition would switch off -e inside as well
    (set -e && "$2" "$CACHE/new") >"$CACHE/log" 2>&1 </dev/null
    code=$?
    set -e
    ((code == 0)) || fail "cannot make $1: $(tail -n 3 "$CACHE/log") (see $CACHE/log)"
    mv -T "$CACHE/new" "$1"
  fi
  touch "$1"
}

# with_cache CMD...: one lab at a time. What none has used for two weeks is removed.
with_cache() {
  local lock
  (umask 077 && mkdir -p "$CACHE")
  exec {lock}>>"$CACHE/lock"
  flock -w 3600 "$lock" || fail "another lab has held $CACHE/lock for an hour"
  "$@"
  find "$CACHE" -mindepth 1 -maxdepth 1 -type d -mtime +14 -exec rm -rf --one-file-system {} +
  exec {lock}>&-
}
