// The resources of the simulated Pacemaker as model/node/dependency_hold.hpp sees them: the
// counterpart of agent/pacemaker/hold_graph.cpp and migration_targets.cpp. The guests come first,
// then an address for each, then the storage.
//
//   HoldGraph<W> holds(world, side);
//   holds.read_status(world.pacemaker);
//   holds.forecast_release(world.pacemaker);
#pragma once

#include "model/node/left_behind.hpp"
#include "sim/world/nodes.hpp"
#include "sim/world/resource_history.hpp"

namespace xvm::sim {

// Calls use(dependency).
template <PacemakerWorld W, class Use>
void list_dependencies(const W& w, const Use& use) {
  const std::size_t count = w.domain_count;
  for (std::size_t d = 0; d < count; ++d) {
    const pacemaker::ResourceConfig& c = w.pacemaker.resources[d].config;
    const node::Tie order = c.has_optional_orders ? node::Tie::optional_order : node::Tie::order;
    for (unsigned k = 0; k < c.order_count; ++k) use({d, pacemaker::index(c.after[k]), order});
    for (unsigned k = 0; k < c.colocation_count; ++k) {
      const pacemaker::Colocation& x = c.colocations[k];
      if (x.score >= pacemaker::infinity) use({d, pacemaker::index(x.with), node::Tie::colocation});
    }
    if (c.has_address) {
      use({count + d, d, node::Tie::colocation});
      use({count + d, d, node::Tie::order});
    }
    if (c.needs_storage) use({d, 2 * count, node::Tie::colocation});
  }
}

template <PacemakerWorld W>
bool has_dependencies(const W& w, unsigned domain) {
  bool found = false;
  list_dependencies(w, [&](node::Dependency d) {
    found |= node::has_dependencies({&d, 1}, domain);
  });
  return found;
}

template <PacemakerWorld W>
bool has_dependency_holds(const W& w) {
  for (unsigned d = 0; d < w.domain_count; ++d) {
    const node::Hold hold = hold_of(w, d);
    if (hold == node::Hold::dependency || (is_ours(hold) && has_dependencies(w, d)) ||
        !w.pacemaker.resources[d].address_managed) {
      return true;
    }
  }
  return !w.pacemaker.storage.managed;
}

template <PacemakerWorld W>
class HoldGraph {
 public:
  using State = decltype(W::pacemaker);

  HoldGraph(const W& w, unsigned side) : w_(w), side_(side), count_(w.domain_count) {
    list_dependencies(w, [this](node::Dependency d) { dependencies_[dependency_count_++] = d; });
    for (std::size_t i = 0; i <= 2 * count_; ++i) resources_[i].hold = hold_in_world(i);
  }

  node::DependencyGraph graph() {
    NodeSet standby;
    for (const NodeId n : NodeSet::first(w_.pacemaker.cluster.node_count)) {
      if (w_.pacemaker.nodes[index(n)].standby && is_member(n)) standby = standby.with(n);
    }
    return {{resources_.data(), 2 * count_ + 1},
            {dependencies_.data(), dependency_count_},
            standby.bits()};
  }
  node::ClusterResource& guest(std::size_t d) { return resources_[d]; }

  void read_status(const State& p, NodeSet leaving = {}) {
    for (unsigned d = 0; d < count_; ++d) {
      const pacemaker::Status status = pacemaker::status_of(p, side_, resource_at(d));
      node::ClusterResource& g = guest(d);
      place(g, status.active, leaving);
      place(address(d), set_of(p.resources[d].address), leaving);
      g.is_guest = true;
      g.is_unprobed = is_unprobed(p, side_, d);
      g.is_failed = !status.failed.empty() && g.place == node::Place::member;
      g.is_disabled = !p.resources[d].enabled;
      g.is_migrating = is_migrating(p, side_, d) || status.active.size() > 1;
      g.target_stops = has_history(p, side_, d, [&p](const pacemaker::Cell& cell) {
        return cell.running == pacemaker::Op::migrate_to && p.nodes[index(cell.target)].shuts_down;
      });
      g.is_settled = is_ours(g.hold) && g.place == node::Place::member && !g.is_unprobed &&
                     !has_pending_action(p, side_, d) && !has_traces(p, side_, d);
      g.has_refused = w_.controls[d].has_refused;
      g.is_pinned = constraint_of(w_, d) == node::Constraint::temporary;
    }
    place(storage(), p.storage.started, leaving);
    storage().is_forgettable = node::may_forget_instance({});
  }

