// What follows the first write of `xvm release`, or an `xvm forget`. Everything it needs stands in
// the CIB, so any node can take over from a command that was killed. Main thread.
#pragma once

#include "agent/command/lifecycle/live_pacemaker.hpp"

#include <string>

namespace xvm::agent {

// Steps 2 and 3 of release_plan.hpp. Returns why they are not done, like the next one.
std::string complete_releases(LivePacemaker& cluster, int patience_s);

// Carries out the orders for this node, and takes it off their lists.
std::string obey_cleanup_orders(LivePacemaker& cluster, const std::string& self);

// `xvm release --resume`, which `xvm attend` runs: both. Returns the exit code.
int resume_releases();

}  // namespace xvm::agent
