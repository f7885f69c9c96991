// Tells the service that an `xvm take-over` was killed on this node, and may have left the cluster
// in maintenance mode. The lock's signature stays only if its holder does not end in order.
//
//   const NodeLock running = lock_take_over("/var/lib/ha-xvm");
#pragma once

#include "agent/guest/store/local_folder.hpp"

#include <string>

namespace xvm::agent {

NodeLock lock_take_over(const std::string& state_folder);

bool was_take_over_killed(const std::string& state_folder);

}  // namespace xvm::agent
