// Open HA Cluster behind the interface that methods use, by its commands.
//
//   options.find_cluster = find_resource_group_manager;
#pragma once

#include "agent/guest/control/cluster.hpp"

#include <memory>

namespace xvm::agent {

// Null where its commands are not installed.
std::shared_ptr<const Cluster> find_resource_group_manager(const Options& options);

}  // namespace xvm::agent
