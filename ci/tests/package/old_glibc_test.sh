#!/bin/bash
# ci/tests/package/old_glibc_test.sh PROGRAM...: each one runs with glibc 2.34, that of RHEL 9, from
# conda-forge. Debian's libvirt and GnuTLS need a newer one, so libraries with the same symbols and
# no function stand in for them. Exit code 3: there is no micromamba.
set -euo pipefail
here=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")
# shellcheck source=ci/tests/package/checks.sh
. "$here/checks.sh"
command -v micromamba >/dev/null || { echo 'skipped: micromamba is not installed' && exit 3; }
BASE=$(mktemp -d)
trap 'rm -rf "$BASE"' EXIT

micromamba create --quiet --yes --prefix "$BASE/env" --channel conda-forge \
  sysroot_linux-64=2.34 libgcc
glibc=$BASE/env/x86_64-conda-linux-gnu/sysroot/lib64

# stand_in LIBRARY VERSIONS: with what the programs need of the versions that match.
stand_in() {
  objdump -T "${PROGRAMS[@]}" | sed -nE "s/.*\(($2)\) +/\1 /p" | sort -u >"$BASE/symbols"
  awk '{ print "long " $2 ($2 == "gnutls_free" ? ";" : "(void) { return 0; }") }' \
    "$BASE/symbols" >"$BASE/library.c"
  awk '{ names[$1] = names[$1] $2 "; " } END { for (v in names) print v " { " names[v] "};" }' \
    "$BASE/symbols" >"$BASE/versions"
  gcc -shared -nostdlib -o "$BASE/$1" "$BASE/library.c" \
    "-Wl,-soname,$1,--version-script,$BASE/versions"
}
PROGRAMS=("$@")
stand_in libvirt.so.0 'LIBVIRT_[0-9.]+'
stand_in libvirt-qemu.so.0 'LIBVIRT_QEMU_[0-9.]+'
stand_in libgnutls.so.30 'GNUTLS_[0-9_]+'

run() { "$glibc/ld-linux-x86-64.so.2" --library-path "$BASE:$glibc:$BASE/env/lib" "$@"; }
uses_it() { run --list "$1" | grep -F "libc.so.6 => $glibc/"; }
behaves_as_here() { diff <(run "$@" 2>&1 || echo "exit $?") <("$@" 2>&1 || echo "exit $?"); }

for program; do
  check "${program##*/}: loads with glibc 2.34" uses_it "$program"
  check '... and prints its help' behaves_as_here "$program" --help
  check '... and refuses an unknown option' behaves_as_here "$program" --no-such-option
done
((FAILED == 0))
