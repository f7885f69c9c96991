# shellcheck shell=bash
# ci/tests/life/happenings.sh: what was done to the cluster from outside, as facts of a trace
# (docs/developers/views.md), so that the timeline shows it beside what the agent did.

HAPPENINGS=''
HAPPENED=0

# happened_at_start NODE...: these nodes boot.
happened_at_start() {
  local node
  HAPPENINGS=$WORK/happenings.ndjson
  HAPPENINGS_BEGAN_MS=$(($(now_ms) / 1000 * 1000)) # headers are exact to the second
  printf '{"at_us":0,"seq":0,"kind":"header","format":1,"program":"ci/demo","version":"",%s%s"}\n' \
    '"engine":"pacemaker","started":"' "$(date -u +%Y-%m-%dT%H:%M:%SZ)" >"$HAPPENINGS"
  for node in "$@"; do happened "$node" host state=up; done
}

# happened NODE NAME KEY=VALUE...
happened() {
  local node=$1 name=$2 fields='' word
  shift 2
  for word in "$@"; do fields+=",\"${word%%=*}\":\"${word#*=}\""; done
  HAPPENED=$((HAPPENED + 1))
  printf '{"at_us":%d,"seq":%d,"node":"%s","kind":"fact","name":"%s","fields":{%s}}\n' \
    $((($(now_ms) - HAPPENINGS_BEGAN_MS) * 1000)) "$HAPPENED" "$node" "$name" "${fields#,}" \
    >>"$HAPPENINGS"
}
