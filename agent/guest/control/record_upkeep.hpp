// Bookkeeping must not keep a guest down: what renews records that were lost or damaged.
#pragma once

#include "agent/guest/control/method_budget.hpp"
#include "agent/guest/control/options.hpp"

#include <string>

namespace xvm::agent {

// After Pacemaker's probe of a node that has joined, whose copies of the claim and of the guest's
// owner went when it left (agent/guest/store/node_record.hpp). A failure is left to the next start.
void keep_records(const std::string& admin, const std::string& resource, bool has_the_guest,
                  const CallTime& time);

// Moves the claims of ADMIN to former.damaged if the newest is damaged. The resource goes on as one
// that never had a claim: every member must answer its start (R3). Returns a line for the log.
std::string set_damaged_claim_aside(const Options& o, const Resource& r, const CallTime& time);

}  // namespace xvm::agent