  void forecast_release(State p) {
    for (unsigned d = 0; d < count_; ++d) {
      p.resources[d].managed = guest(d).hold != node::Hold::foreign;
      p.resources[d].address_managed = true;
      guest(d).stays_unmanaged =
          !p.resources[d].managed || pacemaker::status_of(p, side_, resource_at(d)).blocked;
    }
    forget_instances_left_behind(p);
    p.storage.managed = true;
    for_each_plan(p, [&](node::ClusterResource& r, NodeSet stops, bool starts, bool is_live) {
      r.stops_on = stops.bits();
      r.would_run = starts || (r.nodes != 0 && stops.empty());
      if (starts && (stops.empty() || &r == &storage())) r.planned = node::Planned::other;
      for (const NodeId n : stops) {
        r.planned = std::max(r.planned,
                             node::planned_by({.is_migration = is_live,
                                               .starts = starts,
                                               .node_is_member = is_member(n),
                                               .node_is_in_standby = p.nodes[index(n)].standby}));
      }
    });
    for (unsigned d = 0; d < count_; ++d) {
      for (const NodeId n : p.plans[side_][d].stops)
        guest(d).is_overfilled_if_held |= is_displaced(p, d, n);
    }
  }

  void forecast_hold(State p) {
    write_holds(p);
    for_each_plan(p, [&](node::ClusterResource& r, NodeSet stops, bool starts, bool is_live) {
      r.runs_if_held = starts || (r.nodes != 0 && stops.empty());
      r.stops_if_held = !(stops & pacemaker::members(p, side_)).empty() && !is_live;
    });
  }

  void write_holds(State& p) {
    for (unsigned d = 0; d < count_; ++d) {
      p.resources[d].managed = guest(d).hold == node::Hold::none;
      p.resources[d].address_managed = address(d).hold == node::Hold::none;
    }
    forget_instances_left_behind(p);
    p.storage.managed = storage().hold == node::Hold::none;
  }

 private:
  node::ClusterResource& address(std::size_t d) { return resources_[count_ + d]; }
  node::ClusterResource& storage() { return resources_[2 * count_]; }
  bool is_member(NodeId n) const { return pacemaker::is_online(w_.pacemaker, n, side_); }
  static NodeSet set_of(NodeId n) { return n == NodeId::none ? NodeSet{} : NodeSet::of(n); }

  node::Hold hold_in_world(std::size_t i) const {
    if (i < count_) return hold_of(w_, static_cast<unsigned>(i));
    const bool is_managed = i == 2 * count_ ? w_.pacemaker.storage.managed
                                            : w_.pacemaker.resources[i - count_].address_managed;
    return is_managed ? node::Hold::none : node::Hold::dependency;
  }

  void place(node::ClusterResource& r, NodeSet nodes, NodeSet leaving) const {
    r.nodes = nodes.bits();
    r.place = place_of(w_, side_, nodes);
    r.node_will_stop = !(nodes & leaving).empty();
    for (const NodeId n : nodes)
      r.node_stops |= is_member(n) && w_.pacemaker.nodes[index(n)].shuts_down;
  }

