# shellcheck shell=bash
# ci/storage/gds.sh: the package's control_xvm on these hosts under the stand-in of Open HA Cluster
# (fakes/gds), with ADMIN on NFS. The lab itself tells the manager which hosts have power.
#
#   $LAB/cluster/rgm/     state and log of the Resource Group Manager

is_gds() { [[ -d $LAB/cluster/rgm ]]; }

rgm() {
  XVM_FAKE_CLUSTER=$LAB/cluster/rgm XVM_FAKE_NODE=n1 XVM_FAKE_WAIT_S=$FORMATION_S \
    PATH=$PROGRAMS/fake-cluster-commands:$PATH "$@"
}

gds_form() {
  local command lab="env XVM_LAB=$LAB $STORAGE_ROOM/lab"
  [[ -x $PROGRAMS/fake-rgm ]] || impossible "missing: $PROGRAMS/fake-rgm: build first"
  mkdir "$LAB/cluster/bin"
  strip -o "$LAB/cluster/bin/fake-cluster" "$PROGRAMS/fake-cluster"
  for command in "$PROGRAMS"/fake-cluster-commands/*; do
    ln -s fake-cluster "$LAB/cluster/bin/${command##*/}"
  done
  on_hosts 'does not take the cluster commands' "mkdir -p /usr/cluster /etc/ha-xvm-lab
    cp -a $LAB/cluster/bin /usr/cluster/"
  setsid -f "$CI/cluster/bound.py" "$LAB/cluster/bound.rgm" "$(recorded_pid "$LAB/init")" \
    "$PROGRAMS/fake-rgm" --state "$LAB/cluster/rgm" --node n1 --node n2 --interval-scale 0.25 \
    --exec "$lab shell {node} env XVM_FAKE_CLUSTER=$LAB/cluster/rgm XVM_FAKE_NODE={node}" \
    --reboot "$lab power-off {node}" </dev/null >"$LAB/cluster/rgm.log" 2>&1 9>&-
  within "$FORMATION_S" test -S "$LAB/cluster/rgm/rgm.sock" || fail 'fake-rgm did not start'
  rgm clresourcetype register ORCL.gds
}

# gds_manage GUEST: it starts on n1. A stop that fails has its host reset.
gds_manage() {
  local method properties=() config=/etc/ha-xvm-lab/$1
  printf '%s\n' "DOMAIN=$LAB/cluster/guests/$1.xml" 'FAILOVER="migrate -live"' ADMIN=/global/xvm \
    PEER_URI=qemu+tcp://%n/system NODELIST=n1,n2 \
    ON_IO_ERROR=move >"$LAB/cluster/guests/$1.config"
  on_hosts 'does not take the configuration' "cp $LAB/cluster/guests/$1.config $config
    (umask 077 && mkdir -p /global/xvm/$1)"
  for method in start stop probe boot; do
    properties+=(-p "${method^}_command=/opt/SUNWscxvm/bin/control_xvm -R $1 -G $1-rg \
--config $config $method")
  done
  rgm clrg create -n n1,n2 "$1-rg"
  rgm clrg manage "$1-rg"
  rgm clrs create -d -t ORCL.gds -g "$1-rg" -p Start_timeout=300 -p Stop_timeout=600 \
    -p Probe_timeout=90 -p Failover_mode=HARD -p PMF_managed=FALSE "${properties[@]}" "$1"
  rgm clrs enable "$1"
}

gds_lose() { ! is_gds || rgm fake-rgm-ctl node-died "$1"; }

gds_join() {
  is_gds && [[ $1 != nas ]] || return 0
  in_node "$1" systemctl is-system-running --wait </dev/null >/dev/null || true # or degraded
  rgm scha_cluster_get -O NODESTATE_NODE "$1" | grep -qx UP || rgm fake-rgm-ctl node-joined "$1"
}
