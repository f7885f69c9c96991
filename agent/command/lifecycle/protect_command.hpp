// `xvm protect`: libvirt guests become resources of the cluster while they run. Their definitions
// are stored on all nodes first, and one write adds the resources, so it may be killed at any
// moment. Main thread; may leave threads behind: end the process by _exit.
#pragma once

#include "agent/command/lifecycle/protect_plan.hpp"

namespace xvm::agent {

// Returns the exit code: 1 if a guest was refused, otherwise that of `xvm check`.
int protect_guests(ProtectWishes wishes, bool is_dry_run);

}  // namespace xvm::agent
