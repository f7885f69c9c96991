// Who writes to which disk: two guests on one disk destroy its data.
#pragma once

#include "agent/hypervisor/node_probe.hpp"

#include <string>
#include <vector>

namespace xvm::agent {

// The disks that it writes to and that are not marked <shareable/>, by path, volume or URL. Pure.
std::vector<std::string> exclusive_disks(const std::string& definition);

// All of that libvirt's, whoever manages them. None: it does not answer, or is Xen's toolstack.
// Blocks as long as the daemon does.
std::vector<RunningGuest> running_guests(const std::string& uri);

}  // namespace xvm::agent
