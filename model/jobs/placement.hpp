// Where a job may take a guest. Pacemaker's scheduler chooses: it is asked what it would do if it
// were told of the move.
#pragma once

#include "model/jobs/snapshot.hpp"

namespace xvm::jobs {

// What Pacemaker is told when a job's work is done.
void tell_move(ResourceSettings& guest);
void tell_stop(ResourceSettings& resource, const Snapshot& s, Resource r);

// As if every migration under way had ended, so that no room is given away twice.
Configuration after_migrations(Configuration next);
// ... and every drain too.
Configuration after_drains(Configuration next);

// The plan stops something on that node that the guest needs, such as its storage.
bool stops_needed_on(const Snapshot& s, const Plan& plan, Resource guest, Node n);

// With a file system or another guest. No job shuts it down for that: Pacemaker does.
bool moves_with_other(const Snapshot& s, const Plan& plan, Resource guest);

// A resource that must stop before the guest has no job to do so, as when Pacemaker was moving it
// or has started it since. Only Pacemaker can then keep the order.
bool stops_after_other(const Snapshot& s, const Configuration& next, Resource guest);

enum class Fit : std::uint8_t {
  yes,
  by_pacemaker,  // it migrates, but something else has to start or move first
  later,         // not now, but the cluster is changing
  no,
};

// Of the move that the guest's job in `next` describes.
Fit fit_of(const Snapshot& s, Configuration next, Resource guest);

// The same, but first by one forecast for all that leave the guest's node: the scheduler is costly,
// and what fits with them all fits without them too. Not so among guests that depend on each other.
Fit fit_among_neighbours(const Snapshot& s, const Configuration& next, Resource guest);

// Pacemaker is bringing another guest to the target of this one's job, as in a failover, and a rule
// or its capacity keeps that node from having both.
bool is_target_contested(const Snapshot& s, Configuration next, Resource guest);

// Pacemaker's choice first, then the nodes with the fewest guests. Those that are worse for it
// come last.
std::vector<Node> targets_for_drain(const Snapshot& s, Resource guest);

// One that is no worse for the guest than its own, and where Pacemaker would put it if told so.
Node healthy_target(const Snapshot& s, const Configuration& next, Resource guest);

}  // namespace xvm::jobs
