// What a host starts by itself at boot: libvirt's autostart, the list of libvirt-guests, and the
// directories of xendomains. Reads files only: it runs before libvirt and Pacemaker do.
//
//   if (!disable_autostarts("", "/var/lib/ha-xvm", tell)) ...
#pragma once

#include "agent/cluster/node/host_programs.hpp"

#include <string>

namespace xvm::agent {

// Of protected guests: those of the CIB that Pacemaker saved last, and those that this node knows
// as claimed. `root` stands before the host's paths. False: one is left.
bool disable_autostarts(const std::string& root, const std::string& state_folder, const Tell& tell);

}  // namespace xvm::agent
