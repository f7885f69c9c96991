# shellcheck shell=bash
# ci/storage/image.sh: what the hosts boot, made once from Debian's packages. Nothing is installed
# on this machine. Each KEY changes with what its directory is made from.
#
#   $CACHE/SUITE-KEY/{root,uml}/            the installed packages, and the unpacked kernel
#   $CACHE/image-SUITE-KEY/{root.img,key}   the same with host/, as a disk; the key of root

# shellcheck source=ci/cluster/debian_cache.sh
. "$CI/cluster/debian_cache.sh"

CACHE=${XDG_CACHE_HOME:-$HOME/.cache}/ha-xvm/storage
SUITE=${XVM_DEBIAN_SUITE:-bookworm}

make_debian() {
  local root=$1/root
  install_debian "$SUITE" "$root" "$STORAGE_ROOM/host/packages"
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

make_what_is_missing() {
  local recipe
  recipe=$(declare -f install_debian make_debian)
  DEBIAN=$CACHE/$SUITE-$(key_of - "$STORAGE_ROOM/host/packages" <<<"$recipe")
  cached "$DEBIAN" make_debian
  recipe+=$(declare -f make_image)
  IMAGE=$CACHE/image-$SUITE-$(key_of - "$STORAGE_ROOM"/host/* <<<"$recipe")
  cached "$IMAGE" make_image
}

# image_ensure: sets DEBIAN and IMAGE.
image_ensure() { with_cache make_what_is_missing; }
