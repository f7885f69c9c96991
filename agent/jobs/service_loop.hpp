// The loops of the service ha-xvm (`xvm attend`) and of `xvm leave --holds` around the controller.
// They only choose when it looks.
#pragma once

#include "agent/jobs/node_controller.hpp"

#include <cstdint>

namespace xvm::agent {

// Until a signal ends the process.
[[noreturn]] void run_service(ControllerSetup setup, FindStorageLosses find_losses);

// The same without jobs. A round ends when nothing more is due, and the next begins 10 s later.
void run_rounds(ControllerSetup setup, std::int64_t rounds);

// Before Pacemaker is told to stop: it would leave the guests behind that the agent holds on this
// node, and the resources that it holds here for any guest.
void release_holds(ControllerSetup setup, std::int64_t timeout_s);

}  // namespace xvm::agent
