# shellcheck shell=bash
# ci/tests/manual.sh: for tests that type what the manual tells administrators to type.

MANUAL=$(dirname "${BASH_SOURCE[0]}")/../../docs/manual

# manual PAGE#HEADING [N]: the commands below that heading; only the Nth block of them. A block
# that is marked as text is output.
manual() {
  awk -v heading="${1#*#}" -v wanted="${2:-0}" '
    /^#/ && !inside { sub(/^#+ /, ""); below = $0 == heading }
    /^```/ { inside = !inside; typed = below && inside && $0 != "```text"; count += typed; next }
    typed && (wanted == 0 || count == wanted)' "$MANUAL/${1%%#*}"
}

# told_by PAGE: each line of its blocks of commands, and each `command` in its sentences: what
# begins with the name of a program, here or on a host with the package.
told_by() {
  local place line
  awk '
    /^```/ { block = !block; next }
    block { print "block " $0; next }
    { text = text " " $0 }
    END {
      count = split(text, pieces, "`")
      for (i = 2; i <= count; i += 2) print "word " pieces[i]
    }' "$MANUAL/$1" | sort -u | while read -r place line; do
    [[ $place == block || ${line%% *} =~ ^(xvm|control_xvm|xvm_register|ppkssh)$ ]] ||
      command -v -- "${line%% *}" >/dev/null || continue
    printf '%s\n' "$line"
  done
}
