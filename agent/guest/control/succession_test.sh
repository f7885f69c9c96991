#!/bin/bash
# succession_test.sh CONTROL_XVM: resources, guests and nodes come, go and change their names. Two
# nodes with libvirt's test driver share ADMIN. Exit code 3: there is no test driver here.
# shellcheck disable=SC2317 # called by check
set -euo pipefail
CI=$(dirname "$0")/../../../ci CONTROL=$1 BASE=${2:-}
if [[ -z $BASE ]]; then
  BASE=$(mktemp -d)
  trap 'rm -rf "$BASE"' EXIT
  chmod 711 "$BASE" && mkdir "$BASE"/n{1,2} && ln -s n1 "$BASE/renamed"
  "$CI/tests/life/with_test_driver.sh" "$BASE/n1" "$CI/tests/life/with_test_driver.sh" "$BASE/n2" \
    "$0" "$CONTROL" "$BASE"
  exit
fi
# shellcheck source=ci/nodes/checks.sh
. "$CI/nodes/checks.sh"

ADMIN=$BASE/admin
OLD=11111111-1111-4111-8111-111111111111 NEW=22222222-2222-4222-8222-222222222222

uri() { echo "test+unix:///default?socket=$BASE/$1/run/libvirt-sock"; }
v() { virsh -q -c "$(uri "$1")" "${@:2}"; }
xml() { # NAME [UUID]
  echo "<domain type='test'><name>$1</name>${2:+<uuid>$2</uuid>}<memory>${KIB:-8192}</memory>
    <os><type>hvm</type></os></domain>"
}
define() { v "$1" define <(xml "$2" "$3"); }
resource() { # NAME DOMAIN [NODES]
  local node
  [[ -d $ADMIN/$1 ]] || mkdir -m 700 "$ADMIN/$1"
  for node in n1 n2; do
    printf '%s\n' "DOMAIN=$2" FAILOVER=normal "ADMIN=$ADMIN" "URI='$(uri $node)'" \
      "PEER_URI='$(uri %n)'" "NODELIST=${3:-n1,n2}" >"$BASE/$node/xvm_config.$1"
  done
}
call() { # NODE METHOD [RESOURCE]
  "$CONTROL" -R "${3:-r}" -G g --node "$1" --config "$BASE/$1/xvm_config.${3:-r}" \
    --etc "$BASE/none" --state-folder "$BASE/$1/state" --cluster-commands "$BASE/none" "$2"
}
refuses() { fails call "${@:2}" 2>"$BASE/said" && grep "$1" "$BASE/said"; }
runs() { [[ $(v "$1" list --uuid | xargs) == "$2" ]]; }
serves() { # NODE UUID [RESOURCE]
  call "$1" start "${3:-r}"
  runs "$1" "$2"
  call "$1" probe "${3:-r}"
  call "$1" stop "${3:-r}"
  runs "$1" ''
}
create_again() { rm -r "$ADMIN/r" && resource r "${1:-web}"; }
# The resource r has run the guest web on both nodes, and is stopped.
mkdir "$ADMIN"
resource r web
define n1 web $OLD
serves n1 $OLD
serves n2 $OLD
[[ -z $(v n1 list --all --uuid)$(v n2 list --all --uuid) ]] # so the files are all there is
tar -C "$BASE" -cf "$BASE/beginning.tar" admin n{1,2}/{state,xvm_config.r}

afresh() {
  local node uuid
  for node in n1 n2; do
    for uuid in $(v $node list --uuid); do v $node destroy "$uuid"; done
    for uuid in $(v $node list --all --uuid); do v $node undefine "$uuid"; done
  done
  rm -rf "$ADMIN" "$BASE"/n?/{state,xvm_config.*}
  tar -C "$BASE" -xf "$BASE/beginning.tar"
  "$@"
}

