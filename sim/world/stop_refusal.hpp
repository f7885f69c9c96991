// The refusal of a stop in the simulated Pacemaker: the counterpart of
// agent/resource/ocf/stop_refusal.cpp.
//
//   refuse_stop(at, call, scratch);        // call.asked == Asked::refusal
#pragma once

#include "model/methods/stop_judgement.hpp"
#include "sim/world/cluster_pacemaker.hpp"

#include <span>

namespace xvm::sim {

// After a failure or a migration, Pacemaker only expects the worst of the other nodes.
template <PacemakerWorld W>
NodeSet found_running(const At<W>& at) {
  const auto& p = at.w.pacemaker;
  NodeSet nodes;
  for (const NodeId n : NodeSet::first(at.w.node_count)) {
    const pacemaker::Cell& cell = p.cells[at.domain][index(n)];
    const bool has_migrated = cell.migrate_to.result != pacemaker::Result::none ||
                              cell.migrate_from.result != pacemaker::Result::none;
    if (cell.failures != 0 || has_migrated) return {};
    if (cell.role == pacemaker::Role::started) nodes = nodes.with(n);
  }
  return nodes & pacemaker::members(p, p.nodes[index(at.node)].side);
}

// What a refusal sets. A function of its own, so that a bug can be planted in front of it.
pacemaker::OnFail on_fail_of_refusal();

// Pacemaker would stop the other guest to keep their rule, if this one were held. That guest counts
// on each node to which Pacemaker has begun to migrate it.
template <PacemakerWorld W>
bool breaks_rule(const W& w, unsigned domain, NodeId home) {
  const auto nodes_of = [&w](unsigned d) {
    NodeSet nodes;
    for (const NodeId n : NodeSet::first(w.node_count)) {
      if (fakes::active(w.domains[d].places[index(n)].cell)) nodes = nodes.with(n);
      const NodeId target = w.pacemaker.cells[d][index(n)].migrate_to.peer;
      if (target != NodeId::none) nodes = nodes.with(target);
    }
    return nodes;
  };
  for (unsigned d = 0; d < w.domain_count; ++d) {
    const pacemaker::ResourceConfig& config = w.pacemaker.resources[d].config;
    for (const auto& rule : std::span(config.colocations).first(config.colocation_count)) {
      const auto with = static_cast<unsigned>(pacemaker::index(rule.with));
      if (d != domain && with != domain) continue;
      const NodeSet others = nodes_of(d == domain ? with : d);
      if (rule.score <= -pacemaker::infinity && others.contains(home)) return true;
      if (rule.score >= pacemaker::infinity && !others.without(home).empty()) return true;
    }
  }
  return false;
}

// Why a hold might be worse than the reboot, whatever the agent has judged.
template <PacemakerWorld W>
RebootCause cause_against_hold(const W& w, unsigned side, unsigned domain, NodeId home) {
  const auto& p = w.pacemaker;
  bool node_stops = false;
  bool is_sent_away = false;
  for (const NodeId n : NodeSet::first(w.node_count)) {
    node_stops |= pacemaker_stops(w, n);
    is_sent_away |= p.nodes[index(n)].standby;
  }
  bool is_tied = has_dependencies(w, domain) || p.resources[domain].config.colocation_count != 0;
  bool is_other_down = false;
  for (unsigned d = 0; d < w.domain_count; ++d) {
    const pacemaker::Resource& r = p.resources[d];
    is_sent_away |= !r.bans.empty() || (r.preferred != NodeId::none &&
                                        w.controls[d].constraint != node::Constraint::temporary);
    for (unsigned k = 0; k < r.config.colocation_count; ++k)
      is_tied |= pacemaker::index(r.config.colocations[k].with) == domain;
    bool is_well = false;
    for (const NodeId n : pacemaker::members(p, side)) is_well |= is_well_on(w.domains[d], n);
    is_other_down |= d != domain && r.enabled && !is_well;
  }
  if (is_tied && node_stops) return RebootCause::dependency_leaves;
  if (is_tied && is_sent_away) return RebootCause::sent_away;
  if (is_tied && is_other_down) return RebootCause::other_guest_down;
  if (breaks_rule(w, domain, home)) return RebootCause::rule_broken;
  return p.cluster.placement != pacemaker::PlacementStrategy::by_count ? RebootCause::capacity
                                                                       : RebootCause::unexplained;
}

template <class State>
bool displaces_guest(State p, unsigned domain, NodeId home) {
  const unsigned side = p.nodes[index(home)].side;
  erase_failures(p, domain, NodeSet::of(home));
  pacemaker::plan_all(p, side);
  NodeSet vacated;
  NodeSet taken;
  for (unsigned d = 0; d < State::resource_capacity && p.resources[d].config.exists; ++d) {
    const pacemaker::Plan& plan = p.plans[side][d];
    const pacemaker::Status status = pacemaker::status_of(p, side, resource_at(d));
    if (!has_action(plan) || plan.live) continue;
    const NodeSet starts =
        plan.start == pacemaker::Progress::none ? NodeSet{} : NodeSet::of(plan.node);
    if (status.active.empty()) taken = taken | starts;
    if (status.failed.empty() && p.resources[d].enabled)
      vacated = vacated | plan.stops.without(starts);
  }
  return !(vacated & taken).empty();
}

// The forecast and the first write.
template <PacemakerWorld W>
bool hold_for_refusal(const At<W>& at, NodeSet silent, Scratch& s) {
  const auto& p = at.w.pacemaker;
  const unsigned side = p.nodes[index(at.node)].side;
  const Policy& policy = at.d().policy;
  const NodeSet unproven = (found_running(at) & silent).without(at.node);
  HoldGraph<W> holds(at.w, side);
  const auto released = without_hold(at.w, side, at.domain);
  node::StopOrder order{
      .without_failures = fate_in(released, at.domain, at.node, unproven),
      .is_requested = !p.resources[at.domain].enabled,
      .is_quorate = may_act(at.w, side),
      .node_stops = pacemaker_stops(at.w, at.node),
      .stays = node::stays_on_failure(policy.failover, policy.on_migrate_fail),
      .has_failed_migration = has_failed_migration(p, at.domain),
      .was_failed_by_hand = demand_on(at.w, at.domain, at.node) == Demand::failed_by_hand,
      .needs_restart = demand_on(at.w, at.domain, at.node) == Demand::changed_parameter,
      .is_recorded = policy.unrecorded != Unrecorded::stop,
      .can_block = !policy.has_own_on_fail,
      .is_held_with_other =
          node::follows_held_guest(holds.graph().dependencies, at.domain,
                                   [&](std::size_t r) { return holds.guest(r).hold; }),
      .has_traces = has_traces(p, side, at.domain)};
  const bool is_needless = node::refuses_stop(order);
  order.displaces_other = displaces_guest(released, at.domain, at.node);
  if (node::refuses_stop(order) &&
      take_hold(at.w, {at.domain, node::HoldCause::refused_stop, at.node, at.node}, s))
    return true;
  RebootCause& cause = at.w.controls[at.domain].nodes[index(at.node)].stop.cause;
  // Beside a copy that a probe has found and nobody can observe, the guest may be running twice.
  if (cause == RebootCause::unexplained && !unproven.empty()) cause = RebootCause::unseen_copy;
  if (cause == RebootCause::unexplained && is_needless)
    cause = cause_against_hold(at.w, side, at.domain, at.node);
  return false;
}

// The call lands once for each write, so anything can happen between them.
template <RgmWorld W>
void refuse_stop(const At<W>&, Call&, Scratch&) {
  std::abort();  // its stops never ask
}
template <PacemakerWorld W>
void refuse_stop(const At<W>& at, Call& call, Scratch& s) {
  auto& p = at.w.pacemaker;
  auto& control = at.w.controls[at.domain];
  bool& is_half_refused = control.nodes[index(at.node)].stop.is_half_refused;
  if (!std::exchange(is_half_refused, false)) {
    is_half_refused = hold_for_refusal(at, NodeSet(call.faults), s);
    call.outcome = static_cast<std::uint8_t>(CallOutcome::refused);
    if (is_half_refused) call.stage = Stage::asked;
    return;
  }
  call.outcome = static_cast<std::uint8_t>(CallOutcome::ok);
  pacemaker::OnFail& on_fail = p.resources[at.domain].config.on_stop_fail;
  if (!std::exchange(control.has_refused, true) && !at.d().policy.has_own_on_fail) {
    control.was_blocking = std::exchange(on_fail, on_fail_of_refusal()) != pacemaker::OnFail::fence;
  }
  tell(at.w, pacemaker::Reconfigured{}, s);
}

// After its last try, a stop cannot know that on-fail=block is set. To fail could fence its node.
template <PacemakerWorld W>
void note_lost_refusal(const At<W>& at) {
  RebootCause& cause = at.w.controls[at.domain].nodes[index(at.node)].stop.cause;
  const bool is_last = at.run().machine.context.refusals + 1 == most_refusals;
  if (is_last && cause == RebootCause::unexplained) cause = RebootCause::refusal_lost;
}

template <PacemakerWorld W>
bool has_unfinished_stop(const W& w, unsigned domain) {
  return std::ranges::any_of(w.pacemaker.cells[domain], [](const pacemaker::Cell& cell) {
    return cell.running == pacemaker::Op::stop || cell.stop.result == pacemaker::Result::failed;
  });
}

template <PacemakerWorld W>
void restore_on_fail(W& w, unsigned domain, Scratch& s) {
  auto& control = w.controls[domain];
  if (has_unfinished_stop(w, domain) || !std::exchange(control.has_refused, false)) return;
  if (!std::exchange(control.was_blocking, false)) {
    w.pacemaker.resources[domain].config.on_stop_fail = pacemaker::OnFail::fence;
  }
  tell(w, pacemaker::Reconfigured{}, s);
}

}  // namespace xvm::sim
