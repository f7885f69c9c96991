#!/usr/bin/env bash
# pack.sh deb|rpm VERSION FOLDER: makes the package cockpit-ha-xvm in FOLDER, and prints its path.
# The page is packed as it is: this needs no compiler and no network.
set -euo pipefail
[[ $# == 3 && $1 == @(deb|rpm) ]] || { sed -n '2s/^# //p' "$0" >&2 && exit 2; }
kind=$1 version=$2
here=$(dirname "$(readlink -f "$0")")
mkdir -p "$3"
folder=$(readlink -f "$3")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
umask 022

root=$work/root
install -D -m 0644 -t "$root/usr/share/cockpit/ha-xvm" "$here"/../page/*
# A package of an earlier version would match the patterns that the manual uses.
rm -f "$folder"/cockpit-ha-xvm[_-]*."$kind"

if [[ $kind == deb ]]; then
  package=$folder/cockpit-ha-xvm_${version}_all.deb
  install -D -m 0644 -t "$root/usr/share/doc/cockpit-ha-xvm" "$here/copyright"
  size=$(du -sk --apparent-size "$root" | cut -f1)
  mkdir "$root/DEBIAN"
  sed "s/@VERSION@/$version/; s/@SIZE@/$size/" "$here/control" >"$root/DEBIAN/control"
  (cd "$root" && find usr -type f | sort | xargs md5sum >DEBIAN/md5sums)
  dpkg-deb --root-owner-group -Zxz --build "$root" "$package" >/dev/null
else
  package=$folder/cockpit-ha-xvm-$version-1.noarch.rpm
  install -D -m 0644 -t "$root/usr/share/licenses/cockpit-ha-xvm" "$here/../../LICENSE"
  rpmbuild --quiet -bb --define "_topdir $work/rpm" --define "_dbpath $work/database" \
    --define "xvm_version $version" --define "xvm_root $root" "$here/cockpit-ha-xvm.spec" >&2
  mv "$work"/rpm/RPMS/noarch/*.rpm "$package"
fi
echo "$package"
