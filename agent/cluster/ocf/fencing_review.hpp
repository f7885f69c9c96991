// Which devices Pacemaker's fencer would use for a node, and whether they end its guests. Pure.
#pragma once

#include "agent/cluster/ocf/cib_review.hpp"

#include <pugixml.hpp>

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace xvm::agent::pacemaker {

using FencingLevels = std::map<int, std::vector<std::string>>;  // devices, by index
FencingLevels fencing_levels(pugi::xml_node configuration, const std::string& node);

// The primitive is a fence device, and has no static list of hosts that omits the node.
bool is_fence_device_for(pugi::xml_node configuration, pugi::xml_node primitive,
                         const std::string& node);

// Fencing that can succeed while the node keeps running, as when it only takes the disks away.
std::optional<Deviation> review_fabric_fencing(pugi::xml_node configuration);

}  // namespace xvm::agent::pacemaker
