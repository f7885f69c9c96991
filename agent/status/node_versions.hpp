// Which version of ha-xvm each node has. The service ha-xvm publishes it as a private node
// attribute: Pacemaker writes those nowhere, so they abort no transition. Releases before 1.0
// publish none.
#pragma once

#include "agent/status/situation.hpp"

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent {

std::string_view own_version();

// False: Pacemaker did not take it. Blocks for some seconds at most.
bool publish_own_version();

// By node name.
using NodeVersions = std::map<std::string, std::string>;

// Empty where Pacemaker does not answer within the bound.
NodeVersions ask_node_versions(std::uint32_t bound_ms);

// The node that asks knows its own.
void add_versions(std::vector<Situation>& all, const NodeVersions& versions);

// "n1 1.0.0, n2 older or unknown"
std::string versions_text(const std::vector<NodeSituation>& nodes);

}  // namespace xvm::agent