  // As displaced_guests() in model/placement/overfill.hpp, which allocates.
  bool is_displaced(const State& p, unsigned domain, NodeId n) const {
    if (p.cluster.placement == pacemaker::PlacementStrategy::by_count) return false;
    unsigned used = 0;
    bool is_outranked = false;
    for (unsigned d = 0; d < count_; ++d) {
      const pacemaker::Plan& plan = p.plans[side_][d];
      const pacemaker::ResourceConfig& config = p.resources[d].config;
      const bool is_here = (resources_[d].nodes & NodeSet::of(n).bits()) != 0;
      const bool starts =
          has_action(plan) && plan.start != pacemaker::Progress::none && plan.node == n;
      is_outranked |= starts && !is_here && config.priority > p.resources[domain].config.priority;
      if (d == domain || starts || (is_here && !plan.stops.contains(n))) used += config.memory;
    }
    return is_outranked && used > p.nodes[index(n)].memory;
  }

  static void forget_instances_left_behind(State& p) {
    if (p.storage.managed || !node::may_forget_instance({})) return;
    for (const NodeId n : NodeSet(p.storage.started)) {
      if (p.nodes[index(n)].has_left) p.storage.started = p.storage.started.without(n);
    }
  }

  // Calls use(resource, nodes where it stops, whether it starts, whether that is a migration).
  template <class Use>
  void for_each_plan(State& p, const Use& use) {
    using pacemaker::Progress;
    pacemaker::plan_all(p, side_);
    for (unsigned d = 0; d < count_; ++d) {
      const pacemaker::Plan& plan = p.plans[side_][d];
      const bool acts = has_action(plan);
      use(guest(d), acts ? plan.stops | plan.stops_implied : NodeSet{},
          acts && plan.start != Progress::none, plan.live);
      use(address(d),
          plan.address_stop == Progress::none ? NodeSet{} : set_of(p.resources[d].address),
          plan.address_start != Progress::none, false);
    }
    use(storage(), p.parts[side_].storage_stops, !p.parts[side_].storage_starts.empty(), false);
  }

  static constexpr std::size_t most_of_a_guest =
      pacemaker::max_orders + pacemaker::max_colocations + 3;

  const W& w_;
  unsigned side_;
  std::size_t count_;
  std::size_t dependency_count_ = 0;
  std::array<node::ClusterResource, 2 * W::domain_capacity + 1> resources_{};
  std::array<node::Dependency, most_of_a_guest * W::domain_capacity> dependencies_{};
};

// Returns whether there were any.
template <class State>
bool lift_health_bans(State& p) {
  bool had_bans = false;
  for (auto& r : p.resources) had_bans |= !std::exchange(r.health_bans, {}).empty();
  return had_bans;
}

// As if that guest's hold had ended.
template <PacemakerWorld W>
auto without_hold(const W& w, unsigned side, unsigned domain) {
  auto p = w.pacemaker;
  if (is_set_by_us(hold_of(w, domain)) && has_dependency_holds(w)) {
    HoldGraph<W> holds(w, side);
    node::lift_holds(holds.graph(), domain);
    holds.write_holds(p);
  }
  p.resources[domain].managed = true;
  return p;
}

// Where a pin would make it migrate, without moving another guest.
template <class State>
NodeSet migration_targets(State p, unsigned side, unsigned domain) {
  pacemaker::plan_all(p, side);
  NodeSet nodes;
  for (const NodeId n : pacemaker::members(p, side)) {
    State pinned = p;
    pinned.resources[domain].preferred = n;
    pacemaker::plan_all(pinned, side);
    const auto is_undisturbed = [](const pacemaker::Plan& with, const pacemaker::Plan& without) {
      return with.stops.empty() ||
             (!without.stops.empty() && with.live == without.live && with.start == without.start);
    };
    const pacemaker::Plan& own = pinned.plans[side][domain];
    if (own.live && own.node == n &&
        std::ranges::equal(pinned.plans[side], p.plans[side], is_undisturbed))
      nodes = nodes.with(n);
  }
  return nodes;
}

}  // namespace xvm::sim
