# shellcheck shell=bash
# ci/xen/image.sh: what the nodes boot, built from Debian packages once and kept in a cache:
#   IMAGE-KEY/{xen,vmlinux,initrd,root.img,key,key.pub}      KEY changes with what it is built from
#   debian-KEY/                 the installed packages alone: a new test guest does not repeat that
# It is built aside and renamed, by one builder at a time, which removes what was not used for days:
# the disks of another checkout's nodes may stand on an older image.

XEN_CACHE=${XVM_XEN_CACHE:-${XDG_CACHE_HOME:-${HOME:-/root}/.cache}/ha-xvm-xen}
GUEST_SOURCE=$CI/nodes/guest
ROOT_SIZE=3G # sparse

image_dir() {
  local key
  key=$(find "$XEN_ROOM/image.sh" "$XEN_ROOM/dom0" "$GUEST_SOURCE" -type f -print0 | sort -z |
    xargs -0 cat | sha256sum | cut -c1-12)
  printf '%s/image-%s\n' "$XEN_CACHE" "$key"
}

# image_ensure: sets IMAGE.
image_ensure() {
  IMAGE=$(image_dir)
  if [[ -e $IMAGE ]]; then touch "$IMAGE" && return; fi
  (umask 077 && mkdir -p "$XEN_CACHE")
  (
    trap 'rm -rf --one-file-system "$XEN_CACHE/building.$$"' EXIT
    trap 'exit 143' TERM # 'up' was interrupted; what a killed one left is removed by the next
    flock -x -w 900 7 || fail "another build of the image does not end ($XEN_CACHE/lock)"
    rm -rf --one-file-system "$XEN_CACHE"/building.*
    [[ -e $IMAGE ]] || image_build "$XEN_CACHE/building.$$"
  ) 7>>"$XEN_CACHE/lock"
}

image_build() {
  local work=$1 started=$SECONDS debian
  warn "building the image of Domain-0 from Debian packages (about a minute, once)"
  mkdir -p "$work/image"
  debian=$(declare -f image_debian | cat - "$XEN_ROOM/dom0/packages" | sha256sum | cut -c1-12)
  debian=$XEN_CACHE/debian-$debian
  if [[ ! -e $debian ]]; then
    image_debian "$work/root" >"$work/log" 2>&1 ||
      { tail -n 20 "$work/log" >&2 && impossible "no Debian can be installed into $work/root"; }
    mv -T "$work/root" "$debian"
  fi
  cp -a "$debian" "$work/root"
  ssh-keygen -q -t ed25519 -N '' -C xen-lab -f "$work/image/key"
  "$XEN_ROOM/dom0/configure.sh" "$work/root" "$work/image/key"
  image_kernels "$work/root" "$work/image"
  image_guest "$work/guest" "$work/root/srv/guest" "$work/image/vmlinux"
  truncate -s "$ROOT_SIZE" "$work/image/root.img"
  mkfs.ext4 -q -m 0 -J size=16 -d "$work/root" "$work/image/root.img"
  find "$XEN_CACHE" -maxdepth 1 \( -name 'image-*' -o -name 'debian-*' \) -mtime +3 \
    -exec rm -rf --one-file-system {} +
  mv -T "$work/image" "$IMAGE"
  warn "... built in $((SECONDS - started)) s"
}

image_debian() {
  local hook packages
  packages=$(paste -sd, "$XEN_ROOM/dom0/packages")
  # Only the modules that find the root folder: the initrd is unpacked under emulation.
  # shellcheck disable=SC2016 # mmdebstrap gives the folder as $1
  hook='mkdir -p "$1/etc/initramfs-tools/conf.d" &&
    printf "MODULES=list\nCOMPRESS=gzip\n" >"$1/etc/initramfs-tools/conf.d/lab" &&
    printf "virtio_pci\nvirtio_blk\next4\ncrc32c_generic\n" >"$1/etc/initramfs-tools/modules"'
  mmdebstrap --mode=root --variant=minbase --include="$packages" --dpkgopt=force-unsafe-io \
    --dpkgopt='path-exclude=/usr/share/doc/*' --dpkgopt='path-exclude=/usr/share/man/*' \
    --dpkgopt='path-exclude=/usr/share/locale/*' --aptopt='APT::Install-Recommends "false"' \
    --essential-hook="$hook" bookworm "$1"
}

# The kernels leave the root folder: QEMU is given them.
image_kernels() {
  local root=$1 image=$2
  gunzip -c "$root"/boot/xen-4.17-amd64.gz >"$image/xen"
  cp "$root"/boot/initrd.img-* "$image/initrd"
  "$GUEST_SOURCE/unpack_kernel.py" "$root"/boot/vmlinuz-* "$image/vmlinux"
  rm -f "$root"/boot/initrd* "$root"/boot/vmlinuz* "$root"/boot/xen*
}

# image_guest WORK PLACE KERNEL: the test guest of ci/node, which is one static program.
image_guest() {
  mkdir -p "$1"/{dev,proc,sys,sbin} "$2"
  mknod -m 600 "$1/dev/console" c 5 1
  gcc -std=gnu17 -O2 -static -s -o "$1/init" "$GUEST_SOURCE/init.c"
  # Xen asks for a shutdown or a reboot, and the kernel runs these.
  ln -s /init "$1/sbin/poweroff"
  ln -s /init "$1/sbin/reboot"
  (cd "$1" && find . | cpio -o -H newc --quiet) >"$2/initrd"
  cp "$3" "$2/vmlinux"
}
