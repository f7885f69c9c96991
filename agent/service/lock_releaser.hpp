// Releases the locks of a fenced host, as model/storage/lock_release.hpp decides. No start waits
// for it: a guest boots once its lock is gone, by this or by the end of the lease.
#pragma once

#include "agent/cluster/node/host_programs.hpp"
#include "agent/system/process/duty.hpp"

namespace xvm::agent {

// `crm` must have a live CIB.
Duty release_locks(const std::string& state_folder, const CrmClient& crm, const Tell& tell);

}  // namespace xvm::agent
