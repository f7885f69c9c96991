// Whether migrations use Corosync's only link. Blocks as long as the resolver does.
#pragma once

#include "agent/command/check/guest_inquiry.hpp"

namespace xvm::agent {

// `link`: the nodes' names or addresses on it.
std::vector<CheckFinding> review_shared_link(const std::vector<std::string>& link,
                                             const std::vector<InquiredGuest>& guests);

}  // namespace xvm::agent
