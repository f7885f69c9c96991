// Who writes to which disk: two guests on one disk destroy its data.
#pragma once

#include "agent/hypervisor/node_probe.hpp"

#include <string>
#include <vector>

namespace xvm::agent {

// The disks that it writes to and that are not marked <shareable/>, by path, volume or URL. Pure.
std::vector<std::string> exclusive_disks(const std::string& definition);

struct GuestListing {
  std::vector<RunningGuest> guests{};
  bool is_complete = false;
};

// All of that libvirt's, whoever manages them. Xen's toolstack has none. Blocks as long as the
// daemon does.
GuestListing running_guests(const std::string& uri);

}  // namespace xvm::agent
