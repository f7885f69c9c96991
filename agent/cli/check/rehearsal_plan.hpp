// What each node is to try for `xvm check --rehearse`, and what the results mean for the guests.
// Pure.
#pragma once

#include "agent/cli/check/guest_inquiry.hpp"
#include "agent/rehearsal/trial.hpp"

#include <map>
#include <set>
#include <string>
#include <vector>

namespace xvm::agent {

using Dependencies = std::map<std::string, std::vector<std::string>>;  // by resource
using NodeTrials = std::map<std::string, std::vector<Trial>>;          // by node

struct RehearsalScope {
  std::vector<const InquiredGuest*> guests{};
  std::set<std::string> nodes{};  // that answer
  Dependencies dependencies{};
  bool has_fencing = false;
};

RehearsalOrder rehearsal_for(const std::string& node, const RehearsalScope& scope);

// Files on storage that seems to be shared.
std::vector<std::string> shared_disks(const InquiredGuest& guest);

// Adds findings, and when each guest was rehearsed.
void apply_trials(const RehearsalScope& scope, const NodeTrials& trials, ObservedCluster& cluster);

}  // namespace xvm::agent
