#pragma once

#include "agent/control/resource_setup.hpp"

namespace xvm::agent {

// The guest's definition where the nodes share no folder (agent/driver/production_jobs.hpp): a
// start takes what the last owner sent here, and the monitor of a running guest sends what an
// administrator changed, so that it does not die with this node. Starts, stops and moves send it by
// themselves. Main thread; waits at most a few seconds.
//
//   take_definition(method, prepared, make, time, *log);   // before the guest is looked for
//   send_changes(prepared, make, time, *log);              // after a probe that found it here

// What this node's hypervisor has now: to ADMIN, or to all other nodes. Blocks; call it bounded.
Answer export_own_definition(const Prepared& prepared, const Hypervisors::Make& make);

// A stop and a probe go by what is here.
void take_definition(Method method, const Prepared& prepared, const Hypervisors::Make& make,
                     const CallTime& time, Log& log);

// A node that was away is tried again once a minute.
bool send_changes(const Prepared& prepared, const Hypervisors::Make& make, const CallTime& time,
                  Log& log);

}  // namespace xvm::agent
