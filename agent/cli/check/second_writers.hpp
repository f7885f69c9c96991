// Disks that the definitions of two guests write to. Pure.
#pragma once

#include "agent/cli/check/guest_inquiry.hpp"

#include <vector>

namespace xvm::agent {

// Not those that are marked <shareable/>, and not those of disabled guests.
std::vector<CheckFinding> find_second_writers(const std::vector<InquiredGuest>& guests);

}  // namespace xvm::agent
