# shellcheck shell=bash
# cockpit/tests/cockpit_lab.sh: a cluster of two nodes, with Debian's Cockpit and our page on n1.

# shellcheck source=ci/cluster/guests.sh
. ci/cluster/guests.sh

# cockpit_up LAB GUESTS [OPTION...]: sets VERSION, COCKPIT_PACKAGE, and what cockpit_browser.py
# needs to log in.
cockpit_up() {
  cluster_up "$1" --guests "${@:2}"
  VERSION=$(on n1 dpkg-query --show --showformat "\${Version}" sunwscxvm)
  COCKPIT_PACKAGE=$(cockpit/package/pack.sh deb "$VERSION" "$XVM_LAB/cockpit")
  # On the node only: here they would open a port.
  ci/node fetch n1 cockpit-bridge cockpit-machines cockpit-system cockpit-ws sudo
  on n1 env DEBIAN_FRONTEND=noninteractive apt-get -qq -y --no-install-recommends install \
    cockpit-machines cockpit-ws sudo "$COCKPIT_PACKAGE" >"$BASE/apt" 2>&1 ||
    { cat "$BASE/apt" && exit 1; }
  COCKPIT_URL=https://$(ci/node addr n1):9090
  COCKPIT_PASSWORD=$(openssl rand -hex 12)
  export COCKPIT_URL COCKPIT_PASSWORD
  on n1 sh -ec "useradd --create-home --no-user-group --groups sudo alice
    echo alice:$COCKPIT_PASSWORD | chpasswd
    systemctl start cockpit.socket"
}

# browse SCRIPT ARGUMENT...: with Debian's own python3, which has python3-selenium.
browse() { /usr/bin/python3 -B "cockpit/tests/$1" "${@:2}"; }
