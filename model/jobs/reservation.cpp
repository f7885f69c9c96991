#include "model/jobs/reservation.hpp"

#include <algorithm>

namespace xvm::jobs {
namespace {

bool has_unknown_guest(const Snapshot& s, Node n) {
  for (Resource r = 0; r < s.resources.size(); ++r) {
    const Job& job = s.configuration.resources[r].job;
    if (!job.may_have_arrived_on(n)) continue;
    // Pacemaker probes a guest before it stops what that needs. A new DC does not wait for a stop.
    const ResourceState& guest = s.resources[r];
    const bool is_known = has(guest.nodes, n) || (job.state == JobState::probing &&
                                                  guest.is_unprobed && !guest.is_stopping);
    if (job.state == JobState::migrating || !is_known) return true;
  }
  return false;
}

}  // namespace

std::vector<Resource> clones_needed_on(const Snapshot& s, Resource guest, Node n) {
  const std::vector<bool> needed = s.needed_by(guest);
  std::vector<Resource> clones;
  for (Resource r = 0; r < needed.size(); ++r) {
    const ResourceState& state = s.resources[r];
    if (needed[r] && state.kind == ResourceKind::clone && has(state.nodes, n)) clones.push_back(r);
  }
  return clones;
}

bool needs_reservation(const Snapshot& s, Resource guest, Node n) {
  return !clones_needed_on(s, guest, n).empty();
}

bool loses_reservation(const Snapshot& s, Node n) {
  return s.is_member(n) && s.configuration.nodes[n].is_reserved &&
         s.nodes[n].reservation != Reservation::starting &&
         s.nodes[n].reservation != Reservation::active;
}

bool end_reservations(const Snapshot& s, Configuration& next) {
  bool has_ended = false;
  for (std::size_t n = 0; n < s.nodes.size(); ++n) {
    if (!next.nodes[n].is_reserved || has_unknown_guest(s, static_cast<Node>(n))) continue;
    next.nodes[n].is_reserved = false;
    has_ended = true;
  }
  return has_ended;
}

bool takes_change(const Snapshot& s) {
  bool has_removed = false;
  for (std::size_t n = 0; n < s.nodes.size(); ++n) {
    const bool is_reserved = s.configuration.nodes[n].is_reserved;
    // The transition waits for us, and a migration that is only planned may wait for its end.
    if (is_reserved && s.nodes[n].reservation == Reservation::stopping) {
      return std::ranges::none_of(
          s.resources, [](const ResourceState& r) { return r.is_migrating && r.is_pending; });
    }
    has_removed |= !is_reserved && s.nodes[n].reservation >= Reservation::to_stop;
  }
  return !has_removed && !s.has_migration();
}

}  // namespace xvm::jobs
