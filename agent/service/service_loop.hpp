// The loops of the service around the controller. They only choose when it looks.
#pragma once

#include "agent/cluster/controller/node_controller.hpp"

#include <cstdint>

namespace xvm::agent {

// Until a signal ends the process.
[[noreturn]] void run_service(ControllerSetup setup, FindStorageLosses find_losses);

// The same without jobs. A round ends when nothing more is due, and the next begins 10 s later.
void run_rounds(ControllerSetup setup, std::int64_t rounds);

}  // namespace xvm::agent
