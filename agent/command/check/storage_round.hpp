// The last round of a rehearsal: whether all nodes see a file that this one creates beside the
// disks, and whether their locks work on it. It is a round of its own, so that these files exist
// only for a moment.
#pragma once

#include "agent/command/check/rehearsal_plan.hpp"

#include <chrono>
#include <map>
#include <string>
#include <vector>

namespace xvm::agent {

struct RehearsingNodes {
  std::map<std::string, std::string> uris{};  // by node
  std::string own_uri{};                      // of each one's libvirt, as it calls that itself
  std::chrono::milliseconds timeout{};
};

// Returns what could not be tried.
std::vector<CheckFinding> rehearse_storage(const RehearsalScope& scope,
                                           const RehearsingNodes& nodes, NodeTrials& trials);

}  // namespace xvm::agent
