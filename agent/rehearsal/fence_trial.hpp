// Asks each fence device that this node would use for the state of a node, as Pacemaker's fencer
// would run its agent. Nothing is switched. Blocks for a minute for each device at most.
#pragma once

#include "agent/crm/client.hpp"
#include "agent/rehearsal/trial.hpp"

#include <pugixml.hpp>

#include <map>
#include <string>
#include <vector>

namespace xvm::agent {

// What the agent reads. `metadata`: what it prints for that action. Pure.
std::string status_request(std::map<std::string, std::string> parameters,
                           const std::string& metadata, const std::string& node);

// One trial without a device if none is listed for that node.
std::vector<Trial> try_fence_devices(const CrmClient& crm, pugi::xml_node configuration,
                                     const std::string& node);

}  // namespace xvm::agent
