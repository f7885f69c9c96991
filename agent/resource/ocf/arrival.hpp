// Keeps Pacemaker from rebooting a guest between migrate_to and migrate_from, after the cluster has
// changed during the migration (judge_arrival in model/node/hold.hpp). Each call is bounded.
//
//   const std::string before = crm.circumstances();
//   ...  // migrate_to
//   if (may_plan_anew(before, crm.circumstances()))
//     log(secure_arrival(crm, "web", "n1", "n2", true));
#pragma once

#include "agent/pacemaker/client.hpp"

#include <string>

namespace xvm::agent::pacemaker {

// By CrmClient::circumstances().
bool may_plan_anew(const std::string& before, const std::string& after);

// `stays`: see node::stays_on_failure(). Returns a line for the log, or nothing.
std::string secure_arrival(const CrmClient& crm, const std::string& resource,
                           const std::string& source, const std::string& target, bool stays);

}  // namespace xvm::agent::pacemaker
