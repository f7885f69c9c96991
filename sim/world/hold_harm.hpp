// S13, S14 and L3: what a hold must not make Pacemaker do. They go by what Pacemaker does and by
// where guests really execute, not by any forecast. Only where the service runs.
//
//   note_storage_stop(world, NodeId{0}, deeds);        // Pacemaker has unmounted it there
#pragma once

#include "sim/world/job_lease.hpp"
#include "sim/world/reboots.hpp"

namespace xvm::sim {

inline void note_harm_unless(HoldExcuse excuse, Deeds& deeds, unsigned domain, Broken broken) {
  if (excuse == HoldExcuse::none) return note_harm(deeds, domain, broken);
  deeds.harm.excuse = excuse;
}

template <PacemakerWorld W>
HoldExcuse excuse_for_leaving(const W& w, unsigned domain, NodeId n) {
  using enum HoldExcuse;
  // The sides of a partition share one configuration here; a real minority keeps its holds.
  if (pacemaker::is_unclean(w.pacemaker, n)) return no_quorum;
  if (is_set_by_us(hold_of(w, domain))) return none;
  for (unsigned d = 0; d < w.domain_count; ++d) {
    const bool blocks = pacemaker::status_of(w.pacemaker, 0, resource_at(d)).blocked;
    if (blocks && !w.controls[d].has_refused) return blocked;
    // Without our on-fail, the node would be fenced for this stop.
    const bool has_failed_stop =
        w.pacemaker.cells[d][index(n)].failure == pacemaker::Failure::block &&
        !w.controls[d].nodes[index(n)].has_refused_stop;
    if (has_failed_stop && pacemaker_stops(w, n)) return failed_stop;
  }
  // A host that shuts down has to stop those before it tells Pacemaker.
  const auto& host = w.jobs[index(n)].host;
  const bool was_overlooked =
      host.stage > HostStage::clearing && (host.on_storage >> domain & 1U) != 0;
  if (hold_of(w, domain) != node::Hold::none) return was_overlooked ? none : unmanaged;
  const bool is_known = w.pacemaker.cells[domain][index(n)].role == pacemaker::Role::started;
  // No method brings a guest to a node without naming that in the claim.
  const bool is_ours = is_ahead_on(w, domain, n) || w.domains[domain].newest.named().contains(n);
  return is_known || is_ours ? none : moved_by_hand;
}

// S13
template <PacemakerWorld W>
void note_storage_stop(const W& w, NodeId n, Deeds& deeds) {
  for (unsigned d = 0; d < w.domain_count; ++d) {
    if (!w.pacemaker.resources[d].config.needs_storage || !is_healthy_on(w.domains[d], n)) continue;
    note_harm_unless(excuse_for_leaving(w, d, n), deeds, d, {Violation::dependency_stopped, n});
  }
}

// S13: a guest is shut down under one on these nodes that we hold.
template <PacemakerWorld W>
void note_dependents_of_stop(const W& w, unsigned first, NodeSet nodes, Deeds& deeds,
                             HoldExcuse excuse = HoldExcuse::none) {
  list_dependencies(w, [&](node::Dependency d) {
    if (d.needed != first || d.tie != node::Tie::order || d.dependent >= w.domain_count) return;
    const auto later = static_cast<unsigned>(d.dependent);
    for (const NodeId n : nodes) {
      // Its own stop was sent before the hold, and is shutting it down.
      if (w.controls[later].nodes[index(n)].stop.has_begun) continue;
      if (is_set_by_us(hold_of(w, later)) && is_healthy_on(w.domains[later], n))
        note_harm_unless(excuse, deeds, later, {Violation::dependency_stopped, n});
    }
  });
}

template <PacemakerWorld W>
HoldExcuse excuse_for_stop(const W& w, unsigned first, NodeId there, unsigned side) {
  using enum HoldExcuse;
  const auto& p = w.pacemaker;
  if (p.resources[first].config.needs_storage && !p.storage.started.contains(there))
    return lost_storage;
  if (!p.resources[first].managed) return stop_was_sent;
  if (w.controls[first].was_released_by_hand) return managed_by_hand;
  // No hold can be extended then, and a real minority would not hear of its end.
  if (!p.parts[side].quorate) return no_quorum;
  if (w.domains[first].newest.unsettled() && !p.resources[first].enabled) return disabled;
  const bool has_failed = !is_healthy_on(w.domains[first], there) ||
                          !pacemaker::status_of(p, side, resource_at(first)).failed.empty();
  return has_failed ? failed : none;
}

// S13: Pacemaker sends a stop to a guest that others are ordered after.
template <PacemakerWorld W>
void note_guest_stop(const W& w, unsigned first, NodeId there, Deeds& deeds) {
  const unsigned side = w.pacemaker.nodes[index(there)].side;
  if (side == pacemaker::no_side) return;
  note_dependents_of_stop(w, first, pacemaker::members(w.pacemaker, side), deeds,
                          excuse_for_stop(w, first, there, side));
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
HoldExcuse excuse_for_loop(const W& w, unsigned held) {
  for (unsigned d = 0; d < w.domain_count; ++d) {
    if (hold_of(w, d) == node::Hold::foreign) return HoldExcuse::unmanaged;
  }
  if (!w.pacemaker.parts[0].quorate) return HoldExcuse::no_quorum;
  // The guest cannot be settled in time. Only a hold of its dependents would end the loop, and a
  // node that stops would leave them behind.
  const auto stops = [](const pacemaker::Node& node) { return node.shuts_down; };
  if (w.stopping.empty() && std::ranges::none_of(w.pacemaker.nodes, stops)) return HoldExcuse::none;
  const NodeId other = w.domains[held].newest.other;
  const bool lacks_libvirt =
      other != NodeId::none && w.hosts[index(other)].daemon != fakes::Daemon::up;
  return w.domains[held].excused || lacks_libvirt ? HoldExcuse::second_copy : HoldExcuse::none;
}

template <PacemakerWorld W>
void note_transition_loop(W& w, Deeds& deeds) {
  TransitionLoop& loop = w.transition_loop;
  if (loop == TransitionLoop{}) return;
  std::optional<unsigned> held;
  list_dependencies(w, [&](node::Dependency d) {
    const auto needed = static_cast<unsigned>(d.needed);
    if (needed < w.domain_count && is_ours(hold_of(w, needed))) held = needed;
  });
  const HoldExcuse excuse = held ? excuse_for_loop(w, *held) : HoldExcuse::none;
  if (excuse != HoldExcuse::none) deeds.harm.excuse = excuse;
  if (!held || excuse != HoldExcuse::none) {
    loop = {};
    return;
  }
  if (loop.since_s != 0) loop.total_s += w.now_s - std::exchange(loop.since_s, w.now_s);
  if (loop.total_s > longest_loop_s) note_harm(deeds, *held, {Violation::transition_loop});
}

}  // namespace xvm::sim
