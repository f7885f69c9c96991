// What each node is to try for `xvm check --rehearse`, and what the results mean for the guests.
// Pure.
#pragma once

#include "agent/cluster/rehearsal/trial.hpp"
#include "agent/command/check/guest_inquiry.hpp"

#include <map>
#include <set>
#include <string>
#include <vector>

namespace xvm::agent {

using NeededResources = std::map<std::string, std::vector<std::string>>;  // by resource
using NodeTrials = std::map<std::string, std::vector<Trial>>;             // by node

struct RehearsalScope {
  std::vector<const InquiredGuest*> guests{};
  std::set<std::string> nodes{};  // that answer
  NeededResources dependencies{};
  bool has_fencing = false;
};

// A migration depends on the route, and on whether the two nodes can run the same guest. With the
// fewest routes, each set of migration settings is tried along every pair of nodes, and each kind
// around a ring of its nodes: if each node takes it from the one before, none has more than
// another.
enum class Routes : std::uint8_t { fewest, all };

std::vector<StandIn> stand_ins_for(const std::string& node, const RehearsalScope& scope,
                                   Routes routes);

// A failure says nothing of the routes that were left out.
bool needs_all_routes(const RehearsalScope& scope, const NodeTrials& trials);

// With the fewest routes.
RehearsalOrder rehearsal_for(const std::string& node, const RehearsalScope& scope);

// Files on storage that seems to be shared.
std::vector<std::string> shared_disks(const InquiredGuest& guest);

// Adds findings, and when each guest was rehearsed.
void apply_trials(const RehearsalScope& scope, const NodeTrials& trials, ObservedCluster& cluster);

}  // namespace xvm::agent
