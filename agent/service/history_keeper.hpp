// The service's share of the history. It notes what no action of a guest sees (fencing, quorum,
// standby, a boot), copies this node's records to the others, and runs the event hooks. It asks
// Pacemaker only when something has happened, and decides nothing about guests.
#pragma once

#include "agent/cluster/node/host_programs.hpp"
#include "agent/system/process/duty.hpp"

#include <string>

namespace xvm::agent {

Duty keep_history(const std::string& state_folder, const CrmClient& crm, const Tell& tell);

}  // namespace xvm::agent
