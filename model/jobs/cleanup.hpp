// The end of what commands, jobs and retries leave in the configuration: our location constraint,
// and the mark of a restart. Each verdict follows from one snapshot, so the service on any node
// finishes for a command that was killed. Pacemaker reboots a guest whose constraints change in
// mid-migration.
#pragma once

#include "model/jobs/look.hpp"

namespace xvm::jobs {

// Such a setting is to go as soon as Pacemaker has nothing to do for the guest.
bool needs_cleanup(GuestLook& g);

// After the jobs, so that the constraint of `xvm migrate` goes in the same change as its job.
void clean_up(Look& look);

}  // namespace xvm::jobs
