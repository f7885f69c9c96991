#!/bin/bash
# ci/cluster/join.sh LAB: on a host: makes it a member of the cluster, as an administrator does.
# From then on systemd starts Corosync and Pacemaker at each boot.
set -euo pipefail
cluster=$1/cluster

install -m 0644 "$cluster/corosync.conf" /etc/corosync/corosync.conf
install -m 0755 "$cluster/fence_xvm_lab" /usr/sbin/fence_xvm_lab
# Its settings hold before the first election.
install -D -m 0600 -o hacluster -g haclient "$cluster/cib.xml" /var/lib/pacemaker/cib/cib.xml
chown hacluster:haclient /var/lib/pacemaker/cib
echo 'PCMK_logpriority=notice' >>/etc/default/pacemaker
ln -sf /lib/systemd/system/{corosync,pacemaker}.service /etc/systemd/system/multi-user.target.wants/
systemctl daemon-reload
systemctl start corosync
# A link takes up to two tokens to come up. Two quorate nodes would fence a third as unseen, and it
# would stay off.
wanted=$(grep -c ring0_addr "$cluster/corosync.conf")
while ((SECONDS < 300 && $(corosync-cmapctl runtime.members | grep -c '= joined$') < wanted)); do
  sleep 0.2
done
systemctl start pacemaker
