// Which devices Pacemaker's fencer would use for a node, and whether they end its guests. Pure.
#pragma once

#include "agent/cluster/ocf/cib_review.hpp"

#include <pugixml.hpp>

#include <cstdint>
#include <map>
#include <optional>
#include <set>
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

// Why a fencing of that node may succeed without a device having seen its power off. Empty: it
// cannot. `power_agents`: further agents, for which the administrator vouches.
std::string doubt_of_power_off(pugi::xml_node configuration, const std::string& node,
                               const std::set<std::string>& power_agents);

// What a fencing of that node waits for on purpose, on average.
std::uint32_t fencing_delay_s(pugi::xml_node configuration, const std::string& node);
// The first device to be tried is SBD, which waits until the node must have reset itself.
bool is_fenced_by_sbd(pugi::xml_node configuration, const std::string& node);

// Nodes whose only devices lose their power with them.
std::optional<Deviation> review_bmc_fencing(pugi::xml_node configuration);
// Two nodes that would fence each other at the same moment.
std::optional<Deviation> review_fence_race(pugi::xml_node configuration);

}  // namespace xvm::agent::pacemaker
