// A guest's definition outside of the tables: the plain export that other nodes have sent here, and
// the monitor's save of what the watcher has missed. Main thread; waits a few seconds at most.
#pragma once

#include "agent/guest/control/resource_setup.hpp"
#include "agent/guest/definitions/places.hpp"
#include "agent/guest/driver/log.hpp"
#include "agent/guest/driver/production_jobs.hpp"

namespace xvm::agent {

// With every node, and the claim that this one has seen last.
DefinitionPlaces places_of(const Prepared& prepared, const Hypervisors::Make& make);

// Where the nodes share no directory, it tells which guest the resource means. A stop and a probe
// go by what is here.
void take_definition(Method method, const Prepared& prepared, const Hypervisors::Make& make,
                     const CallTime& time, Log& log);

// After a probe that found the guest here. Also repeats a delivery that a node has missed.
void save_changes(const Prepared& prepared, const Hypervisors::Make& make, const CallTime& time,
                  Log& log);

// Before a start, where the file is all that the nodes share (definitions::follows_file).
void apply_edited_file(const Prepared& p, const Hypervisors::Make& make, const CallTime& time,
                       Log& log);

// The TPM state and UEFI variables that this node has. While the guest runs, the watcher does that.
void save_firmware_state(const Prepared& prepared, const Hypervisors::Make& make,
                         const CallTime& time, Log& log);

}  // namespace xvm::agent
