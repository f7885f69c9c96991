// Publishes this node's memory and its domains, by which a controller keeps the capacity (R28).
#pragma once

#include "agent/system/process/duty.hpp"

#include <string>

namespace xvm::agent {

Duty report_memory(const std::string& state_folder);

}  // namespace xvm::agent