new_guest() { # WHERE IT IS DEFINED
  create_again
  define "$1" web $NEW
  call n1 validate
  serves n1 $NEW
  serves n2 $NEW
  grep $OLD "$BASE/n2/state/r/former.$OLD/definition.xml"
}
new_file() { # [UUID]
  xml web $OLD >"$BASE/web.xml"
  resource r "$BASE/web.xml"
  serves n1 $OLD
  sleep 1
  KIB=4096 xml web "$@" >"$BASE/web.xml"
  create_again "$BASE/web.xml"
  call n1 start
  [[ $(v n1 dumpxml web) == *'>4096<'* ]]
}
new_guest_runs_already() {
  create_again
  define n1 web $NEW && v n1 start web
  call n1 probe
  call n1 stop
  runs n1 ''
}
node_was_down() { # ITS FIRST METHOD
  call n2 start
  v n2 destroy web
  create_again
  resource r web n1
  define n1 web $NEW
  serves n1 $NEW
  resource r web
  call n2 "$1"
  fails v n2 dominfo $OLD
  serves n2 $NEW
}
stranger() {
  define n1 web $NEW && v n1 start web
  refuses 'matches two guests' n1 start
  refuses "empty the directory $ADMIN/r" n2 validate
  rm -r "$BASE/n1/state"
  fails call n1 probe
  call n1 stop
  runs n1 $NEW
  serves n2 $OLD
}
domain_changes() { # TO
  call n1 start
  define n2 mail $NEW
  resource r "$1"
  call n1 probe
  refuses 'may still be running on n1' n2 start
  refuses 'may still be running on n1' n1 start
  call n1 stop
  serves n2 $NEW
  serves n1 $NEW
  resource r web
  serves n2 $OLD
}
stop_with_outdated_domain() {
  call n2 start
  define n1 mail $NEW && v n1 start mail
  resource r mail
  call n1 stop
  runs n1 $NEW
}
file_changes_under_a_guest() {
  xml web $OLD >"$BASE/web.xml"
  resource r "$BASE/web.xml"
  call n1 start
  xml web $NEW >"$BASE/web.xml"
  call n1 probe
  call n1 stop
  runs n1 ''
}
swap() {
  resource s mail
  define n1 mail $NEW
  serves n1 $NEW s
  resource r mail
  refuses 'is the guest of resource s' n1 start
  resource s web
  serves n1 $NEW
  serves n1 $OLD s
  serves n2 $OLD s
  serves n2 $NEW
}
resource_renamed() {
  rm -r "$ADMIN/r"
  resource s web
  serves n1 $OLD s
}
resource_renamed_under_a_guest() {
  call n1 start
  rm -r "$ADMIN/r"
  resource s web
  serves n1 $OLD s
  serves n2 $OLD s
  call n1 boot s
}
guest_renamed() {
  call n1 start
  v n1 destroy web && v n1 domrename web www
  call n1 stop
  serves n2 $OLD
  resource r www
  serves n1 $OLD
}
node_renamed_and_reinstalled() {
  call n1 start
  resource r web renamed,n2
  call renamed probe
  rm -r "$BASE/n1/state"
  call renamed probe
  call renamed stop
  runs n1 ''
}
claims_deleted() {
  rm "$ADMIN"/r/claim.*
  serves n1 $OLD
  create_again
  serves n2 $OLD
}
rolled_back() {
  mv "$ADMIN/r" "$ADMIN/.backup"
  sleep 1
  resource r web
  define n1 web $NEW
  serves n1 $NEW
  rm -r "$ADMIN/r" && mv "$ADMIN/.backup" "$ADMIN/r"
  serves n1 $NEW
  serves n2 $NEW
}

check 'a new guest has the name of a deleted one' afresh new_guest n1
check '... and is defined on another node' afresh new_guest n2
check '... or by a file' afresh new_file $NEW
check '... or by a file without a UUID' afresh new_file
check '... or runs already' afresh new_guest_runs_already
check 'a node that was down starts the new guest' afresh node_was_down start
check 'a node that was down sweeps up the old guest' afresh node_was_down boot
check 'a stranger is neither started nor stopped' afresh stranger
check 'DOMAIN changes to another name and back' afresh domain_changes mail
check 'DOMAIN changes to another UUID and back' afresh domain_changes $NEW
check 'a stop with an outdated DOMAIN leaves that guest alone' afresh stop_with_outdated_domain
check 'a new file does not hide the running guest' afresh file_changes_under_a_guest
check 'two resources swap their guests' afresh swap
check 'a disabled resource is renamed' afresh resource_renamed
check 'a running resource is renamed' afresh resource_renamed_under_a_guest
check 'the guest is renamed' afresh guest_renamed
check 'its node is renamed and loses its notes' afresh node_renamed_and_reinstalled
check 'the claims are deleted' afresh claims_deleted
check 'the claims are rolled back to the deleted guest' afresh rolled_back
((FAILURES == 0))
