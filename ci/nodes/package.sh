# shellcheck shell=bash
# ci/nodes/package.sh: the project's own package, packed from what the build folder has, for nodes.

BUILD=${XVM_BUILD:-$(dirname "$CI")/build/release}

# package_pack: sets PACKAGE. What the target 'deb' made is taken while no program is newer.
# XVM_PACKAGE names another package.
package_pack() {
  local work=$LAB/package log=$LAB/package.log packed programs
  PACKAGE=${XVM_PACKAGE:-}
  [[ -z $PACKAGE ]] || return 0
  packed=("$BUILD"/SUNWscxvm_*.deb)
  PACKAGE=${packed[0]}
  programs=("$BUILD"/bin/{control_xvm,guest,ppkssh,xvm,xvm_toolstack,xvm_register})
  [[ ! -e $PACKAGE || -n $(find "${programs[@]}" -newer "$PACKAGE") ]] || return 0
  [[ -e $BUILD/CPackConfig.cmake ]] || fail "nothing is built in $BUILD: build the target 'deb'"
  rm -rf "$work"
  cpack --config "$BUILD/CPackConfig.cmake" -B "$work" >"$log" 2>&1 ||
    fail "cannot pack the agent: build the target 'deb': see $log"
  packed=("$work"/*.deb)
  PACKAGE=$LAB/${packed[0]##*/}
  mv -f "${packed[0]}" "$PACKAGE"
  rm -rf "$work"
}
