// What a migration would find, asked of both hypervisors. Changes nothing.
#pragma once

#include "agent/guest/control/resource_setup.hpp"
#include "agent/hypervisor/libvirt_connection.hpp"
#include "model/methods/migration_judgement.hpp"

#include <string>
#include <vector>

namespace xvm::agent {

struct MigrationOutlook {
  MigrationVerdict verdict{};
  std::vector<GuestJob> jobs{};
  std::string lacks{};  // why the target could not even boot it
  bool is_target_checked = false;
};

// The migration's own questions: the claim, the guest, the target. Blocks as long as libvirt does.
MigrationOutlook outlook_of(const Prepared& p, Hypervisor* source, Hypervisor* target,
                            const std::string& to);

// Why the guest could neither migrate to that node nor boot there; empty: nothing is known against
// it.
std::string obstacle_on_target(const Prepared& prepared, const std::string& target);

// Of a guest that runs on `from`. False if nobody can tell.
bool could_boot_on(const Prepared& prepared, const std::string& from, const std::string& to);

}  // namespace xvm::agent
