// What the nodes' services are asked beside the trials, and what their answers mean for the guests.
// Only looks up names.
#pragma once

#include "agent/cluster/rehearsal/node_examination.hpp"
#include "agent/command/check/guest_inquiry.hpp"

#include <map>
#include <string>
#include <vector>

namespace xvm::agent {

ExaminedGuest as_examined(const InquiredGuest& guest);

// Those that must be the same on all its nodes.
std::vector<HostNeed> compared_needs(const InquiredGuest& guest);

// Adds findings, and limits the nodes' memory. `limits`: by node.
void apply_limits(const std::vector<const InquiredGuest*>& guests,
                  const std::map<std::string, HostLimits>& limits,
                  const std::vector<std::string>& floating_addresses, ObservedCluster& cluster);

}  // namespace xvm::agent
