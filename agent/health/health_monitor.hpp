// The thread of the service that publishes its node's health, and notes in the history when a guest
// serves nobody although it counts as running. It acts on no guest.
#pragma once

#include "agent/service/host_programs.hpp"

#include <string>

namespace xvm::agent {

[[noreturn]] void monitor_health(const std::string& state_folder, const Tell& tell);

}  // namespace xvm::agent
