// The stops of the guard and of a reservation that has expired: the counterpart of
// agent/cluster/storage/guard_stop.cpp.
#pragma once

#include "model/jobs/storage_guard.hpp"
#include "sim/world/by_hand.hpp"
#include "sim/world/job_lease.hpp"

namespace xvm::sim {

template <PacemakerWorld W>
jobs::GuardMove guard_move_for(const W& w, unsigned domain, NodeId n) {
  using pacemaker::Op;
  const pacemaker::Cell& cell = w.pacemaker.cells[domain][index(n)];
  const jobs::Job& job = w.controls[domain].job;
  const bool is_expected = job.state == jobs::JobState::migrating && NodeId{job.target} == n;
  return jobs::guard_move({.here = seen_from(w, domain, n, n),
                           .has_emulator = fakes::active(w.domains[domain].places[index(n)].cell),
                           .is_listed = cell.role != pacemaker::Role::stopped,
                           .has_action = cell.running == Op::start || cell.running == Op::stop ||
                                         cell.running == Op::migrate_from,
                           .has_reservation = is_expected && !has_expired_reservation(w, n)});
}

template <PacemakerWorld W>
bool guard_waits(const W& w, NodeId n) {
  for (unsigned d = 0; d < w.domain_count; ++d) {
    if (guard_move_for(w, d, n) == jobs::GuardMove::wait) return true;
  }
  return false;
}

template <RgmWorld W>
void end_guard_stop(W&, NodeId, bool, Scratch&) {
  std::abort();  // it has none
}
// `has_expired`: the time of both stops is up.
template <PacemakerWorld W>
void end_guard_stop(W& w, NodeId n, bool has_expired, Scratch& s) {
  pacemaker::Storage& storage = w.pacemaker.storage;
  const NodeSet expired = has_expired ? storage.reservation_stopping & NodeSet::of(n) : NodeSet{};
  storage.reservation_started = storage.reservation_started.without(expired);
  s.deeds.touch_all();
  for (unsigned d = 0; d < w.domain_count; ++d) {
    if (guard_move_for(w, d, n) == jobs::GuardMove::probe)
      tell(w, pacemaker::Erase{pacemaker::Erasure::node_refresh, resource_at(d), n}, s);
  }
  storage.reservation_stopping = storage.reservation_stopping.without(expired);
  tell(w, pacemaker::GuardStopped{n}, s);
}

}  // namespace xvm::sim
