// Which resource each guest that runs on a node belongs to, with our agent or another one.
#pragma once

#include "agent/crm/schedule.hpp"
#include "agent/hypervisor/node_probe.hpp"

#include <string>
#include <vector>

namespace xvm::agent {

struct GuestOnNode {
  RunningGuest guest{};
  std::string resource{};  // empty: it has none, or an unmanaged one that `cluster` leaves there
};

// A guest without a resource is left out if one on `node` has a guest that cannot be identified,
// since it may be that one. Blocks like identified_guests(), unless the CIB names all guests.
std::vector<GuestOnNode> with_resources(std::vector<RunningGuest> running, const std::string& node,
                                        const Schedule& cluster);

}  // namespace xvm::agent
