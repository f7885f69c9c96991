// The loop of `xvm leave --holds` around the controller.
#pragma once

#include "agent/cluster/controller/node_controller.hpp"

#include <cstdint>

namespace xvm::agent {

// Before Pacemaker is told to stop: it would leave the guests behind that the agent holds on this
// node, and the resources that it holds here for any guest. It also waits for incoming migrations.
void release_holds(const ControllerSetup& setup, std::int64_t timeout_s);

}  // namespace xvm::agent
