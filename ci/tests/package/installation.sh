# shellcheck shell=bash
# installation.sh: what the package holds, and that it lands where the 2008 design says.

# Section 12 of the design, and what the agent adds.
INSTALLED=(
  bin/control_xvm bin/drbd-hook bin/functions bin/nfs-locks bin/ppkssh bin/xvm bin/xvm_toolstack
  etc/config etc/debug etc/SUNW.xvm etc/SUNW.xvm.sungds
  util/xvm_config util/xvm_register
  man/man5/xvm_config.5 man/man7/ocf_ha-xvm_guest.7
  man/man8/control_xvm.8 man/man8/ppkssh.8 man/man8/xvm.8 man/man8/xvm_register.8
  LICENSE
)

# Where Pacemaker looks for ocf:ha-xvm:guest.
RESOURCE_AGENT=/usr/lib/ocf/resource.d/ha-xvm/guest

PROGRAMS=("$TOP"/bin/{control_xvm,ppkssh,xvm,xvm_toolstack} "$TOP/util/xvm_register"
  "$RESOURCE_AGENT")

mode_of() { stat -c '%a %U:%G' "$1"; }

is_stripped() { ! readelf -S "$1" | grep -qE '\.(debug_info|symtab)'; }

# owners FILE: its package and what that provides. A file may be known by its path before /usr.
owners() {
  local package
  package=$(dpkg -S "$1" 2>/dev/null || dpkg -S "${1#/usr}")
  dpkg-query -W -f '${Package}, ${Provides}' "${package%%:*}" | tr -s ', ' '\n' | grep -v '[(=)]'
}

# Only what the program itself loads: a library's own needs are its package's business.
libraries_of() {
  local name
  readelf -d "$@" | sed -n 's/.*(NEEDED).*\[\(.*\)\]/\1/p' | sort -u | while read -r name; do
    readlink -f "$(ldconfig -p | awk -v n="$name" '$1 == n { print $NF; exit }')"
  done
}

# A node of any distribution has libvirt with its GnuTLS, libc and libgcc: nothing else is needed.
needs_only_libvirt_and_libc() { # PROGRAM
  local others
  others=$(readelf -d "$1" | sed -n 's/.*(NEEDED).*\[\(.*\)\]/\1/p' |
    grep -vE -e '^(libvirt(-qemu)?\.so\.0|libgnutls\.so\.30)$' \
      -e '^(lib[cm]\.so\.6|libgcc_s\..*|ld-linux.*)$' || true)
  [[ -z $others ]] || { echo "needs too: $others" && return 1; }
}

# Every library has its package in Depends, and every package there has a library.
dependencies_are_exact() { # PACKAGE
  local library depends needed used=''
  depends=$(dpkg-deb -f "$1" Depends | tr ',' '\n' | sed 's/^ *\([^ ]*\).*/\1/' | sort)
  for library in $(libraries_of "${PROGRAMS[@]}"); do
    needed=$(owners "$library" | grep -xF "$depends") ||
      { echo "$library is of $(owners "$library"), Depends has: $depends" && return 1; }
    used+=$needed$'\n'
  done
  used=$(sort -u <<<"$used" | grep .)
  [[ $used == "$depends" ]] || { echo "used: $used, Depends has: $depends" && return 1; }
}

page_is_found() { # SECTION NAME
  [[ $(man -w "$1" "$2") == */man$1/$2.$1* ]] && MANWIDTH=80 man "$1" "$2" | grep -qi "$2"
}
page_is_sound() {
  local said
  said=$(LC_ALL=C.UTF-8 man --warnings -l "$1" 2>&1 >/dev/null)
  [[ -z $said ]] || { echo "$said" && return 1; }
}

# page_names_every_option PROGRAM PAGE: what --help lists stands in the manual page too.
page_names_every_option() {
  local option page missing=0
  page=$(MANWIDTH=80 man -l "$2" | col -b)
  for option in $("$1" --help | grep -oE '^ +-[^ =]+' | tr ',' ' ' | sed 's/{.*//'); do
    grep -qF -e "$option" <<<"$page" || { echo "$option is missing" && missing=1; }
  done
  return "$missing"
}

