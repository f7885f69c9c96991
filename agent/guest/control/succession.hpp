// Records that go by a resource's name must not outlive its guest (model/identity/succession.hpp).
// Main thread, under the method's lock; every wait is bounded.
//
//   const std::string obstacle = make_way(options, prepared, found, make, time, log);
//   ... the method ...
//   note_end(options, prepared, time, log);
#pragma once

#include "agent/guest/control/find_domain.hpp"
#include "agent/guest/control/resource_setup.hpp"
#include "agent/guest/driver/log.hpp"

namespace xvm::agent {

// Sets aside what is recorded of another guest than the one that was found, and remembers that
// one. Returns why a start cannot go on; no other method is held up.
std::string make_way(const Options& options, const Prepared& prepared, const FoundDomain& found,
                     const Hypervisors::Make& make, const CallTime& time, Log& log);

// The last stop of a deleted resource frees its guest, and with it the guest's name.
void note_end(const Options& options, const Prepared& prepared, const CallTime& time, Log& log);

// Pacemaker probes a new resource on every node before it starts it. So a resource that was not
// probed since its guest stopped is still the same one.
void note_first_look(const LocalFolder& folder);
std::string time_of_first_look(const LocalFolder& folder);  // wall time; empty: never

// Those that may be alive; all nodes where the cluster does not tell.
NodeSet members_now(const Options& options, const Prepared& prepared, const CallTime& time);

}  // namespace xvm::agent
