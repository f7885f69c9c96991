// What the node controller reads in the simulated Pacemaker: the counterpart of
// agent/service/guest_status.cpp.
//
//   if (const auto view = guest_view(world, 0, NodeId{1})) next_task(*view, memory, now_s);
#pragma once

#include "sim/world/cluster_pacemaker.hpp"
#include "sim/world/stop_refusal.hpp"

#include <bit>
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
    if (other == domain) continue;
    if (w.controls[other].job.is_overdue) return true;
    if (!w.pacemaker.resources[other].managed) continue;
    const pacemaker::Status status = pacemaker::status_of(w.pacemaker, side, resource_at(other));
    if (!status.failed.empty() && !status.blocked) return true;
  }
  return false;
}

template <PacemakerWorld W>
NodeSet with_other_blocked(const W& w, unsigned domain, NodeSet nodes) {
  NodeSet found;
  for (const NodeId n : nodes) {
    for (unsigned d = 0; d < w.domain_count; ++d) {
      if (d != domain && w.pacemaker.cells[d][index(n)].failure == pacemaker::Failure::block)
        found = found.with(n);
    }
  }
  return found;
}

template <PacemakerWorld W>
node::GuestFacts guest_facts(const W& w, unsigned side, unsigned domain,
                             const pacemaker::Status& status) {
  const pacemaker::Resource& resource = w.pacemaker.resources[domain];
  node::GuestFacts g = node_facts(w, side, status.active);
  g.banned = resource.bans.bits();
  g.with_other_blocked = with_other_blocked(w, domain, status.active).bits();
  g.is_managed = resource.managed;
  g.is_blocked = status.blocked;
  g.is_failed = !status.failed.empty();
  g.is_disabled = !resource.enabled;
  g.hold = hold_of(w, domain);
  g.constraint = constraint_of(w, domain);
  g.is_restarting = w.controls[domain].is_restarting;
  g.has_refused = w.controls[domain].has_refused;
  g.has_dependencies = is_ours(g.hold) && has_dependencies(w, domain);
  return g;
}

// What all nodes of one side read of a guest.
struct SideStatus {
  unsigned side = pacemaker::no_side;
  node::GuestFacts facts{};
  bool is_pending = false;
};

// Nothing: this node takes no part in the cluster, or has never heard of the guest. `known` is of
// this guest in this state of the world, and spares the next node of that side the same reading.
template <PacemakerWorld W>
std::optional<node::GuestView> guest_view(const W& w, unsigned domain, NodeId self,
                                          SideStatus& known) {
  const auto& p = w.pacemaker;
  const unsigned side = p.nodes[index(self)].side;
  node::LocalHistory history = w.controls[domain].nodes[index(self)].history;
  const bool is_known = history.is_known || w.controls[domain].has_refused;
  if (!is_known || !in_touch(w, self) || !pacemaker::is_online(p, self, side)) return {};
  if (known.side != side) {
    known = {side, guest_facts(w, side, domain, pacemaker::status_of(p, side, resource_at(domain))),
             is_pending(w, side, domain)};
  }
  const pacemaker::Cell& cell = p.cells[domain][index(self)];
  history.is_sending = cell.running == pacemaker::Op::migrate_to;
  return node::guest_view(
      known.facts, {.self = NodeSet::of(self).bits(),
                    .placement = known.facts.active,
                    .member_count = static_cast<std::size_t>(std::popcount(known.facts.members)),
                    .is_pending = known.is_pending,
                    .has_failed_here = cell.start_failed || cell.fail_count != 0,
                    .is_banned_here = is_banned_by_failures(cell, p.resources[domain].config),
                    .others_wait = history.is_sending && others_wait(w, side, domain),
                    .job = w.controls[domain].job,
                    .local = history});
}

template <PacemakerWorld W>
std::optional<node::GuestView> guest_view(const W& w, unsigned domain, NodeId self) {
  SideStatus known;
  return guest_view(w, domain, self, known);
}

template <PacemakerWorld W>
node::ResourceStatus resource_status(const W& w, unsigned domain, const TaskProcess& task) {
  const auto& p = w.pacemaker;
  const unsigned side = p.nodes[index(task.host)].side;
  const pacemaker::Resource& resource = p.resources[domain];
  const pacemaker::Status status = pacemaker::status_of(p, side, resource_at(domain));
  const pacemaker::Plan plan = pacemaker::plan_for(p, side, resource_at(domain));
  const NodeId target = task.run.stage == node::Stage::beginning ? task.target : resource.preferred;
  node::ResourceStatus s = node::resource_status(
      guest_facts(w, side, domain, status),
      {.target = jobs::only(static_cast<jobs::Node>(target)),
       .is_quorate = may_act(w, side),
       .is_busy = !plan.probes.empty() || has_pending_action(p, side, domain),
       .has_action = has_action(plan),
       .is_stalled =
           plan.live && plan.migrate_to == pacemaker::Progress::none && !p.parts[side].busy,
       .has_traces = has_traces(p, side, domain),
       .has_unfinished_stop = has_unfinished_stop(w, domain),
       .holds_are_outdated = has_dependency_holds(w) && revised_holds(w, task.host).has_changed()});
  s.must_shut_down = s.place == node::Place::left && has_dependency_holds(w) &&
                     must_shut_down(w, task.host, domain);
  return s;
}

template <PacemakerWorld W>
pacemaker::Plan plan_if_managed(const W& w, unsigned side, unsigned domain) {
  return pacemaker::plan_for(without_hold(w, side, domain), side, resource_at(domain));
}

template <PacemakerWorld W>
bool would_move_without_pins(const W& w, unsigned side, unsigned domain) {
  auto p = without_hold(w, side, domain);
  bool had_pins = false;
  for (unsigned d = 0; d < w.domain_count; ++d) {
    if (!w.pacemaker.resources[d].managed || constraint_of(w, d) != node::Constraint::temporary)
      continue;
    p.resources[d].preferred = NodeId::none;
    had_pins = true;
  }
  return had_pins && has_action(plan_for(p, side, resource_at(domain)));
}

template <PacemakerWorld W>
bool release_shuts_down_other(const W& w, unsigned side, unsigned domain) {
  auto p = without_hold(w, side, domain);
  pacemaker::plan_all(p, side);
  for (unsigned d = 0; d < w.domain_count; ++d) {
    const pacemaker::Plan& plan = p.plans[side][d];
    if (w.pacemaker.resources[d].managed && !plan.stops.empty() && !plan.live) return true;
  }
  return false;
}

template <PacemakerWorld W>
NodeSet alternatives_to(NodeId chosen, const W& w, unsigned side, unsigned domain) {
  const NodeSet nodes = migration_targets(without_hold(w, side, domain), side, domain);
  return chosen != NodeId::none && nodes == NodeSet::of(chosen) ? NodeSet{} : nodes;
}

template <PacemakerWorld W>
bool would_go_back(const W& w, unsigned side, unsigned domain) {
  auto changed = w.pacemaker;
  const NodeId target = std::exchange(changed.resources[domain].preferred, NodeId::none);
  const pacemaker::Plan plan = pacemaker::plan_for(changed, side, resource_at(domain));
  return has_action(plan) && plan.chosen != NodeId::none && plan.chosen != target;
}

}  // namespace xvm::sim
