// Whether Pacemaker knows which of its storage resources each guest needs.
#pragma once

#include "agent/command/check/guest_inquiry.hpp"

#include <string>
#include <vector>

namespace xvm::agent {

// A warning for each UntiedStorage. An error if its order is the wrong way round.
std::vector<CheckFinding> find_missing_storage_rules(const std::string& cib,
                                                     const std::vector<InquiredGuest>& guests);

}  // namespace xvm::agent
