#!/bin/bash
# `xvm protect`, `xvm edit` and `xvm release` on three real nodes, also killed at each change that
# they make. No guest is restarted or migrated by them. Arguments: the steps to run, on the lab in
# $XVM_LAB; default: all, on a lab of its own. SYSTEM=debian13 selects Pacemaker 3. Exit codes: 0
# good, 1 a check failed, 3 not possible here (with the reason).
# shellcheck disable=SC2317,SC2016 # called by check; expanded on the nodes
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../../.."
# shellcheck source=ci/cluster/guests.sh
. ci/cluster/guests.sh
POLL_S=1
PEERS=(--peer-uri 'qemu+tcp://%n/system')
ODD='2nd <büro>'

if (($# == 0)); then
  XVM_LAB_TICK_MS=1000 cluster_up lifecycle --nodes 3 --guests '' --system "${SYSTEM:-here}"
else
  trap 'rm -rf "$BASE"' EXIT
fi
SHARED=$XVM_LAB/cluster/guests

# xvm NODE WORD...: what it prints is also in $BASE/said. Findings of its check are no failure.
xvm() {
  local code=0
  on "$1" xvm "${@:2}" >"$BASE/said" 2>&1 || code=$?
  cat "$BASE/said"
  [[ $code == 0 || ($code == 3 && $2 == protect) ]]
}
said() { grep -qF -- "$1" "$BASE/said" || { echo "did not say: $1" && return 1; }; }
refused() { ! xvm "${@:2}" && said "$1"; }
cib() { on n1 cibadmin --query --scope configuration; }
add() { on n1 cibadmin --create --scope "$1" --xml-text "$2" && settled; }
delete() { on n1 cibadmin --delete --xpath "/cib/configuration/*/*[@id='$1']" && settled; }
option() { on n1 crm_attribute --name "$1" --update "$2"; }
disable() { on n1 crm_resource -Q -r "$1" --meta -p target-role -v Stopped && settled; }
enable() { on n1 crm_resource -Q -r "$1" --meta -d target-role && settled; }
agent_of() { on n1 crm_mon -1 -r | sed -n "s/.*\* $1[[:space:]]*(ocf:\([^)]*\)).*/\1/p"; }
is_protected() { [[ $(agent_of "$1") == ha-xvm:guest ]]; }
is_plain() { ! cib | grep -F "\"$1\""; }
where() {
  local node
  for node in n1 n2 n3; do ! is "$1" "$node" running || echo "$node"; done
}
runs() { [[ -n $(where "$1") ]]; }
emulators() {
  local node
  for node in n1 n2 n3; do
    on "$node" sh -c 'grep -H . /run/libvirt/qemu/*.pid' | grep -v driver.pid || true
  done
}
actions() {
  local node
  for node in n1 n2 n3; do
    on "$node" sh -c 'cat /var/log/pacemaker/pacemaker.log' |
      grep -E 'Result of (start|stop|migrate_to) operation' || true
  done
}
# untouched CMD...: the same emulators run afterwards, and Pacemaker has not acted or failed.
untouched() {
  local before
  before=$(emulators && actions)
  [[ -n $before ]]
  "$@"
  settled
  diff <(echo "$before") <(emulators && actions)
  fails grep -A 9 Failed <(on n1 crm_mon -1)
}
# Ephemeral ones carry the services' messages to each other.
secrets() { on n1 virsh -q secret-list --no-ephemeral; }
unchanged() {
  local before
  before=$(cib && secrets)
  "$@"
  diff <(echo "$before") <(cib && secrets)
}
# traces GUEST NODE...: what is left of it there, and in the cluster.
traces() {
  local uuid node
  uuid=$(sed -n 's#.*<uuid>\(.*\)</uuid>.*#\1#p' "$SHARED/$1.in")
  for node in "${@:2}"; do
    on "$node" sh -c 'find /var/lib/ha-xvm; grep -h description /etc/libvirt/secrets/*.xml
      for name in "ha-xvm-claim.$0" "ha-xvm-guest.$1" "xvm-$0"; do
        attrd_updater -Q -A -n "$name" 2>/dev/null | grep "value=\"[^\"]"
      done; true' "$1" "$uuid" 2>/dev/null
  done | grep -E "\b$1\b|$uuid" || true
}
is_gone() {
  ! grep -m 3 . <(traces "$1" n1 n2 n3 && cib | grep -E 'ha-xvm-(cleanup|release|def)')
}
has_title() { on "$2" xvm definition "$1" | grep -F "<title>$3</title>"; }

create() { # GUEST NODE [OPTION...]
  ci/node domain "$1" --tick 1000 --uuid "$(cat /proc/sys/kernel/random/uuid)" "${@:3}" \
    >"$SHARED/$1.in"
  on "$2" virsh -q define "$SHARED/$1.in"
}

sets_up() {
  create web n2 --disk "$(ci/node disk web)"
  create db n3
  create spare n3
  on n2 virsh -q start web
  on n2 virsh -q autostart web
  on n1 virsh -q define "$SHARED/web.in"
  on n3 virsh -q start db
  on n3 virsh -q undefine db
  boot_of web n2
  boot_of db n3
}

refuses() {
  unchanged refused 'cannot reach libvirt on n2' n1 protect --all # the lab has no TLS
  unchanged refused 'no node has a guest' n1 protect wbe "${PEERS[@]}"
  unchanged refused "no resource or protected guest 'bd'" n1 protect web --after bd "${PEERS[@]}"
  option stonith-enabled false
  unchanged refused 'no fencing' n1 protect web "${PEERS[@]}"
  option stonith-enabled true
  unchanged xvm n1 protect --all --dry-run "${PEERS[@]}"
  said 'web: would be protected (running on n2)'
  on n2 virsh dominfo web | grep -E 'Autostart: +enable'
}

protects() {
  local guest
  add constraints '<rsc_location id="lure" rsc-pattern="^web$" node="n1" score="500"/>'
  untouched xvm n1 protect --all --priority 5 --after db "${PEERS[@]}"
  said 'autostart is turned off on n2'
  said 'resource-stickiness=1000 '
  for guest in web db spare; do is_protected "$guest"; done
  on n2 virsh dominfo web | grep -E 'Autostart: +disable'
  is spare n3 'shut off'
  delete lure
  unchanged xvm n3 protect --all --priority 5 --after db
  said 'web: already protected'
  unchanged refused 'no resource or guest' n1 release wbe
}

protects_odd_guests() {
  ci/node domain odd --tick 1000 | sed 's|<name>odd<|<name>2nd \&lt;büro\&gt;<|' >"$SHARED/odd.in"
  on n1 virsh -q define "$SHARED/odd.in"
  on n1 virsh -q start --paused "$ODD"
  option symmetric-cluster false
  add constraints '<rsc_location id="opt-in" rsc-pattern="^(web|db|spare|fencing)$">
    <rule id="opt-in-rule" score="0"><expression id="opt-in-all" attribute="#uname"
    operation="defined"/></rule></rsc_location>'
  untouched xvm n2 protect "$ODD"
  said 'as resource vm-2nd_b_ro_ (paused on n1)'
  untouched xvm n3 release "$ODD"
  is "$ODD" n1 paused
  option symmetric-cluster true
  delete opt-in
  on n1 virsh -q destroy "$ODD"
  on n1 virsh -q undefine "$ODD"
}

# editor SCRIPT: a program on the shared storage that gets the file as $1.
editor() { printf '#!/bin/sh\n%s\n' "$1" >"$SHARED/editor" && chmod +x "$SHARED/editor"; }
edit() {
  local code=0
  on "$1" env VISUAL= EDITOR="$SHARED/editor" xvm edit "${@:2}" >"$BASE/said" 2>&1 || code=$?
  cat "$BASE/said"
  return "$code"
}
kept_text() { on "$1" cat "$(sed -n 's/.*are saved in \([^;]*\);.*/\1/p' "$BASE/said")"; }
edits() {
  editor 'sed -i "s|</name>|&<title>one</title>|" "$1"'
  edit n1 web --dry-run
  fails has_title web n3 one
  untouched edit n1 web
  on n2 virsh dumpxml --inactive web | grep '<title>one'
  editor 'sed -i "s|>one<|>two<|; s|<vcpu[^/]*/|<vcpu>many</|" "$1"'
  fails edit n1 web
  said 'vcpu'
  kept_text n1 | grep '<title>two'
  editor 'sed -i "s|on_reboot|on_rebot|g" "$1"'
  fails edit n1 web
  said "libvirt's schema"
  editor 'sed -i "s|>one<|>three<|" "$1"
    virsh -q -c qemu+tcp://n2/system snapshot-create-as web during --disk-only'
  fails edit n3 web
  said 'changed while you were editing'
  kept_text n3 | grep '<title>three'
  has_title web n1 one
  on n2 sh -c 'xvm definition spare | sed "s|</name>|&<title>off</title>|" |
    xvm edit spare --file -'
  enable spare
  on "$(where spare)" virsh dumpxml spare | grep '<title>off'
  boot_of spare "$(where spare)"
}

order_costs_nothing() {
  local boot
  boot=$(boot_of web n2)
  disable db
  enable db
  [[ $(boot_of web n2) == "$boot" ]]
  boot_of db "$(where db)"
  is db n2 running || xvm n1 switch db --to n2
  on n1 crm_standby --node n2 --update on && settled
  [[ $(boot_of web "$(where web)") == "$boot" ]]
  on n1 crm_standby --node n2 --delete && settled
}

releases() {
  add resources '<primitive id="app" class="ocf" provider="pacemaker" type="Dummy"/>'
  add constraints '<constraints><rsc_order id="app-later" first="web" then="app"/>
    <rsc_colocation id="app-beside" rsc="app" with-rsc="web" score="INFINITY"/></constraints>'
  unchanged xvm n2 release web --dry-run
  said 'removes constraint app-beside'
  untouched xvm n2 release web
  is_plain web
  is_gone web
  on "$(where web)" virsh dominfo web | grep -E 'Persistent: +yes'
  on "$(where web)" virsh snapshot-info web during
  unchanged xvm n1 release web
  untouched xvm n2 protect web
}

releases_a_disabled_guest() {
  disable spare
  xvm n1 release spare --node n2
  is_plain spare
  is_gone spare
  on n2 virsh dumpxml spare | grep '<title>off'
}

uses_a_shared_directory() {
  local admin
  admin=$(ci/node admin path)
  on n2 virsh -q start spare
  untouched xvm n1 protect spare --admin "$admin"
  compgen -G "$admin/spare/claim.*"
  echo mine >"$admin/spare/notes"
  # Into a group, before a new member.
  on n1 cibadmin --query --scope resources | sed '/<primitive [^>]*id="spare"/,/<\/primitive>/ {
    s|<primitive |<group id="pair">&|
    s|</primitive>|&<primitive id="ip" class="ocf" provider="pacemaker" type="Dummy"/></group>|
  }' >"$SHARED/grouped.cib"
  on n1 cibadmin --replace --scope resources --xml-file "$SHARED/grouped.cib"
  settled
  untouched xvm n3 release spare
  said 'leaves group pair'
  is_gone spare
  [[ $(find "$admin" -type f) == "$admin/spare/notes" ]]
  on n2 virsh -q destroy spare
}

goes_to_virtual_domain_and_back() {
  local boot
  add constraints '<rsc_colocation id="app-beside" rsc="app" with-rsc="web" score="INFINITY"/>'
  boot=$(boot_of web "$(where web)")
  untouched xvm n2 release web --to VirtualDomain
  [[ $(agent_of web) == heartbeat:VirtualDomain ]]
  is_gone web
  cib | grep app-beside
  unchanged refused 'xvm take-over' n1 protect web
  xvm n1 take-over --from VirtualDomain web
  [[ $(boot_of web "$(where web)") == "$boot" ]]
  delete app-beside
}

# killed N NODE WORD...: as it begins the Nth call that can change something. False: it makes fewer.
killed() {
  local tools='execve.*"(/usr/sbin/crm_attribute|--(patch|replace|modify|delete|refresh|update))"'
  local libvirt='vir(Secret(SetValue|Undefine)|Domain(Define|Undefine|SetAutostart))\w*:'
  echo "xvm ${*:3} on $2 is killed at change $1"
  on "$2" bash -c 'calls=$(mktemp)
    LIBVIRT_LOG_FILTERS="1:libvirt.domain 1:libvirt.secret" LIBVIRT_LOG_OUTPUTS=1:file:$calls \
      strace -DfqqA -e trace=execve -e signal=none -o "$calls" xvm "${@:2}" &
    is_there() { (($(grep -cE "$0" "$calls") >= $1)); }
    until is_there "$1"; do kill -0 $! || is_there "$1" || exit; done
    kill -KILL $! || true' "$tools|$libvirt" "$1" "${@:3}"
}
is_not_releasing() { ! cib | grep -E 'ha-xvm-(release|cleanup)' >/dev/null; }
kill_release_and_protect() {
  local n node kills=2
  for ((n = 1; kills > 0; ++n)); do
    node=n$((n % 3 + 1)) kills=0
    ! killed "$n" "$node" release db || ((++kills))
    # Without anybody's help it is either still protected or fully released.
    within 150 is_not_releasing
    is_protected db || { is_plain db && is_gone db; }
    xvm "$node" release db
    is_gone db
    ! killed "$n" "$node" protect db "${PEERS[@]}" || ((++kills))
    settled
    xvm "$node" protect db "${PEERS[@]}"
    is_protected db
  done
  ((n > 4))
}
# If the guest's node saves the edit first, the command makes only one change. Then it tries again.
kill_edit() {
  local n=1 round was_killed
  for ((round = 1; round < 20; ++round)); do
    on n1 xvm definition db | sed "/<title>/d; s|</name>|&<title>$round</title>|" >"$SHARED/db.new"
    killed "$n" n1 edit db --file "$SHARED/db.new" && was_killed=true || was_killed=false
    xvm n1 edit db --file "$SHARED/db.new"
    has_title db n2 "$round"
    has_title db n3 "$round"
    if "$was_killed"; then ((++n)); elif ((n > 2)); then return; fi
  done
  false
}
survives_kills() {
  untouched kill_release_and_protect
  untouched kill_edit
}

kill_after_first_write() {
  on n2 sh -c 'xvm release db "$@" & until cibadmin --query | grep -q ha-xvm-release; do
    kill -0 $! || exit; done; kill -KILL $!' sh "$@"
  cib | grep -F ha-xvm-release.db
  within 150 is_not_releasing
  is_gone db
}
is_finished_by_the_services() {
  untouched kill_after_first_write
  is_plain db
  xvm n1 protect db
  untouched kill_after_first_write --to VirtualDomain --config-dir "$SHARED"
  [[ $(agent_of db) == heartbeat:VirtualDomain ]]
  disable db
  enable db
  boot_of db "$(where db)"
}

release_and_protect_without_waiting() {
  xvm n1 release spare --no-wait
  within 150 is_not_releasing
  is_gone spare
  xvm n1 protect spare --no-wait
  said 'Not checked yet'
  settled
  is_protected spare
  xvm n1 release spare
}
needs_no_waiting() {
  xvm n1 protect spare
  untouched release_and_protect_without_waiting
}

has_joined() { on n1 crm_mon -1 | grep -F 'Online: [ n1 n2 n3 ]'; }
is_forgotten_by_all() {
  xvm n1 protect spare
  delete spare
  xvm n3 forget spare
  within 90 is_gone spare
}

# The node dies as soon as the resource exists, before the guest is claimed.
survives_a_power_loss() {
  on n2 virsh -q start spare
  on n1 sh -c 'xvm protect spare >/dev/null 2>&1 &
    until cibadmin --query --xpath "//primitive[@id=\"spare\"]" >/dev/null 2>&1; do
      kill -0 $! || exit
    done'
  ci/lab kill n2
  within 200 runs spare
  settled
  on "$(where spare)" virsh dumpxml spare | grep '<title>off'
}

cleans_up_after_its_return() {
  xvm n1 release spare
  said 'n2 is offline'
  fails grep . <(traces spare n1 n3)
  ci/lab heal n2
  within 200 has_joined
  within 120 is_gone spare
  fails on n2 virsh dominfo spare
  runs spare
}

STEPS=(sets_up refuses protects protects_odd_guests edits order_costs_nothing releases
  releases_a_disabled_guest uses_a_shared_directory goes_to_virtual_domain_and_back survives_kills
  is_finished_by_the_services needs_no_waiting is_forgotten_by_all survives_a_power_loss
  cleans_up_after_its_return)
(($# == 0)) || STEPS=("$@")
for step in "${STEPS[@]}"; do
  check "${step//_/ }" "$step"
  ((FAILURES == 0)) || exit 1
done
