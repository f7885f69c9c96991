// What a probe makes of a guest that the hypervisor paused because its disk gave an error
// (ON_IO_ERROR): it is left so, set going again as soon as the disk answers, restarted, or moved.
// Main thread; waits for the hypervisor and ADMIN at most some seconds.
//
//   if (auto verdict = judge_disk_fault(options, prepared, found, make, time)) ...
//
// Resuming is the one thing that a probe ever does to a guest. It does so under the lock of the
// resource, which a stop may end it for, and only what the newest claim gives to this node alone.
#pragma once

#include "agent/control/method_budget.hpp"
#include "agent/control/resource_setup.hpp"
#include "agent/driver/production_jobs.hpp"
#include "model/machine/context.hpp"
#include "model/node/permission.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace xvm::agent {

struct DiskVerdict {
  Finish finish;
  std::string because;
};

// Nothing: the guest is not paused for such an error. Without `care` Pacemaker is asked: it does
// not tell a monitor that its guest became unmanaged.
std::optional<DiskVerdict> judge_disk_fault(const Prepared& prepared, const Finish& found,
                                            const Hypervisors::Make& make, const CallTime& time,
                                            std::optional<node::Care> care = {});

// The probe asks for another node: immediate failover, as GDS calls it.
inline constexpr std::uint8_t wants_another_node = 201;

}  // namespace xvm::agent
