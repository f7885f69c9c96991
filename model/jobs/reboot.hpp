// The reboot that --allow-reboot permits when a guest has failed to migrate. The consent is stored
// with the job, the drain or the guest's request, so it counts whether or not the command waits.
#pragma once

#include "model/jobs/look.hpp"

namespace xvm::jobs {

// Turns at most one failed job into a restart on another node. Returns whether it has.
bool queue_reboot(const Snapshot& s, Host& host, Configuration& next);

// The same after Pacemaker's own migrations, for a guest that has settled. `others_try`: guests on
// the same node. Returns whether the request is not over: it has become a restart, or still may.
bool reboots_by_request(GuestLook& g, bool others_try);

bool has_failed_to_leave(const Snapshot& s, Resource guest);
// Each after the guests that it needs: their reboot may take it along.
void sort_for_reboots(const Snapshot& s, std::vector<Resource>& guests);

// A drain reboots a guest only for a node that has its disks and networks. That node's libvirtd may
// hang, so it is asked by a call. These are the first and the last step of a look.
void note_boot_checks(const Snapshot& s, Host& host);
void begin_boot_checks(Look& look);

}  // namespace xvm::jobs
