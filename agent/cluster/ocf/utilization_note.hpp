// The utilization that a start found, kept in the state directory until `xvm attend` writes it to
// the idle cluster: a write during the start would abort Pacemaker's transition.
//
//   note_utilization(folder, {.cpus = 2, .memory_mib = 512});
#pragma once

#include "agent/cluster/ocf/guest_attribute.hpp"
#include "agent/guest/store/local_folder.hpp"

#include <optional>
#include <string>

namespace xvm::agent::pacemaker {

// Returns a line for the log if it failed.
std::string note_utilization(const LocalFolder& folder, const Utilization& utilization);

std::optional<Utilization> noted_utilization(const LocalFolder& folder);
void forget_utilization(const LocalFolder& folder);

}  // namespace xvm::agent::pacemaker
