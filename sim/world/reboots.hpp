// S11: notes why a healthy guest is stopped, or its node fenced
// (model/invariants/healthy_guest.hpp). It goes by what really happened to the guest, not by what
// the agent said. Only where the service runs.
//
//   note_stop(world, 0, NodeId{1}, deeds);        // Pacemaker launches one
#pragma once

#include "fakes/pacemaker/step.hpp"
#include "sim/world/choice.hpp"
#include "sim/world/nodes.hpp"

namespace xvm::sim {

constexpr pacemaker::ResourceId resource_at(std::size_t i) {
  return static_cast<pacemaker::ResourceId>(i);
}

template <class D>
bool is_well_on(const D& d, NodeId n) {
  return fakes::executing(d.places[index(n)].cell) && d.plugin == Plugin::well &&
         !hangs_in_kernel(d, n);
}

// Not one that people started or moved behind the cluster's back.
template <class D>
bool is_healthy_on(const D& d, NodeId n) {
  const auto executes = [](const auto& place) { return fakes::executing(place.cell); };
  return is_well_on(d, n) && !d.excused && std::ranges::count_if(d.places, executes) == 1;
}

inline void note_harm(Deeds& deeds, unsigned domain, Broken broken) {
  deeds.harm.broken = broken;
  deeds.harm.domain = static_cast<std::uint8_t>(domain);
}

inline void note_reboot(Deeds& deeds, unsigned domain, NodeId n, RebootCause cause) {
  ++deeds.harm.reboots[static_cast<std::size_t>(cause)];
  if (cause == RebootCause::unexplained) note_harm(deeds, domain, {Violation::healthy_rebooted, n});
}

inline bool awaits_stop(const pacemaker::Cell& cell) {
  return std::ranges::count(cell.waiting, pacemaker::Op::stop) != 0;
}

// Of a migration that has failed without a hold.
template <PacemakerWorld W, class Run>
RebootCause cause_without_hold(const W& w, unsigned domain, NodeId n, const Run& run) {
  const Policy& policy = w.domains[domain].policy;
  if (!node::stays_on_failure(policy.failover, policy.on_migrate_fail))
    return RebootCause::configured;
  if (run.killed) return RebootCause::failed_action;
  if (!w.pacemaker.resources[domain].managed) return RebootCause::requested;
  if (w.stopping.contains(n) || w.pacemaker.nodes[index(n)].shuts_down) {
    return RebootCause::node_shut_down;
  }
  return w.controls[domain].nodes[index(n)].was_ill ? RebootCause::guest_failed
                                                    : RebootCause::unexplained;
}

template <PacemakerWorld W, class Run>
void note_action_end(W& w, unsigned domain, NodeId n, const Run& run, bool has_failed) {
  const pacemaker::Op op = run.method;
  auto& control = w.controls[domain];
  GuestOnNode& here = control.nodes[index(n)];
  const bool migrates = op == pacemaker::Op::migrate_to || op == pacemaker::Op::migrate_from;
  const bool had_failed = w.pacemaker.cells[domain][index(n)].failure != pacemaker::Failure::none;
  if (!has_failed) {
    if (op == pacemaker::Op::start || op == pacemaker::Op::probe) control.was_disturbed = false;
  } else if (migrates) {
    // No hold takes back the recovery of a guest that its monitor has just found failed.
    if (had_failed && here.failure == RebootCause::guest_failed) return;
    // A hold promises that this failure costs no reboot, unless the stop was already sent.
    here.failure =
        is_ours(control.hold) ? RebootCause::unexplained : cause_without_hold(w, domain, n, run);
    if (awaits_stop(w.pacemaker.cells[domain][index(n)])) {
      here.failure = RebootCause::interrupted_migration;
    }
  } else if (!had_failed) {
    const bool is_killed_probe = run.killed && op == pacemaker::Op::probe;
    here.failure =
        here.was_ill && !is_killed_probe ? RebootCause::guest_failed : RebootCause::failed_action;
  } else if (here.was_ill && op == pacemaker::Op::monitor) {
    here.failure = RebootCause::guest_failed;
  }
}

// A hold ends although Pacemaker remembers the failed migration: by hand, or for a lost node.
template <unsigned Nodes>
void excuse_hold(ControlOf<Nodes>& control, RebootCause cause) {
  control.fencing = RebootCause::none;
  for (GuestOnNode& on_node : control.nodes) {
    if (on_node.failure == RebootCause::unexplained) on_node.failure = cause;
  }
}

template <PacemakerWorld W>
NodeSet migration_sources(const W& w, unsigned domain) {
  NodeSet sources;
  for (const NodeId n : NodeSet::first(w.node_count)) {
    const pacemaker::Cell& cell = w.pacemaker.cells[domain][index(n)];
    const bool is_source =
        cell.migrate_to.result != pacemaker::Result::none &&
        cell.migrate_to.order > std::max(cell.stop.order, cell.migrate_from.order);
    if (is_source) sources = sources.with(n);
  }
  return sources;
}

template <PacemakerWorld W>
RebootCause cause_of_stop(const W& w, unsigned domain, NodeId n) {
  const auto& p = w.pacemaker;
  const unsigned side = p.nodes[index(n)].side;
  const pacemaker::Resource& resource = p.resources[domain];
  const pacemaker::Status status = pacemaker::status_of(p, side, resource_at(domain));
  const pacemaker::Cell& cell = p.cells[domain][index(n)];
  HealthyStop stop{
      .is_disabled = !resource.enabled,
      .is_quorate = p.parts[side].quorate,
      .node_was_lost = cell.role == pacemaker::Role::unknown && cell.seen != cell.role,
      .was_found_after_restart = cell.found,
      .was_migrating = !migration_sources(w, domain).empty() || status.forced.contains(n),
      .was_disturbed = w.controls[domain].was_disturbed,
      .is_active_elsewhere = !status.active.without(n).empty(),
      .node_shuts_down = p.nodes[index(n)].shuts_down,
      .can_migrate = resource.config.allow_migrate && p.plans[side][domain].chosen != NodeId::none};
  for (const NodeId other : NodeSet::first(w.node_count)) {
    const bool has_failed = p.cells[domain][index(other)].failure != pacemaker::Failure::none;
    // A migrate_to that nothing completed counts again once fencing has erased what followed it.
    const bool is_stale = !has_failed && other != n && status.failed.contains(other);
    if (is_stale && stop.failure == RebootCause::none) {
      stop.failure = RebootCause::interrupted_migration;
    }
    const RebootCause cause = w.controls[domain].nodes[index(other)].failure;
    // That the guest is not on another node says nothing against it.
    const bool counts =
        other == n || (cause != RebootCause::guest_failed && stop.failure == RebootCause::none);
    // Nor does a held migration from a node where Pacemaker has since found it off.
    const bool is_past = other != n && cause == RebootCause::unexplained &&
                         p.cells[domain][index(other)].role == pacemaker::Role::stopped;
    if (has_failed && counts && !is_past) stop.failure = cause;
  }
  return cause_of(stop);
}

// After every choice. A stop that has to wait is judged by what Pacemaker knew when it sent it.
template <PacemakerWorld W>
void note_circumstances(W& w, unsigned domain) {
  for (const NodeId n : NodeSet::first(w.node_count)) {
    GuestOnNode& here = w.controls[domain].nodes[index(n)];
    here.was_ill |= !is_well_on(w.domains[domain], n);
    const bool takes_part = w.pacemaker.nodes[index(n)].side != pacemaker::no_side;
    if (!takes_part || !awaits_stop(w.pacemaker.cells[domain][index(n)])) {
      here.queued_stop = RebootCause::none;
    } else if (here.queued_stop == RebootCause::none) {
      here.queued_stop = cause_of_stop(w, domain, n);
    }
  }
}

template <PacemakerWorld W>
void note_stop(const W& w, unsigned domain, NodeId n, Deeds& deeds) {
  if (!is_healthy_on(w.domains[domain], n)) return;
  const RebootCause queued = w.controls[domain].nodes[index(n)].queued_stop;
  const bool is_explained = queued != RebootCause::none && queued != RebootCause::unexplained;
  note_reboot(deeds, domain, n, is_explained ? queued : cause_of_stop(w, domain, n));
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
    if (!node.has_left) cause = has_failed_stop ? RebootCause::fenced : RebootCause::node_lost;
    note_reboot(deeds, domain, n, cause);
  }
}

// Before a request of a reconcile or an adoption is carried out.
template <PacemakerWorld W>
void note_service_call(const W& w, unsigned domain, const Call& call, Deeds& deeds) {
  const bool acts = call.asked == Asked::act;
  if (acts && verb_of(call) == Verb::create) {
    note_harm(deeds, domain, {Violation::booted_by_adoption, call.node});
  }
  const bool stops = call.asked == Asked::shutdown || (acts && verb_of(call) == Verb::destroy);
  if (stops && is_healthy_on(w.domains[domain], call.node)) {
    note_reboot(deeds, domain, call.node, RebootCause::unexplained);
  }
}

}  // namespace xvm::sim
