#!/bin/bash
# ci/tests/package/hardening_test.sh LEVELS [PROGRAM...]: every program in the package of $XVM_BUILD
# (or each PROGRAM) was compiled and linked with the flags of cmake/hardening.cmake, and all its
# sources were optimised at a level that the regular expression LEVELS matches.
set -euo pipefail
here=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")
CI=$(readlink -f "$here/../..")
LAB=$(mktemp -d)
trap 'rm -rf "$LAB"' EXIT
fail() { echo "$*" >&2 && exit 1; }
# shellcheck source=ci/tests/package/checks.sh
. "$here/checks.sh"
# shellcheck source=ci/nodes/package.sh
. "$CI/nodes/package.sh"

levels=$1
programs=("${@:2}")
if ((${#programs[@]} == 0)); then
  package_pack
  dpkg-deb -x "$PACKAGE" "$LAB/root"
  mapfile -t programs < <(find "$LAB/root" -type f -exec file {} + | sed -n 's/: *ELF .*//p')
  check 'the package has its programs' test "${#programs[@]}" -ge 6
fi

shows() { LC_ALL=C readelf --wide "$1" "$program" | grep -E -- "$2" >/dev/null; } # OPTION PATTERN

# _FORTIFY_SOURCE turns each printf and fprintf into its checking variant.
is_fortified() { shows --dyn-syms ' __f?printf_chk@' || ! shows --dyn-syms ' f?printf@'; }

# The compiler has recorded one line for each distinct set of flags.
all_sources() { # PATTERN
  local flags
  flags=$(readelf -p .GCC.command.line "$program" | grep -F ' -') || return
  ! grep -vE -- "$1" <<<"$flags"
}

# RHEL 9.2 has glibc 2.34, GCC 11's libgcc, libvirt 9.0 and GnuTLS 3.7.
loads_on_rhel_9() {
  local newer='GLIBC_2\.(3[5-9]|[4-9][0-9])|GLIBC_ABI|GLIBCXX|CXXABI|GCC_1[2-9]|GNUTLS_3_[89]'
  ! readelf --wide --version-info "$program" | grep -E "$newer|LIBVIRT[A-Z_]*(9\.[1-9]|[1-9][0-9])"
}

for program in "${programs[@]}"; do
  name=${program##*/}
  check "$name: no symbol newer than RHEL 9.2" loads_on_rhel_9
  check "$name: position independent" shows --dynamic 'FLAGS_1.* PIE'
  check "$name: read-only relocations" shows --segments GNU_RELRO
  check "$name: immediate binding" shows --dynamic BIND_NOW
  check "$name: stack not executable" shows --segments 'GNU_STACK.* RW +0'
  check "$name: fortified libc calls" is_fortified
  check "$name: stack protector" all_sources ' -fstack-protector-strong'
  check "$name: stack clash protection" all_sources ' -fstack-clash-protection'
  # The last -O counts.
  check "$name: optimised" all_sources " ($levels)( +(-[^O ]|[^- ])[^ ]*)*\$"
done
((FAILED == 0))
