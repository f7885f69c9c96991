#!/bin/bash
# ci/cluster/real_guest/image.sh: prints the path of the real guest's raw disk, which it makes once.
set -euo pipefail
export PATH=$PATH:/usr/sbin:/sbin
HERE=$(dirname "$(readlink -f "$0")")
CACHE=${XDG_CACHE_HOME:-$HOME/.cache}/ha-xvm/real-guest
# shellcheck source=ci/cluster/debian_cache.sh
. "$HERE/../debian_cache.sh"

warn() { printf 'ci/lab: %s\n' "$*" >&2; }
fail() { warn "$@" && exit 1; }

make_debian() { install_debian bookworm "$1/root" "$HERE/packages"; }

make_disk() {
  local root=$1/root
  cp -a "$DEBIAN/root" "$root"
  install "$HERE/ticks.sh" "$root/usr/local/sbin/"
  in_root "$root" bash -eu <"$HERE/configure.sh"
  mv "$root/disk.img" "$1/"
  rm -r "$root/var/lib/apt/lists"
  mkfs.ext4 -q -F -E offset=1048576,lazy_itable_init=0 -d "$root" "$1/disk.img" 1023M
  rm -rf --one-file-system "$root"
}

make_what_is_missing() {
  local recipe disk
  recipe=$(declare -f install_debian make_debian)
  DEBIAN=$CACHE/debian-$(key_of - "$HERE/packages" <<<"$recipe")
  cached "$DEBIAN" make_debian
  recipe+=$(declare -f make_disk)
  disk=$CACHE/disk-$(key_of - "$HERE"/{packages,configure.sh,ticks.sh} <<<"$recipe")
  cached "$disk" make_disk
  echo "$disk/disk.img"
}

for tool in debootstrap mkfs.ext4; do
  command -v "$tool" >/dev/null ||
    { warn "missing: $tool (see docs/developers/dependencies.md)" && exit 3; }
done
with_cache make_what_is_missing
