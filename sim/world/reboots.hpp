// S11: notes why a healthy guest is stopped, or its node fenced
// (model/invariants/healthy_guest.hpp). It goes by what really happened to the guest, not by what
// the agent said. Only where the service runs.
//
//   note_stop_call(world, 0, call, deeds);        // a stop is about to carry it out
#pragma once

#include "fakes/pacemaker/step.hpp"
#include "model/node/stop_refusal.hpp"
#include "sim/world/choice.hpp"
#include "sim/world/hold_graph.hpp"
#include "sim/world/nodes.hpp"

namespace xvm::sim {

template <class D>
bool is_well_on(const D& d, NodeId n) {
  return fakes::executing(d.places[index(n)].cell) && d.plugin == Plugin::well &&
         !hangs_in_kernel(d, n) && !fakes::is_locked_up(d.places[index(n)].cell);
}

constexpr bool is_condemned_on(const Claim& claim, NodeId n) {
  return claim.state == ClaimState::condemned && claim.involves(n);
}

// Not one that people started or moved behind the cluster's back, nor a copy that is stale.
template <class D>
bool is_healthy_on(const D& d, NodeId n) {
  const auto executes = [](const auto& place) { return fakes::executing(place.cell); };
  return is_well_on(d, n) && !d.excused && !is_condemned_on(d.newest, n) &&
         std::ranges::count_if(d.places, executes) == 1;
}

inline void note_harm(Deeds& deeds, unsigned domain, Broken broken) {
  deeds.harm.broken = broken;
  deeds.harm.domain = static_cast<std::uint8_t>(domain);
}

inline void note_reboot(Deeds& deeds, unsigned domain, NodeId n, RebootCause cause) {
  ++deeds.harm.reboots[static_cast<std::size_t>(cause)];
  if (cause == RebootCause::unexplained) note_harm(deeds, domain, {Violation::healthy_rebooted, n});
}

inline bool has_stop(const pacemaker::Cell& cell) {
  return cell.running == pacemaker::Op::stop ||
         std::ranges::count(cell.waiting, pacemaker::Op::stop) != 0;
}

template <PacemakerWorld W>
bool pacemaker_stops(const W& w, NodeId n) {
  return w.stopping.contains(n) || w.pacemaker.nodes[index(n)].shuts_down;
}

template <class W>
bool can_demand_restart(const W& w, unsigned domain, NodeId n) {
  if constexpr (PacemakerWorld<W>) {
    const pacemaker::Cell& cell = w.pacemaker.cells[domain][index(n)];
    return has_timed_service(w) && cell.monitored && cell.running == pacemaker::Op::none &&
           cell.role == pacemaker::Role::started && in_touch(w, n);
  }
  return false;
}

// A failure by hand counts while it is the last entry of the history, and a changed parameter until
// the guest has stopped.
template <PacemakerWorld W>
Demand demand_on(const W& w, unsigned domain, NodeId n) {
  const Demand demand = w.controls[domain].nodes[index(n)].job.demand;
  const bool is_erased = w.pacemaker.cells[domain][index(n)].failure == pacemaker::Failure::none;
  return demand == Demand::failed_by_hand && is_erased ? Demand::none : demand;
}

// What Pacemaker would do with a managed guest of which it knew only that it runs on these nodes.
template <class State>
node::Fate fate_in(State p, unsigned domain, NodeId n, NodeSet others = {}) {
  p.resources[domain].managed = true;
  erase_failures(p, domain, others.with(n));
  const pacemaker::Plan plan = plan_for(p, p.nodes[index(n)].side, resource_at(domain));
  if (plan.live) return node::Fate::migrates;
  if (!(plan.stops | plan.stops_implied).contains(n)) return node::Fate::stays;
  return lift_health_bans(p) ? fate_in(p, domain, n, others) : node::Fate::shuts_down;
}

// What we do to keep one guest running is no cause to stop another.
template <PacemakerWorld W>
auto without_our_holds(const W& w, unsigned side, unsigned domain) {
  auto p = without_hold(w, side, domain);
  list_dependencies(w, [&](node::Dependency d) {
    if (d.dependent != domain || d.needed >= w.domain_count) return;
    const auto first = static_cast<unsigned>(d.needed);
    for (const NodeId n : pacemaker::members(p, side)) {
      if (!is_ours(hold_of(w, first)) || !is_healthy_on(w.domains[first], n)) continue;
      p.resources[first].managed |= d.tie == node::Tie::colocation;
      erase_failures(p, first, NodeSet::of(n));
    }
  });
  return p;
}

template <PacemakerWorld W, class Run>
void note_action_end(W& w, unsigned domain, NodeId n, const Run& run, Deeds& deeds) {
  GuestOnNode& here = w.controls[domain].nodes[index(n)];
  const bool has_succeeded = !run.killed && run.exit_code == 0;
  const bool ends_demand = here.job.demand == Demand::failed_by_hand
                               ? run.method != pacemaker::Op::monitor || !has_succeeded
                               : !is_probe(run.method) && has_succeeded;
  if (ends_demand) here.job.demand = Demand::none;
  const bool is_verdict =
      !run.killed && run.method != pacemaker::Op::migrate_to && run.method != pacemaker::Op::stop;
  if (is_verdict || run.method == pacemaker::Op::start) {
    const bool was_ill = here.was_ill || run.machine.context.result == Result::plugin;
    here.has_failed = (run.killed || run.exit_code != 0) && was_ill;
  }
  if (run.method != pacemaker::Op::stop) return;
  deeds.harm.refusal_was_killed = run.killed && here.stop.is_half_refused;
  here.has_refused_stop = !run.killed && run.machine.context.reason == Reason::stop_refused &&
                          w.pacemaker.cells[domain][index(n)].failure != pacemaker::Failure::fence;
  // A stop that waits behind this one was sent in the same circumstances.
  const auto& waiting = w.pacemaker.cells[domain][index(n)].waiting;
  here.stop = {std::ranges::count(waiting, pacemaker::Op::stop) != 0 ? here.stop.cause
                                                                     : RebootCause::none};
}

template <PacemakerWorld W>
RebootCause cause_of_stop(const W& w, unsigned domain, NodeId n) {
  const auto& p = w.pacemaker;
  const pacemaker::Cell& cell = p.cells[domain][index(n)];
  const Policy& policy = w.domains[domain].policy;
  HealthyStop stop{.is_disabled = !p.resources[domain].enabled,
                   .is_quorate = p.parts[p.nodes[index(n)].side].quorate,
                   .node_was_lost = cell.role == pacemaker::Role::unknown && cell.seen != cell.role,
                   .node_shuts_down = pacemaker_stops(w, n),
                   .has_failed = w.controls[domain].nodes[index(n)].has_failed ||
                                 w.domains[domain].places[index(n)].notes.plugin_failed};
  if (cause_of(stop) != RebootCause::unexplained) return cause_of(stop);
  // The simulated Pacemaker forgets the storage of a node that returns unfenced.
  if (p.resources[domain].config.needs_storage && !p.storage.started.contains(n))
    return RebootCause::node_lost;
  if (w.controls[domain].was_released_by_hand || demand_on(w, domain, n) != Demand::none)
    return RebootCause::requested;
  if (policy.has_own_on_fail || policy.unrecorded != Unrecorded::nothing)
    return RebootCause::configured;
  const node::Fate fate = fate_in(without_our_holds(w, p.nodes[index(n)].side, domain), domain, n);
  stop.may_survive = fate == node::Fate::stays ||
                     (fate == node::Fate::migrates &&
                      node::stays_on_failure(policy.failover, policy.on_migrate_fail));
  return cause_of(stop);
}

// After every choice. A cause counts if it held at any moment since Pacemaker sent the stop.
template <PacemakerWorld W>
void note_circumstances(W& w, unsigned domain) {
  for (const NodeId n : NodeSet::first(w.node_count)) {
    GuestOnNode& here = w.controls[domain].nodes[index(n)];
    here.was_ill |= !is_well_on(w.domains[domain], n);
    const bool is_awaited = has_stop(w.pacemaker.cells[domain][index(n)]);
    if (!is_awaited && w.domains[domain].places[index(n)].runs[0].method != pacemaker::Op::stop) {
      here.stop = {};
    } else if (!is_awaited || w.pacemaker.nodes[index(n)].side == pacemaker::no_side) {
      here.stop.cause = RebootCause::node_lost;
    } else if (here.stop.cause == RebootCause::none ||
               here.stop.cause == RebootCause::unexplained) {
      const auto& d = w.domains[domain];
      const bool matters = fakes::active(d.places[index(n)].cell) || d.newest.unsettled();
      here.stop.cause = matters ? cause_of_stop(w, domain, n) : RebootCause::unexplained;
    }
  }
}

inline bool ends_guest(const Call& call) {
  return call.asked == Asked::shutdown ||
         (call.asked == Asked::act && verb_of(call) == Verb::destroy);
}

// Before a request of the stop on that node is carried out.
template <PacemakerWorld W>
void note_stop_call(W& w, unsigned domain, NodeId n, const Call& call, Deeds& deeds) {
  GuestOnNode& here = w.controls[domain].nodes[index(n)];
  if (!ends_guest(call) || call.node != n || std::exchange(here.stop.has_begun, true)) return;
  const auto& known = w.domains[domain].places[index(n)].runs[0].machine.context;
  // The claim may have been lost since the stop read it.
  if (is_condemned_on(known.claim, n) && w.domains[domain].newest.epoch < known.claim.epoch) return;
  // It may have come back to life since the stop found it paused, or crashed.
  const Seen seen = known.survey.at(n);
  const bool seemed_ill = seen != Seen::executing && seen != Seen::unknown;
  if (is_healthy_on(w.domains[domain], n)) {
    note_reboot(deeds, domain, n, seemed_ill ? RebootCause::guest_failed : here.stop.cause);
  }
}

template <PacemakerWorld W>
void note_fencing(const W& w, NodeId n, Deeds& deeds) {
  const pacemaker::Node& node = w.pacemaker.nodes[index(n)];
  const bool has_failed_stop = std::ranges::any_of(w.pacemaker.cells, [n](const auto& cells) {
    return cells[index(n)].failure == pacemaker::Failure::fence;
  });
  for (unsigned domain = 0; domain < w.domain_count; ++domain) {
    if (!is_healthy_on(w.domains[domain], n)) continue;
    RebootCause cause = w.controls[domain].fencing;
    if (cause == RebootCause::none) cause = RebootCause::node_shut_down;
    // Not to fence after a failed stop would take a permanent on-fail=block, and make fencing
    // depend on our service.
    if (!node.has_left) cause = has_failed_stop ? RebootCause::failed_stop : RebootCause::node_lost;
    note_reboot(deeds, domain, n, cause);
  }
}

// Before a request of a reconcile or an adoption is carried out.
template <PacemakerWorld W>
void note_service_call(const W& w, unsigned domain, const Call& call, Deeds& deeds) {
  if (call.asked == Asked::act && verb_of(call) == Verb::create) {
    note_harm(deeds, domain, {Violation::booted_by_adoption, call.node});
  }
  if (ends_guest(call) && is_healthy_on(w.domains[domain], call.node)) {
    note_reboot(deeds, domain, call.node, RebootCause::unexplained);
  }
}

}  // namespace xvm::sim
