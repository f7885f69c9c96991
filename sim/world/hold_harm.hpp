// S13, S14 and L3: what a hold must not make Pacemaker do. They go by what Pacemaker does and by
// where guests really execute, not by any forecast. Only where the service runs.
//
//   note_storage_stop(world, NodeId{0}, deeds);        // Pacemaker has unmounted it there
#pragma once

#include "sim/world/job_lease.hpp"
#include "sim/world/reboots.hpp"

namespace xvm::sim {

// Pacemaker waits for no guest that an administrator has unmanaged, has let block, or has started
// or moved behind its back. That is so with any agent.
template <PacemakerWorld W>
bool is_in_our_care(const W& w, unsigned domain, NodeId n) {
  const pacemaker::Cell& cell = w.pacemaker.cells[domain][index(n)];
  // The sides of a partition share one configuration here; a real minority keeps its holds.
  if (!is_healthy_on(w.domains[domain], n) || pacemaker::is_unclean(w.pacemaker, n)) return false;
  if (is_set_by_us(hold_of(w, domain))) return true;
  for (unsigned d = 0; d < w.domain_count; ++d) {
    const bool blocks = pacemaker::status_of(w.pacemaker, 0, resource_at(d)).blocked;
    if (blocks && !w.controls[d].has_refused) return false;
    // No hold may keep a node from leaving. Without our on-fail, it would be fenced for this stop.
    const bool has_failed_stop =
        w.pacemaker.cells[d][index(n)].failure == pacemaker::Failure::block &&
        !w.controls[d].nodes[index(n)].has_refused_stop;
    if (has_failed_stop && pacemaker_stops(w, n)) return false;
  }
  return hold_of(w, domain) == node::Hold::none &&
         (cell.role == pacemaker::Role::started || is_ahead_on(w, domain, n));
}

// S13
template <PacemakerWorld W>
void note_storage_stop(const W& w, NodeId n, Deeds& deeds) {
  for (unsigned d = 0; d < w.domain_count; ++d) {
    // A new DC does not know of the stop that has ended Pacemaker's own migration. That is so with
    // any agent (docs/developers/limits.md).
    const GuestOnNode& here = w.controls[d].nodes[index(n)];
    if (here.job.arrival == Arrival::by_pacemaker && here.stop.has_begun) continue;
    if (w.pacemaker.resources[d].config.needs_storage && is_in_our_care(w, d, n)) {
      note_harm(deeds, d, {Violation::dependency_stopped, n});
    }
  }
}

// S13: a guest is shut down under one on these nodes that we hold.
template <PacemakerWorld W>
void note_dependents_of_stop(const W& w, unsigned first, NodeSet nodes, Deeds& deeds) {
  list_dependencies(w, [&](node::Dependency d) {
    if (d.needed != first || d.tie != node::Tie::order || d.dependent >= w.domain_count) return;
    const auto later = static_cast<unsigned>(d.dependent);
    for (const NodeId n : nodes) {
      // Its own stop was sent before the hold, and is shutting it down.
      if (w.controls[later].nodes[index(n)].stop.has_begun) continue;
      if (is_set_by_us(hold_of(w, later)) && is_healthy_on(w.domains[later], n))
        note_harm(deeds, later, {Violation::dependency_stopped, n});
    }
  });
}

// S13: Pacemaker sends a stop to a guest that others are ordered after. It may recover one that it
// takes for failed.
template <PacemakerWorld W>
void note_guest_stop(const W& w, unsigned first, NodeId there, Deeds& deeds) {
  const auto& p = w.pacemaker;
  const unsigned side = p.nodes[index(there)].side;
  const bool has_lost_storage =
      p.resources[first].config.needs_storage && !p.storage.started.contains(there);
  const bool was_sent_before_hold = !p.resources[first].managed;
  // No hold can recall a stop that is sent, or overrule a person who manages the guest again.
  if (has_lost_storage || was_sent_before_hold || w.controls[first].was_released_by_hand) return;
  // Without quorum no hold can be extended, and a real minority would not hear of its end.
  if (side != pacemaker::no_side && !p.parts[side].quorate) return;
  // No hold takes a guest whose own migration has just failed, and a person has disabled this one.
  if (w.domains[first].newest.unsettled() && !p.resources[first].enabled) return;
  if (!is_healthy_on(w.domains[first], there) || side == pacemaker::no_side ||
      !pacemaker::status_of(p, side, resource_at(first)).failed.empty()) {
    return;
  }
  note_dependents_of_stop(w, first, pacemaker::members(p, side), deeds);
}

// S14: a node has left in order, and the storage that we held there gets it fenced. S11: a stop
// that we refused does. By the time of the fencing, the service may have erased that failure.
template <PacemakerWorld W>
void note_fence_order(const W& w, NodeId n, Deeds& deeds) {
  const auto& p = w.pacemaker;
  if (p.nodes[index(n)].has_left && p.storage.managed && p.storage.started.contains(n)) {
    note_harm(deeds, 0, {Violation::fenced_for_hold, n});
  }
  for (unsigned d = 0; d < w.domain_count; ++d) {
    if (p.cells[d][index(n)].failure == pacemaker::Failure::fence &&
        w.controls[d].nodes[index(n)].has_refused_stop) {
      note_reboot(deeds, d, n, RebootCause::unexplained);
    }
  }
}

// L3: the real controller calculates an invalid transition again and again, until the next change.
// The service has `longest_loop_s` in all to end that, while it has quorum and holds a guest with
// dependents. An administrator's is-managed=false can cause such a transition too.
inline constexpr std::uint32_t longest_loop_s = 30;

template <PacemakerWorld W>
void note_transition_loop(W& w, Deeds& deeds) {
  TransitionLoop& loop = w.transition_loop;
  if (loop == TransitionLoop{}) return;
  std::optional<unsigned> held;
  for (unsigned d = 0; d < w.domain_count; ++d) {
    if (hold_of(w, d) == node::Hold::foreign) loop = {};
  }
  list_dependencies(w, [&](node::Dependency d) {
    const auto needed = static_cast<unsigned>(d.needed);
    if (needed < w.domain_count && is_ours(hold_of(w, needed))) held = needed;
  });
  if (!held || !w.pacemaker.parts[0].quorate) loop = {};
  // Beside a second copy that a person has started, or that libvirt cannot end, the guest cannot be
  // settled in that time. Only a hold of its dependents would end the loop, and a node that stops
  // would leave them behind.
  const auto stops = [](const pacemaker::Node& node) { return node.shuts_down; };
  if (held && (!w.stopping.empty() || std::ranges::any_of(w.pacemaker.nodes, stops))) {
    const NodeId other = w.domains[*held].newest.other;
    const bool lacks_libvirt =
        other != NodeId::none && w.hosts[index(other)].daemon != fakes::Daemon::up;
    if (w.domains[*held].excused || lacks_libvirt) loop = {};
  }
  if (loop.since_s != 0) loop.total_s += w.now_s - std::exchange(loop.since_s, w.now_s);
  if (loop.total_s > longest_loop_s) note_harm(deeds, *held, {Violation::transition_loop});
}

}  // namespace xvm::sim
