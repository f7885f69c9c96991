// While the release of locks is on, publishes this node's sessions, and whether it could release
// those of the others (agent/cluster/locks/lock_report.hpp).
#pragma once

#include "agent/pacemaker/client.hpp"
#include "agent/system/process/duty.hpp"

namespace xvm::agent {

Duty report_sessions(const std::string& state_folder, const CrmClient& crm);

}  // namespace xvm::agent
