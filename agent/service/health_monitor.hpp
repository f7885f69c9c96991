// The duty of the service that publishes its node's health, and notes in the history when a guest
// serves nobody although it counts as running. It acts on no guest.
#pragma once

#include "agent/cluster/node/host_programs.hpp"
#include "agent/system/process/duty.hpp"

#include <string>

namespace xvm::agent {

Duty monitor_health(const std::string& state_folder, const Tell& tell);

}  // namespace xvm::agent
