// The reboot that --allow-reboot permits when a guest has failed to migrate. The consent is stored
// with the job or drain, so it counts whether or not the command still waits.
#pragma once

#include "model/jobs/controller.hpp"

namespace xvm::jobs {

// Turns at most one failed migration into a restart on another node. Returns whether it has.
bool queue_reboot(const Snapshot& s, Host& host, Configuration& next);

bool has_failed_to_leave(const Snapshot& s, Resource guest);
// All of those, each after the guests that it needs: their reboot may take it along.
std::vector<Resource> refused_guests(const Snapshot& s);

// Where `xvm drain` reboots a guest that no node has accepted. no_node: it keeps running.
Node target_of_reboot(const Snapshot& s, Resource guest, Node drained, node::Consent consent);

}  // namespace xvm::jobs
