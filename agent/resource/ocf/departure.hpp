// The beginning of a migrate_to, as model/placement/overfill.hpp judges it.
#pragma once

#include "agent/pacemaker/client.hpp"

namespace xvm::agent::pacemaker {

// False: the guest would overfill the target. Without an answer, Pacemaker's choice stands.
bool await_room(const CrmClient& crm, const std::string& resource, const std::string& target,
                std::int64_t timeout_ms);

}  // namespace xvm::agent::pacemaker
