// R27: a guest that is cut off from a network migrates to a node that is better off. Only its own
// node decides that, only by a job, and only if no guest is rebooted for it.
#pragma once

#include "model/jobs/controller.hpp"

namespace xvm::jobs {

// Updates the memories in `host`, also while the configuration must not change.
void queue_reconnections(const Snapshot& s, Host& host, Configuration& next, bool may_change);

// Without its job, Pacemaker would send the guest back to where it was cut off.
bool would_be_cut_off_again(const Snapshot& s, Resource guest);

}  // namespace xvm::jobs
