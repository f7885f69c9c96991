# shellcheck shell=bash
# ci/tests/life/last_steps.sh: stop, and a start from the export alone. Sections 4 and 5 of the 2008
# design.

step_stop() {
  local definition
  step 'Stop: shut the guest down and undefine it'
  definition=$(definition_on_place web)
  tell "The guest shuts down gracefully. It is then undefined on this node, so that after a" \
    "switchover nobody can start a second instance here by mistake. ADMIN keeps the definition."
  call_agent web "$WORK/web.conf" --stop-timeout 60 stop
  check 'exit code of stop' 0 "$CODE"
  ! has_console || check_least 'shutdown requests received' 1 "$(buttons_heard web)"
  check "$COUNTED of web" 0 "$(guests_running web)"
  check 'definitions of web' 0 "$(definitions web)"
  check 'definition stored in ADMIN' identical "$(export_is_like web "$definition")"
  check 'latest claim in ADMIN' released "$(newest_claim web)"
  call_agent web "$WORK/web.conf" probe
  check 'exit code of probe (100: not running)' 100 "$CODE"
}

step_start_from_export() {
  local exported
  step 'Start again from the stored definition'
  tell "The domain XML file and all node-local state are removed, as on a node that" \
    "never saw this guest. DOMAIN is now just its name; only ADMIN still has the definition."
  show_command '#' rm -r "$WORK/web.xml" "$STATE"
  rm -rf "$WORK/web.xml" "$STATE"
  prepare_configuration "$WORK/web.conf" web
  show_configuration "$WORK/web.conf"
  exported=$(cat "$ADMIN/web/definition.xml" 2>/dev/null || true)
  call_agent web "$WORK/web.conf" start
  check 'exit code of start' 0 "$CODE"
  await_ready web "$(boot_of web)"
  check 'state of web (virsh)' running "$(state_of web)"
  check "$COUNTED of web" 1 "$(guests_running web)"
  check 'definition compared to the stored one' identical \
    "$([[ -n $exported && $(definition_on_place web) == "$exported" ]] && echo identical ||
      echo different)"
}

step_last_stop() {
  step 'Final stop: nothing is left behind'
  call_agent web "$WORK/web.conf" --stop-timeout 60 stop
  check 'exit code of stop' 0 "$CODE"
  check "$COUNTED of any guest" 0 "$(guests_running '')"
  check 'domains that virsh lists' 0 "$(ask_virsh list --all --name | grep -c . || true)"
}
