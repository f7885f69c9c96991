// The thread of the service that publishes its node's memory. On the first node that has a service,
// it also keeps Pacemaker's utilization current (model/jobs/upkeep.hpp).
#pragma once

#include "agent/service/host_programs.hpp"
#include "agent/store/private_attribute.hpp"

namespace xvm::agent {

// False: it is to be repeated.
bool update_utilization(const CrmClient& crm, const std::vector<NodeValue>& reports,
                        const Tell& tell);

[[noreturn]] void keep_capacity(const std::string& state_folder, const CrmClient& crm,
                                const Tell& tell);

}  // namespace xvm::agent
