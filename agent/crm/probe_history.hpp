// Pacemaker records a probe that finds a guest running twice: as its last action, and as its last
// failure. The second entry lacks the list of reloadable parameters, so the scheduler restarts the
// guest when any parameter changes, and the agent has to refuse that stop. Without that entry it
// reloads the agent. The entry returns with every election, and stops mattering at the guest's next
// start or migration. From 2.1.7 on, removing it begins an election, so there it stays.
//
//   if (cluster_is_idle) remove_duplicate_probes(Cibadmin{});
#pragma once

#include "agent/crm/cibadmin.hpp"

#include <optional>

namespace xvm::agent::pacemaker {

// For all guests of this agent. Removing one aborts Pacemaker's transition. False: the CIB did not
// answer.
bool remove_duplicate_probes(const Cibadmin& cibadmin);

// Whether a change of it would still restart the guest after that. Nothing: no answer.
std::optional<bool> restarts_for_parameter(const Cibadmin& cibadmin, const std::string& resource,
                                           const std::string& parameter);

}  // namespace xvm::agent::pacemaker
