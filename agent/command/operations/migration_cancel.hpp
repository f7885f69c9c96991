// `xvm switch --cancel`: ends the live copy of a guest that somebody is moving, from any node. The
// guest goes on where it runs, and the cluster manager is told so. Main thread; blocks until all is
// settled, or its bound is over.
//
//   SwitchEnd end = call_off({.common = options, .timeout_s = 300});
#pragma once

#include "agent/command/operations/switch_over.hpp"

namespace xvm::agent {

// Whoever runs the copy (a stop, or Pacemaker's migrate_to) finds it aborted, and settles. What
// keeps the cluster manager from shutting the guest down for it: Pacemaker leaves the resource
// alone until it has looked again, and for good where it would move the guest at once (a node in
// standby); the stop of the Resource Group Manager finds a hint that the guest is to stay.
SwitchEnd call_off(const SwitchOrder& order, bool is_dry_run = false);

}  // namespace xvm::agent
