// Whether the guests' memory can be copied within Pacemaker's timeouts. Pure.
#pragma once

#include "agent/command/check/failover_verdict.hpp"
#include "agent/pacemaker/cib_values.hpp"

#include <vector>

namespace xvm::agent {

// Within the timeout of its migrate_to.
void review_migration_time(const pacemaker::CibValues& values, ObservedGuest& guest,
                           std::vector<CheckFinding>& findings);

// Whether a node that is rebooted without a drain migrates its guests at all.
void review_shutdown_time(pugi::xml_node configuration, ObservedCluster& cluster);

}  // namespace xvm::agent
