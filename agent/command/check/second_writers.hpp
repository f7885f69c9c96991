// Disks that two guests write to, now or from their next start on. Pure.
#pragma once

#include "agent/command/check/guest_inquiry.hpp"
#include "agent/guest/storage/disk_writers.hpp"

#include <vector>

namespace xvm::agent {

// A finding for each of `guests` that is concerned. `running` may have guests of other agents.
std::vector<CheckFinding> find_second_writers(const std::vector<InquiredGuest>& guests,
                                              const std::vector<RunningGuest>& running = {});

}  // namespace xvm::agent
