# shellcheck shell=bash
# ci/tests/life/preparation.sh: what an administrator does by hand before the first start.

# prepare_admin RESOURCE: the agent makes no folder in ADMIN by itself. A mount that is missing
# would otherwise look like a resource without history.
prepare_admin() {
  show_command '#' mkdir -m 700 "$ADMIN/$1"
  mkdir -m 700 "$ADMIN/$1"
}

# prepare_definition NAME [OPTION...]
prepare_definition() {
  definition_of "$@" >"$WORK/$1.xml"
}

# prepare_configuration FILE DOMAIN
prepare_configuration() {
  printf '%s\n' "DOMAIN=$2" FAILOVER=normal "ADMIN=$ADMIN" "URI=$URI" >"$1"
}

show_configuration() {
  local line
  show_command '#' cat "$1"
  while IFS= read -r line; do show_command '  ' "$line"; done <"$1"
}

preparation() {
  heading "Manual setup"
  tell "The guest 'web' will run on $PLACE."
  # shellcheck disable=SC2016 # names for the reader
  tell '$DEMO is' "$WORK, removed at the end;" '$ADMIN is' "$ADMIN, the directory that" \
    "all nodes of a cluster would share. The agent under test is $PROGRAM." \
    "Its log is shown with the seconds since each call."
  has_console && tell "Lines that start with 'A#' are commands run on node A."
  tell "An administrator creates the resource's directory in ADMIN manually. The agent never" \
    "does, so that a missing mount is not mistaken for a new resource."
  prepare_admin web
  prepare_definition web
  prepare_configuration "$WORK/web.conf" "$WORK/web.xml"
  tell "DOMAIN points to the guest's domain XML file:"
  show_configuration "$WORK/web.conf"
}
