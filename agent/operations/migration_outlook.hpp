// Corrects a plan by what each migration would find: the cluster manager only knows that it will
// try one. Changes nothing. Back after `patience_ms`; threads that still wait are left behind.
//
//   LeavePlan plan = plan_leaving("n1", all, &schedule);
//   foresee_migrations(plan, resources, 2'000);
#pragma once

#include "agent/control/resource_setup.hpp"
#include "agent/hypervisor/libvirt_connection.hpp"
#include "agent/operations/leave_plan.hpp"
#include "model/methods/migration_judgement.hpp"

#include <cstdint>
#include <vector>

namespace xvm::agent {

struct MigrationOutlook {
  MigrationVerdict verdict{};
  std::vector<GuestJob> jobs{};
  std::string lacks{};  // why the target could not even boot it
  bool is_target_checked = false;
};

// For a guest that the cluster manager would migrate. `stays`: after a migration that fails.
void apply_outlook(LeavingGuest& guest, const MigrationOutlook& outlook, bool stays);

// Why the guest could neither migrate to that node nor boot there; empty: nothing is known against
// it.
std::string obstacle_on_target(const Prepared& prepared, const std::string& target);

// Of a guest that runs on `from`. False if nobody can tell.
bool could_boot_on(const Prepared& prepared, const std::string& from, const std::string& to);

void foresee_migrations(LeavePlan& plan, const std::vector<Options>& resources,
                        std::int64_t patience_ms);

// Both steps, after a survey of the guests. Without a node: it is in no resource's node list.
LeavePlan describe_leaving(const std::string& node, std::vector<Options> resources,
                           const Schedule* goal, std::int64_t timeout_ms);

}  // namespace xvm::agent
