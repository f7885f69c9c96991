// What the node controller reads in the simulated Pacemaker: the counterpart of
// agent/service/guest_status.cpp.
//
//   if (const auto view = guest_view(world, 0, NodeId{1})) next_task(*view, memory, now_s);
#pragma once

#include "sim/world/cluster_pacemaker.hpp"
#include "sim/world/stop_refusal.hpp"

#include <optional>

namespace xvm::sim {

// "Starting", "Stopping" or "Migrating".
template <PacemakerWorld W>
bool is_pending(const W& w, unsigned side, unsigned domain) {
  for (const NodeId n : w.pacemaker.parts[side].members) {
    const pacemaker::Op op = w.pacemaker.cells[domain][index(n)].running;
    if (op != pacemaker::Op::none && !is_probe(op)) return true;
  }
  return false;
}

template <PacemakerWorld W>
bool is_calm(const W& w, NodeId self) {
  for (unsigned domain = 0; domain < w.domain_count; ++domain) {
    if (is_pending(w, w.pacemaker.nodes[index(self)].side, domain)) return false;
  }
  return true;
}

template <PacemakerWorld W>
bool others_wait(const W& w, unsigned side, unsigned domain) {
  for (const NodeId n : NodeSet::first(w.node_count)) {
    if (pacemaker::is_unclean(w.pacemaker, n)) return true;
  }
  for (unsigned other = 0; other < w.domain_count; ++other) {
    if (other == domain || !w.pacemaker.resources[other].managed) continue;
    const pacemaker::Status status = pacemaker::status_of(w.pacemaker, side, resource_at(other));
    if (!status.failed.empty() && !status.blocked) return true;
  }
  return false;
}

template <PacemakerWorld W>
bool node_cannot_stop(const W& w, unsigned domain, NodeSet active) {
  for (const NodeId n : active) {
    for (unsigned d = 0; w.pacemaker.nodes[index(n)].shuts_down && d < w.domain_count; ++d) {
      if (d != domain && w.pacemaker.cells[d][index(n)].failure == pacemaker::Failure::block)
        return true;
    }
  }
  return false;
}

// Of one guest in one state of the world, for each side that was asked.
using KnownStatus = std::array<std::optional<pacemaker::Status>, pacemaker::sides>;

// Nothing: this node takes no part in the cluster, or has never heard of the guest.
template <PacemakerWorld W>
std::optional<node::GuestView> guest_view(const W& w, unsigned domain, NodeId self,
                                          KnownStatus& known) {
  const auto& p = w.pacemaker;
  const unsigned side = p.nodes[index(self)].side;
  node::LocalHistory history = w.controls[domain].nodes[index(self)].history;
  const bool is_known = history.is_known || w.controls[domain].has_refused;
  if (!is_known || !in_touch(w, self) || !pacemaker::is_online(p, self, side)) return {};
  std::optional<pacemaker::Status>& of_side = known[side];
  if (!of_side) of_side = pacemaker::status_of(p, side, resource_at(domain));
  const pacemaker::Status& status = *of_side;
  const pacemaker::Cell& cell = p.cells[domain][index(self)];
  history.is_sending = cell.running == pacemaker::Op::migrate_to;
  return node::GuestView{
      .place = place_of(w, side, status.active),
      .nodes = status.active.bits(),
      .members = static_cast<std::size_t>(pacemaker::members(p, side).size()),
      .is_here = status.active.contains(self),
      .is_elsewhere = !status.active.without(self).empty(),
      .is_managed = p.resources[domain].managed && !status.blocked,
      .is_blocked = status.blocked,
      .is_pending = is_pending(w, side, domain),
      .is_failed = !status.failed.empty(),
      .is_disabled = !p.resources[domain].enabled,
      .is_restarting = w.controls[domain].is_restarting,
      .is_in_standby = p.nodes[index(self)].standby,
      .has_failed_here = cell.start_failed || cell.fail_count != 0,
      .is_banned_here = is_banned_by_failures(cell, p.resources[domain].config),
      .others_wait = history.is_sending && others_wait(w, side, domain),
      .node_cannot_stop = node_cannot_stop(w, domain, status.active),
      .hold = hold_of(w, domain),
      .has_constraint = is_ours(w.controls[domain].constraint),
      .has_refused = w.controls[domain].has_refused,
      .has_dependencies = is_ours(hold_of(w, domain)) && has_dependencies(w, domain),
      .has_job = w.controls[domain].job.exists(),
      .job_is_ahead = w.controls[domain].job.excludes_tasks(),
      .local = history};
}

template <PacemakerWorld W>
std::optional<node::GuestView> guest_view(const W& w, unsigned domain, NodeId self) {
  KnownStatus known;
  return guest_view(w, domain, self, known);
}

template <PacemakerWorld W>
node::ResourceStatus resource_status(const W& w, unsigned domain, const TaskProcess& task) {
  const auto& p = w.pacemaker;
  const unsigned side = p.nodes[index(task.host)].side;
  const pacemaker::Resource& resource = p.resources[domain];
  const pacemaker::Status status = pacemaker::status_of(p, side, resource_at(domain));
  const pacemaker::Plan plan = pacemaker::plan_for(p, side, resource_at(domain));
  const NodeSet members = pacemaker::members(p, side);
  node::ResourceStatus s{.hold = hold_of(w, domain),
                         .constraint = constraint_of(w, domain),
                         .place = place_of(w, side, status.active),
                         .is_quorate = may_act(w, side),
                         .is_managed = resource.managed && !status.blocked,
                         .is_busy = !plan.probes.empty() || has_pending_action(p, side, domain),
                         .has_traces = has_traces(p, side, domain),
                         .is_multiple_active = status.active.size() > 1,
                         .is_disabled = !resource.enabled,
                         .is_restarting = w.controls[domain].is_restarting,
                         .has_refused = w.controls[domain].has_refused,
                         .has_unfinished_stop = has_unfinished_stop(w, domain),
                         .is_drained = is_drained(w, side, domain)};
  s.has_dependencies = is_ours(s.hold) && has_dependencies(w, domain);
  s.holds_are_outdated = has_dependency_holds(w) && revised_holds(w, task.host).has_changed();
  const bool is_half_way = status.active.size() > 1 && status.failed.empty();
  s.is_under_way = is_half_way || s.is_busy || has_action(plan);
  const NodeId target = task.run.stage == node::Stage::beginning ? task.target : resource.preferred;
  if (target == NodeId::none) return s;
  s.is_on_target = status.active == NodeSet::of(target);
  s.target_is_member = members.contains(target);
  s.target_takes_guests = !p.nodes[index(target)].standby && !p.nodes[index(target)].shuts_down;
  return s;
}

template <PacemakerWorld W>
pacemaker::Plan plan_if_managed(const W& w, unsigned side, unsigned domain) {
  return pacemaker::plan_for(without_hold(w, side, domain), side, resource_at(domain));
}

template <PacemakerWorld W>
NodeSet alternatives_to(NodeId chosen, const W& w, unsigned side, unsigned domain) {
  const NodeSet nodes = migration_targets(without_hold(w, side, domain), side, domain);
  return chosen == NodeId::none ? nodes : nodes.without(chosen);
}

template <PacemakerWorld W>
bool would_go_back(const W& w, unsigned side, unsigned domain) {
  auto changed = w.pacemaker;
  const NodeId target = std::exchange(changed.resources[domain].preferred, NodeId::none);
  const pacemaker::Plan plan = pacemaker::plan_for(changed, side, resource_at(domain));
  return has_action(plan) && plan.chosen != NodeId::none && plan.chosen != target;
}

}  // namespace xvm::sim