# With the package as the only entry of a repository.
apt_finds() { # NAME
  local apt=(apt-get -o Dir::Etc::SourceList=/tmp/repository/list -o Dir::Etc::SourceParts=-
    -o Dir::State::Lists=/tmp/repository/lists -o Dir::Cache=/tmp/repository)
  mkdir -p /tmp/repository/lists/partial
  cp "$PACKAGES"/*.deb /tmp/repository
  (cd /tmp/repository && dpkg-scanpackages . >Packages)
  echo 'deb [trusted=yes] file:/tmp/repository ./' >/tmp/repository/list
  "${apt[@]}" update && says 'Inst sunwscxvm' "${apt[@]}" --simulate install "$1"
}

step_installation() {
  local file page program version package=("$PACKAGES"/*.deb)
  same 'the name of the package' sunwscxvm "$(dpkg-deb -f "${package[0]}" Package)"
  check 'the name of its file is that of the design' \
    test "${package[0]##*/}" = \
    "SUNWscxvm_$(dpkg-deb -f "${package[0]}" Version)_$(dpkg --print-architecture).deb"
  version=$(dpkg-deb -f "${package[0]}" Version)
  check 'it is an upgrade' dpkg --compare-versions "$version" gt "$OLDER_VERSION"
  check 'apt finds it as ha-xvm' apt_finds ha-xvm
  check 'installed as the manual says' as_the_manual_says 'package.md#Installing'
  for file in "${INSTALLED[@]}"; do
    check "is there: $file" test -s "$TOP/$file"
    case $file in
      bin/functions | etc/* | man/* | LICENSE | util/xvm_config)
        same "mode of $file" '644 root:root' "$(mode_of "$TOP/$file")"
        ;;
      bin/drbd-hook | bin/nfs-locks)
        same "mode of $file" '755 root:root' "$(mode_of "$TOP/$file")"
        ;;
      *)
        same "mode of $file" '755 root:root' "$(mode_of "$TOP/$file")"
        check "has no symbols: $file" is_stripped "$TOP/$file"
        ;;
    esac
  done
  same 'nothing else is there' "${#INSTALLED[@]}" "$(find "$TOP" -type f | wc -l)"
  same 'folders are open to all' '755 root:root' \
    "$(find "$TOP" -type d -exec stat -c '%a %U:%G' {} + | sort -u)"
  for program in "${PROGRAMS[@]}"; do
    check "only libvirt and libc are wanted by ${program##*/}" \
      needs_only_libvirt_and_libc "$program"
    check "${program##*/} tells its version" says " $version" "$program" --version
  done
  check 'the dependencies are exact' dependencies_are_exact "${package[0]}"
  same 'what dpkg finds wrong' '' "$(dpkg -V sunwscxvm)"
  for program in xvm control_xvm ppkssh xvm_register; do
    check "found without a path: $program" says "$program" "$program" --help
  done
  check 'bash finds the completion of xvm' test -s /usr/share/bash-completion/completions/xvm
  check 'the copyright is where Debian looks' test -s /usr/share/doc/sunwscxvm/copyright
  check 'the changelog has this version' \
    grep -xF "## $version" /usr/share/doc/sunwscxvm/CHANGELOG.md
  check 'the manual is where messages say' test -s /usr/share/doc/sunwscxvm/manual/repairs.md
  same 'mode of the resource agent' '755 root:root' "$(mode_of "$RESOURCE_AGENT")"
  check 'the resource agent has no symbols' is_stripped "$RESOURCE_AGENT"
  check 'the resource agent tells its meta-data' says migrate_from "$RESOURCE_AGENT" meta-data
  for page in control_xvm.8 ppkssh.8 xvm.8 xvm_register.8 xvm_config.5 ocf_ha-xvm_guest.7; do
    check "man finds $page" page_is_found "${page##*.}" "${page%.*}"
    check "man has no complaint about $page" page_is_sound "$TOP/man/man${page##*.}/$page"
  done
  for program in "$TOP"/{bin/control_xvm,bin/ppkssh,bin/xvm,util/xvm_register}; do
    page=$TOP/man/man8/${program##*/}.8
    check "its page names every option of ${program##*/}" page_names_every_option "$program" "$page"
  done
}
