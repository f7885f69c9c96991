// Until it is told, Pacemaker knows of no guest on a job's target, and a standby would unmount the
// storage under one that has arrived. So a resource there stands in for incoming guests: it depends
// on the clones that they need, and its stop lasts until the controller has removed it.
#pragma once

#include "model/jobs/snapshot.hpp"

namespace xvm::jobs {

// Its stop ends after so long even if no controller has removed it, since no guest is recovered
// meanwhile. It then does what the guard's stop does (storage_guard.hpp), which waits as long.
// agent/package/ocf/reservation has the same time.
inline constexpr std::int64_t reservation_wait_s = 870;

// Any other resource that the guest needs stops only after an action on the source.
std::vector<Resource> clones_needed_on(const Snapshot& s, Resource guest, Node n);
bool needs_reservation(const Snapshot& s, Resource guest, Node n);

// The node is reserved, but Pacemaker stops that resource or cannot start it.
bool loses_reservation(const Snapshot& s, Node n);

// Those that no job needs any more. Returns whether there are any.
bool end_reservations(const Snapshot& s, Configuration& next);

// Whether a change that can wait may be committed now. Pacemaker may reboot guests if it plans anew
// in mid-migration, as it also does when it has stopped and forgotten a removed reservation.
bool takes_change(const Snapshot& s);

}  // namespace xvm::jobs
