// Asks each fence device that this node would use for the state of a node, as Pacemaker's fencer
// would run its agent. Nothing is switched. Blocks for a minute for each device at most.
#pragma once

#include "agent/cluster/ocf/fencing_review.hpp"
#include "agent/cluster/rehearsal/trial.hpp"
#include "agent/pacemaker/client.hpp"

#include <pugixml.hpp>

#include <map>
#include <string>
#include <vector>

namespace xvm::agent {

// What the agent reads. `metadata`: what it prints for that action. Pure.
std::string status_request(std::map<std::string, std::string> parameters,
                           const std::string& metadata, const std::string& node);

// Why the action that replaces off or reboot would fail; empty: there is none, or the agent has it.
std::string unknown_action(pugi::xml_node configuration,
                           const std::map<std::string, std::string>& parameters,
                           const std::string& metadata);

// What a status cannot show: a plug that is another node's, an action or privilege that does not
// switch, or a delay that uses up the timeout.
std::string fault_of_settings(pugi::xml_node configuration,
                              std::map<std::string, std::string> parameters,
                              const std::string& node);

// A level needs all of its devices, and a device outside the levels is not used.
std::vector<Trial> trials_of_levels(const pacemaker::FencingLevels& levels,
                                    const std::vector<Trial>& of_devices, const std::string& node);

// One trial for each level if the node has any. One without a device if none is listed for it.
std::vector<Trial> try_fence_devices(const CrmClient& crm, pugi::xml_node configuration,
                                     const std::string& node);

}  // namespace xvm::agent
