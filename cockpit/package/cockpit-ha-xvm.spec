# pack.sh defines xvm_version and xvm_root.
Name: cockpit-ha-xvm
Version: %{xvm_version}
Release: 1
Summary: Cockpit page for the highly available virtual machines of ha-xvm
License: Apache-2.0
Group: System/Management
Vendor: The authors of ha-xvm
BuildArch: noarch
Requires: cockpit-bridge >= 287
Requires: cockpit-system >= 287
Requires: sunwscxvm >= %{version}
Recommends: cockpit-ws
Suggests: cockpit-machines

%description
Shows nodes, guests, the failover check and the history. Protects, migrates,
starts and stops guests, changes their rules and settings, and drains nodes.
It does all of this by running xvm(8).

%install
cp -r "%{xvm_root}/." "%{buildroot}"

%files
/usr/share/cockpit/ha-xvm
%license /usr/share/licenses/cockpit-ha-xvm
