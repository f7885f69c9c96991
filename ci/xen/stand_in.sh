#!/bin/bash
# ci/xen/stand_in.sh: for scripts_test.sh, which links it under the name of each program that would
# need Debian's archive, an emulator, a booted node or a build. Calls are logged in $STAND_IN_LOG.
set -euo pipefail
echo "${0##*/} $*" >>"$STAND_IN_LOG"

# The files of Debian that the image is made from.
make_root() {
  mkdir -p "$1"/{boot,etc/{default,libvirt},usr/share/libvirt/cpu_map}
  touch "$1"/{boot/initrd.img-0,usr/share/libvirt/cpu_map/x86_qemu64.xml}
  gzip </dev/null >"$1/boot/xen-4.17-amd64.gz"
  python3 -c 'import lzma, struct, sys
kernel = lzma.compress(b"\x7fELF")
header = bytes(0x248) + struct.pack("<II", 0, len(kernel))
sys.stdout.buffer.write(header.ljust(5 * 512) + kernel)' >"$1/boot/vmlinuz-0"
}

run_machine() {
  [[ $* =~ -name\ ([^ ]+).*-serial\ file:([^ ]+).*-kernel\ ([^ ]+) && -e ${BASH_REMATCH[3]} ]]
  echo "xen-lab: ${BASH_REMATCH[1]} is ready" >"${BASH_REMATCH[2]}"
  exec sleep 600
}

# The command is never run: it is meant for a Domain-0.
answer_as_node() {
  case $1 in
    *--gtest_filter=*)
      [[ -z ${STAND_IN_SIGNAL:-} ]] || kill "-$STAND_IN_SIGNAL" 0
      echo "${STAND_IN_RESULT-[  PASSED  ] 1 test.}"
      ;;
    *control_xvm*validate*) echo 'valid; Xen PV guest' ;;
    'bash -s'*)
      mkdir -p "$XVM_LAB/cluster/log/n1"
      { refuse_node && echo 'exit 1'; } >"$XVM_LAB/cluster/log/n1/guest-asker.log"
      ;;
  esac
}

refuse_node() { echo "this node is not Xen's Domain-0"; }

# What ci/tests/replay asks of the lab around its scenarios.
perform() {
  [[ $* =~ --ci\ ([^ ]+).*--xen\ (.+) ]]
  local lab=${BASH_REMATCH[1]}/lab scenario
  for scenario in ${BASH_REMATCH[2]}; do ls "$scenario"; done
  "$lab" up --engine gds --nodes 2 --guests ''
  "$lab" clear
}

case ${0##*/} in
  mmdebstrap) make_root "${!#}" ;;
  qemu-system-x86_64) run_machine "$@" ;;
  qemu-img) touch "${!#}" ;;
  ssh) answer_as_node "${!#}" ;;
  strip) cp "$3" "$2" ;;
  control_xvm) refuse_node ;;
  lab_replay) perform "$@" ;;
  fake-rgm)
    mkdir -p "$2"
    python3 -c 'import socket, sys; socket.socket(socket.AF_UNIX).bind(sys.argv[1])' "$2/rgm.sock"
    exec sleep 600
    ;;
esac
