// What the simulated Pacemaker records of a guest: the counterpart of
// agent/pacemaker/resource_history.cpp.
//
//   if (is_ours(hold_of(world, 0)) && has_traces(world.pacemaker, side, 0)) ...
#pragma once

#include "fakes/pacemaker/step.hpp"
#include "model/node/constraint.hpp"
#include "model/node/guest_facts.hpp"
#include "sim/world/world.hpp"

namespace xvm::sim {

constexpr pacemaker::ResourceId resource_at(std::size_t i) {
  return static_cast<pacemaker::ResourceId>(i);
}

template <PacemakerWorld W>
node::Hold hold_of(const W& w, unsigned domain) {
  if (w.pacemaker.resources[domain].managed) return node::Hold::none;
  return is_set_by_us(w.controls[domain].hold) ? w.controls[domain].hold : node::Hold::foreign;
}

template <PacemakerWorld W>
node::GuestFacts node_facts(const W& w, unsigned side, NodeSet active) {
  const auto& p = w.pacemaker;
  node::GuestFacts g{.active = active.bits(), .members = pacemaker::members(p, side).bits()};
  for (const NodeId n : NodeSet::first(w.node_count)) {
    const jobs::Nodes bit = NodeSet::of(n).bits();
    if (pacemaker::is_unclean(p, n)) g.unclean |= bit;
    if (p.nodes[index(n)].standby) g.in_standby |= bit;
  }
  return g;
}

template <PacemakerWorld W>
node::Place place_of(const W& w, unsigned side, NodeSet active) {
  return node_facts(w, side, active).place();
}

constexpr bool has_action(const pacemaker::Plan& plan) {
  return !plan.blocked &&
         (plan.start != pacemaker::Progress::none || !(plan.stops | plan.stops_implied).empty());
}

template <PacemakerWorld W>
bool is_drained(const W& w, unsigned side, unsigned domain) {
  const auto& p = w.pacemaker;
  node::GuestFacts g =
      node_facts(w, side, pacemaker::status_of(p, side, resource_at(domain)).active);
  g.banned = p.resources[domain].bans.bits();
  return g.is_drained();
}

template <PacemakerWorld W>
node::Constraint constraint_of(const W& w, unsigned domain) {
  if (w.pacemaker.resources[domain].preferred == NodeId::none) return node::Constraint::none;
  const node::Constraint own = w.controls[domain].constraint;
  return is_ours(own) ? own : node::Constraint::foreign;
}

// "Starting", "Stopping" or "Migrating".
template <PacemakerWorld W>
bool is_pending(const W& w, unsigned side, unsigned domain) {
  for (const NodeId n : w.pacemaker.parts[side].members) {
    const pacemaker::Op op = w.pacemaker.cells[domain][index(n)].running;
    if (op != pacemaker::Op::none && !is_probe(op)) return true;
  }
  return false;
}

template <class State, class Which>
bool has_history(const State& p, unsigned side, unsigned domain, const Which& which) {
  for (const NodeId n : pacemaker::members(p, side)) {
    if (which(p.cells[domain][index(n)])) return true;
  }
  return false;
}

template <class State>
bool is_unprobed(const State& p, unsigned side, unsigned domain) {
  return has_history(p, side, domain, [](const pacemaker::Cell& cell) {
    return cell.role == pacemaker::Role::unknown;
  });
}

template <class State>
bool has_pending_action(const State& p, unsigned side, unsigned domain) {
  return has_history(p, side, domain, [](const pacemaker::Cell& cell) {
    return cell.running != pacemaker::Op::none && cell.running != pacemaker::Op::monitor;
  });
}

template <class State>
bool has_failed_migration(const State& p, unsigned domain) {
  return std::ranges::any_of(p.cells[domain], [](const pacemaker::Cell& cell) {
    return cell.migrate_to.result == pacemaker::Result::failed ||
           cell.migrate_from.result == pacemaker::Result::failed;
  });
}

template <class State>
bool has_traces(const State& p, unsigned side, unsigned domain) {
  const pacemaker::Status status = pacemaker::status_of(p, side, resource_at(domain));
  return !status.failed.empty() || status.active.size() > 1 ||
         has_history(p, side, domain, [](const pacemaker::Cell& cell) {
           return cell.failure != pacemaker::Failure::none ||
                  cell.migrate_to.result != pacemaker::Result::none ||
                  cell.migrate_from.result != pacemaker::Result::none;
         });
}

template <class State>
bool is_migrating(const State& p, unsigned side, unsigned domain) {
  return has_history(p, side, domain, [](const pacemaker::Cell& cell) {
    const auto later = std::max({cell.stop.order, cell.start.order, cell.migrate_from.order});
    return cell.running == pacemaker::Op::migrate_to ||
           (cell.migrate_to.result != pacemaker::Result::none && cell.migrate_to.order > later);
  });
}

// Afterwards Pacemaker only knows that the guest runs on these nodes, and has no migration of
// another guest that lacks only its stop.
template <class State>
void erase_failures(State& p, unsigned domain, NodeSet nodes) {
  for (const NodeId n : NodeSet::first(p.cluster.node_count)) {
    const pacemaker::Role role =
        nodes.contains(n) ? pacemaker::Role::started : pacemaker::Role::stopped;
    p.cells[domain][index(n)] = {.role = role, .seen = role};
  }
  const unsigned side = p.nodes[index(*nodes.begin())].side;
  for (unsigned d = 0; d < State::resource_capacity && side != pacemaker::no_side; ++d) {
    if (!p.resources[d].config.exists) continue;
    for (const NodeId n : pacemaker::status_of(p, side, resource_at(d)).dangling) {
      p.cells[d][index(n)] = {.role = pacemaker::Role::stopped, .seen = pacemaker::Role::stopped};
    }
  }
}

}  // namespace xvm::sim
