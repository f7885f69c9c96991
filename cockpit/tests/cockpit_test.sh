#!/bin/bash
# cockpit_test.sh [--system NAME] [FOLDER]: the package cockpit-ha-xvm in Debian's Cockpit on a
# node, in Chromium: with the real cluster, with 500 made-up guests, and through a failover.
# Screenshots go to FOLDER.
# Exit codes: 0 good, 1 a check failed, 3 not possible here (with the reason).
# shellcheck disable=SC2317 # called by check
set -euo pipefail
system=()
[[ ${1:-} != --system ]] || { system=("$1" "$2") && shift 2; }
name=cockpit${system[1]:+-${system[1]}}
pictures=$(realpath -m "${1:-$(dirname "$0")/../../failures/$name}")
cd "$(dirname "$(readlink -f "$0")")/../.."
# shellcheck source=cockpit/tests/cockpit_lab.sh
. cockpit/tests/cockpit_lab.sh
cockpit_up "$name" web "${system[@]}"

# libvirt allows all but a slash.
protect_markup() {
  local name='<img src=x onerror=alert(1)>'
  ci/node domain odd |
    sed 's|<name>odd<|<name>\&lt;img src=x onerror=alert(1)\&gt;<|' >"$XVM_LAB/odd.xml"
  on n1 virsh define "$XVM_LAB/odd.xml"
  on n1 virsh start "$name"
  on n1 xvm protect "$name"
}
rpm_has_the_page() {
  local package
  package=$(cockpit/package/pack.sh rpm "$VERSION" "$BASE")
  [[ $(rpm -qp --queryformat '%{NAME} %{ARCH}' "$package") == 'cockpit-ha-xvm noarch' ]]
  rpm2cpio "$package" | cpio --quiet -id -D "$BASE/rpm"
  diff -r cockpit/page "$BASE/rpm/usr/share/cockpit/ha-xvm"
}
leaves_nothing() {
  on n1 dpkg --purge cockpit-ha-xvm
  on n1 test ! -e /usr/share/cockpit/ha-xvm
  on n1 dpkg --install "$COCKPIT_PACKAGE"
}

check 'the .rpm has the same page' rpm_has_the_page
check 'the package is removed without a trace' leaves_nothing
check 'a guest whose name is HTML is protected' protect_markup
browse real_cluster.py "$pictures" || FAILURES=$((FAILURES + 1))
browse made_up_cluster.py "$pictures" || FAILURES=$((FAILURES + 1))
browse failover.py "$pictures" || FAILURES=$((FAILURES + 1))
exit $((FAILURES > 0))
