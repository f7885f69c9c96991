// A real start or migration that has failed counts against its node until a later one has
// succeeded, or a check or rehearsal that would have met the same cause. Pure.
#pragma once

#include "agent/command/check/rehearsal_plan.hpp"
#include "agent/guest/history/history_record.hpp"

#include <vector>

namespace xvm::agent {

// `history` is in the order of its times.
void apply_failed_arrivals(const RehearsalScope& scope, const NodeTrials& trials,
                           const std::vector<HistoryRecord>& history, ObservedCluster& cluster);

}  // namespace xvm::agent
