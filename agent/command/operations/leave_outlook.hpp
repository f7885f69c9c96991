// Corrects a plan by what each migration would find: the cluster manager only knows that it will
// try one. Changes nothing. Back after `patience_ms`; threads that still wait are left behind.
//
//   LeavePlan plan = plan_leaving("n1", all, &schedule);
//   foresee_migrations(plan, resources, 2'000);
#pragma once

#include "agent/cluster/access/migration_outlook.hpp"
#include "agent/command/operations/leave_plan.hpp"

#include <cstdint>
#include <vector>

namespace xvm::agent {

// For a guest that the cluster manager would migrate. `stays`: after a migration that fails.
void apply_outlook(LeavingGuest& guest, const MigrationOutlook& outlook, bool stays);

void foresee_migrations(LeavePlan& plan, const std::vector<Options>& resources,
                        std::int64_t patience_ms);

// Both steps, after a survey of the guests. Without a node: it is in no resource's node list.
LeavePlan describe_leaving(const std::string& node, std::vector<Options> resources,
                           const Schedule* goal, std::int64_t timeout_ms);

}  // namespace xvm::agent
