// The stop of the guard, and of a reservation that has expired (model/jobs/storage_guard.hpp).
// Threads may be left behind: end the process by _exit.
#pragma once

#include "agent/cluster/node/host_programs.hpp"
#include "agent/system/process/deadline.hpp"

namespace xvm::agent {

// Returns when Pacemaker knows of every protected guest on this node. False: at the deadline.
bool stop_guard(const CrmClient& crm, Deadline deadline, const Tell& tell);

}  // namespace xvm::agent
