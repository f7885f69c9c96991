# shellcheck shell=bash
# rpm.sh: the .rpm holds what the .deb does, and rpm installs, upgrades and removes it.
# This root is a Debian, whose libraries rpm does not know: it is told to trust them, and which
# libraries the package asks for is looked at instead.

# Debian 12's rpm installs nothing on a Debian unless it is forced to; later ones know no such word.
rpm() {
  if command rpm --force-debian --version >/dev/null 2>&1; then set -- --force-debian "$@"; fi
  command rpm "$@"
}
export -f rpm
RPM_NAME=sunwscxvm

tree_of() { (cd "$1" && find . ! -type d -printf '%p %m %U:%G %l\n' | sort && contents .); }

same_content() { # DEB RPM
  local deb=/tmp/deb-tree rpm=/tmp/rpm-tree
  mkdir "$deb" "$rpm"
  dpkg-deb -x "$1" "$deb"
  rpm2cpio "$2" | (cd "$rpm" && cpio --quiet -idm)
  diff <(tree_of "$deb") <(tree_of "$rpm") || return 1
  rm -r "$deb" "$rpm"
}

# What every distribution with rpm has: libvirt, GnuTLS, libc, a shell, and rpm's own features.
wanted_by() {
  rpm -qp --requires "$1" |
    grep -vE -e '^libvirt(-qemu)?\.so\.0\(' -e '^(libgcc_s\.so\.1|libgnutls\.so\.30)\(' \
      -e '^(lib[cm]\.so\.6|ld-linux[^(]*|rpmlib|rtld|config)\(|^/bin/sh$' || true
}

step_rpm() {
  local version packages=("$PACKAGES"/*.rpm)
  version=$(rpm -qp --queryformat '%{VERSION}' "${packages[0]}")
  check 'the .rpm holds what the .deb holds' same_content "$PACKAGES"/*.deb "${packages[0]}"
  same 'it wants only libvirt, GnuTLS, libc and libgcc' '' "$(wanted_by "${packages[0]}")"
  check 'installed by rpm' rpm -i --nodeps "${packages[0]}"
  check 'it provides ha-xvm' says "$RPM_NAME" rpm -q --whatprovides ha-xvm
  same 'it is an upgrade' 1 \
    "$(rpm --eval "%{lua:print(rpm.vercmp('$version', '$OLDER_VERSION'))}")"
  same 'what rpm finds wrong' '' "$(rpm -V --nodeps "$RPM_NAME")"
  check 'xvm is found without a path' says xvm xvm --help
  check 'the resource agent tells its meta-data' says migrate_from "$RESOURCE_AGENT" meta-data
  echo '# of this cluster' >>"$TOP/util/xvm_config"
  check 'installed over itself' rpm -U --nodeps --replacepkgs "${packages[0]}"
  check 'a changed file is kept' grep -q 'of this cluster' "$TOP/util/xvm_config"
  check 'removed by rpm' rpm -e "$RPM_NAME"
  same 'a changed file is put aside' './util/xvm_config.rpmsave ' "$(files_left)"
  same 'no link is left' '' "$(find /usr/bin /usr/sbin -name '*xvm*' -o -name 'ppkssh*')"
}
