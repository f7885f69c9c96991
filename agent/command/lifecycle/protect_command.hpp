// `xvm protect`: libvirt guests become resources of the cluster while they run. Their definitions
// are stored on all nodes first, and one write adds the resources, so it may be killed at any
// moment. Main thread; may leave threads behind: end the process by _exit.
#pragma once

#include "agent/command/lifecycle/protect_plan.hpp"

namespace xvm::agent {

struct ProtectMode {
  bool is_dry_run = false;
  bool does_not_wait = false;  // for the probes and the check; the services do the rest
};

// Returns the exit code: 1 if a guest was refused, otherwise that of `xvm check`.
int protect_guests(ProtectWishes wishes, ProtectMode mode);

}  // namespace xvm::agent
