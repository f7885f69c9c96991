// Pacemaker records a probe that finds a guest running twice: as its last action, and as its last
// failure. The second entry lacks the list of reloadable parameters, so the scheduler restarts the
// guest when any parameter changes. Without that entry it reloads the agent. The entry returns when
// another node becomes DC, and stops mattering at the guest's next start or migration.
//
//   if (cluster_is_idle) remove_duplicate_probes(Cibadmin{});
#pragma once

#include "agent/crm/cibadmin.hpp"

#include <pugixml.hpp>

#include <string>

namespace xvm::agent::pacemaker {

// `cib`: any node of a CIB with its status. Pure.
bool has_duplicate_probes(pugi::xml_node cib);

// For all guests of this agent. Removing one aborts Pacemaker's transition. False: they may be
// left.
bool remove_duplicate_probes(const Cibadmin& cibadmin);

// The same as a shell command, which first waits until the cluster is idle.
std::string command_against_duplicate_probes();

}  // namespace xvm::agent::pacemaker
