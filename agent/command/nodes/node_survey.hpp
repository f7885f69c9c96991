// Asks Pacemaker, Corosync, the hypervisors and the services about the hosts. Changes nothing.
// Threads may be left behind: end the process by _exit.
#pragma once

#include "agent/command/nodes/node_list.hpp"
#include "agent/command/operations/outcome.hpp"

#include <optional>
#include <string>
#include <vector>

namespace xvm::agent {

// Nothing: Pacemaker does not answer.
std::optional<NodeList> ask_nodes(const std::string& state_folder);

std::vector<RebootObstacle> ask_reboot_obstacles(const std::string& node, const Schedule& cluster,
                                                 const std::string& state_folder);

NodeFitness ask_fitness(const std::string& node);

}  // namespace xvm::agent
