# shellcheck shell=bash
# ci/storage/image.sh: what the hosts boot, made once from Debian's packages. Nothing is installed
# on this machine. Each KEY changes with what its directory is made from.
#
#   $CACHE/SUITE-KEY/{root,uml}/            the installed packages, and the unpacked kernel
#   $CACHE/image-SUITE-KEY/{root.img,key}   the same with host/, as a disk; the key of root

CACHE=${XDG_CACHE_HOME:-$HOME/.cache}/ha-xvm/storage
SUITE=${XVM_DEBIAN_SUITE:-bookworm}

# in_root ROOT CMD...: nothing that it starts or mounts outlives it.
in_root() {
  env -i PATH=/usr/sbin:/usr/bin LC_ALL=C.UTF-8 DEBIAN_FRONTEND=noninteractive \
    unshare --pid --fork --kill-child --root="$1" --mount-proc -- "${@:2}"
}

make_debian() {
  local root=$1/root packages
  mapfile -t packages <"$STORAGE_ROOM/host/packages"
  debootstrap --variant=minbase "$SUITE" "$root"
  cp /etc/hosts "$root/etc/"
  printf '#!/bin/sh\nexit 101\n' | install /dev/stdin "$root/usr/sbin/policy-rc.d"
  printf '%s\n' force-unsafe-io 'path-exclude=/usr/share/'{doc,man,locale}'/*' \
    >"$root/etc/dpkg/dpkg.cfg.d/lab"
  apt-config dump Acquire::Check-Valid-Until >"$root/etc/apt/apt.conf.d/as-outside"
  in_root "$root" apt-get update
  in_root "$root" apt-get install -y --no-install-recommends "${packages[@]}"
  in_root "$root" apt-get clean
  # The kernel is a program of this machine, and needs its libraries.
  (cd "$root/tmp" && apt-get download user-mode-linux)
  dpkg -x "$root"/tmp/user-mode-linux_*.deb "$1/uml"
  rm "$root"/tmp/*.deb
  mkdir -p "$root/usr/lib/modules"
  mv "$1"/uml/usr/lib/uml/modules/* "$root/usr/lib/modules/"
}

make_image() {
  local root=$1/root
  cp -a "$DEBIAN/root" "$root"
  ssh-keygen -q -t ed25519 -N '' -C storage-lab -f "$1/key"
  install -D -m 0600 "$1/key.pub" "$root/root/.ssh/authorized_keys"
  install "$STORAGE_ROOM"/host/{fence_xvm_lab,lab-addresses} "$root/usr/sbin/"
  in_root "$root" bash -eu <"$STORAGE_ROOM/host/configure.sh"
  truncate -s 3G "$1/root.img"
  mkfs.ext4 -q -E lazy_itable_init=0 -d "$root" "$1/root.img"
  rm -rf --one-file-system "$root"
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

# image_ensure: sets DEBIAN and IMAGE.
image_ensure() {
  local lock
  (umask 077 && mkdir -p "$CACHE")
  exec {lock}>>"$CACHE/lock"
  flock -w 3600 "$lock" || fail "another lab has held $CACHE/lock for an hour"
  DEBIAN=$CACHE/$SUITE-$(declare -f make_debian | key_of - "$STORAGE_ROOM/host/packages")
  cached "$DEBIAN" make_debian
  IMAGE=$CACHE/image-$SUITE-$(declare -f make_debian make_image | key_of - "$STORAGE_ROOM"/host/*)
  cached "$IMAGE" make_image
  find "$CACHE" -mindepth 1 -maxdepth 1 -type d -mtime +14 -exec rm -rf --one-file-system {} +
  exec {lock}>&-
}
