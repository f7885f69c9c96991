// The nodes' versions (agent/guest/store/node_version.hpp) as the status shows them.
#pragma once

#include "agent/cluster/survey/situation.hpp"

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent {

std::string_view own_version();

// By node name.
using NodeVersions = std::map<std::string, std::string>;

// Empty where Pacemaker does not answer within the bound.
NodeVersions ask_node_versions(std::uint32_t bound_ms);

// The node that asks knows its own.
void add_versions(std::vector<Situation>& all, const NodeVersions& versions);

// "n1 1.0.0, n2 older or unknown"
std::string versions_text(const std::vector<NodeSituation>& nodes);

}  // namespace xvm::agent
