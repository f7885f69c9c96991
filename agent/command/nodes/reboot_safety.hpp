// What a reboot of a host would harm, apart from the resources that Pacemaker has there. Pure.
#pragma once

#include "agent/cluster/storage/guests_on_storage.hpp"
#include "agent/command/operations/outcome.hpp"
#include "agent/pacemaker/schedule.hpp"

#include <string>
#include <vector>

namespace xvm::agent {

// `there`: what its hypervisor runs. `votes`: see ask_quorum().
std::vector<RebootObstacle> reboot_obstacles(const NodeGuests& there, const Schedule& cluster,
                                             const std::string& votes);

}  // namespace xvm::agent
