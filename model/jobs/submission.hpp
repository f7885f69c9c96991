// The jobs and drains by which a change (change.hpp) reaches its goal. The controller does the
// rest, so a command may be killed at any moment.
#pragma once

#include "model/jobs/snapshot.hpp"

#include <vector>

namespace xvm::jobs {

enum class Submission : std::uint8_t {
  queued,
  later,         // commit `next`, and ask again: other work on the guest has to end first
  by_pacemaker,  // in a transition; no job is added
};

// A guest that is configured not to migrate is restarted on the target.
Submission submit_migration(const Snapshot& s, Configuration& next, Resource guest, Node target);

// In the same change that ends the target's drain or standby.
Submission submit_return(const Snapshot& s, Configuration& next, Resource guest, Node target);

// `job` has the goal, and may have a target or be forced. What Pacemaker would stop with the guests
// gets jobs too.
Submission submit_shutdown(const Snapshot& s, Configuration& next,
                           const std::vector<Resource>& guests, Job job);

Submission submit_drain(const Snapshot& s, Configuration& next, Node n, Drain drain);

// For the guests on that node which Pacemaker is to move, and for those that are held there. No job
// gives them another try, or carries the consent to their reboot.
void request_evacuations(const Snapshot& s, Configuration& next, Node n, node::Consent consent,
                         bool ends_holds);

// Also ends a standby.
void cancel_drain(Configuration& next, Node n);
// False: the guest has no such job.
bool cancel_migration(Configuration& next, Resource guest);
// A guest that was asked to shut down cannot be told otherwise, so it is restarted.
bool cancel_stop(Configuration& next, Resource guest);

// Both nodes run jobs, and Pacemaker has nothing to do for the guest.
bool can_move_ahead(const Snapshot& s, Resource guest, Node target);

}  // namespace xvm::jobs
