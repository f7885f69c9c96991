// What Open HA Cluster's settings and state of a resource group mean for a failover.
#pragma once

#include "agent/cluster/gds/cluster_commands.hpp"
#include "agent/command/check/guest_inquiry.hpp"

namespace xvm::agent {

// Adds findings, and excludes the nodes that the group's node list lacks.
void review_group(const ClusterCommands& cluster, const std::string& group, InquiredGuest& guest);

}  // namespace xvm::agent
