// Answers the requests of other nodes (agent/hypervisor/service_call.hpp).
#pragma once

#include "agent/system/process/duty.hpp"

#include <string>

namespace xvm::agent {

Duty answer_other_nodes(const std::string& state_folder);

}  // namespace xvm::agent
