#include "model/node/left_behind.hpp"

#include <algorithm>

namespace xvm::node {
namespace {

bool would_fence(const ClusterResource& r, std::uint64_t nodes) {
  return !r.is_guest && !r.is_forgettable && (r.nodes & nodes) != 0;
}

// While Corosync runs on that node, Pacemaker does not fence it, and the resource stays there.
bool moves_by_fencing(const ClusterResource& r, std::uint64_t nodes) {
  return would_fence(r, nodes) && (r.stops_on & nodes) != 0;
}

// No other guest gains by the shutdown of one whose only ties are to storage that runs everywhere,
// or to an address that cannot move.
bool may_be_in_the_way(DependencyGraph graph, std::size_t guest) {
  const ClusterResource& g = graph.resources[guest];
  const auto ties_it = [&](const Dependency& d) {
    if (d.tie == Tie::optional_order || (d.dependent != guest && d.needed != guest)) return false;
    const ClusterResource& other = graph.resources[d.dependent == guest ? d.needed : d.dependent];
    if (would_fence(other, g.nodes)) return false;
    return d.needed == guest || !other.is_forgettable || other.planned == Planned::other;
  };
  const auto needs_fencing = [&](const ClusterResource& r) { return moves_by_fencing(r, g.nodes); };
  return is_left_behind(g) && (std::ranges::any_of(graph.dependencies, ties_it) ||
                               std::ranges::any_of(graph.resources, needs_fencing));
}

bool serves_guest_in_the_way(DependencyGraph graph, const ClusterResource& r) {
  for (std::size_t i = 0; i < graph.resources.size(); ++i) {
    if (!may_be_in_the_way(graph, i)) continue;
    find_relations(graph, i);
    if (r.relation != Relation::none) return true;
  }
  return false;
}

// Of those that need a guest, directly or not. An address on its node does not count.
enum class Dependents : std::uint8_t { none, stopped, active };

// Also gives them Relation::dependent.
Dependents dependents_of(DependencyGraph graph, std::size_t guest) {
  for (ClusterResource& r : graph.resources) r.relation = Relation::none;
  graph.resources[guest].relation = Relation::needed;
  const auto leads_further = [&](const Dependency& d) {
    const ClusterResource& r = graph.resources[d.dependent];
    // Without an order, a guest that has gone ahead runs on during the reboot.
    if (d.tie == Tie::colocation && r.is_guest && r.place == Place::member) return false;
    return d.tie != Tie::optional_order && graph.resources[d.needed].relation != Relation::none &&
           r.relation == Relation::none;
  };
  Dependents found = Dependents::none;
  for (;;) {
    const auto next = std::ranges::find_if(graph.dependencies, leads_further);
    if (next == graph.dependencies.end()) return found;
    ClusterResource& r = graph.resources[next->dependent];
    r.relation = Relation::dependent;
    if (would_fence(r, graph.resources[guest].nodes)) continue;
    if (r.nodes != 0 || r.is_unprobed) found = Dependents::active;
    if (r.would_run) found = std::max(found, Dependents::stopped);
  }
}

bool depends_on(DependencyGraph graph, std::size_t guest, std::size_t other) {
  return dependents_of(graph, other) == Dependents::active &&
         graph.resources[guest].relation == Relation::dependent;
}

// It has no address, and needs nothing but storage that already runs everywhere.
bool boots_by_itself(DependencyGraph graph, std::size_t guest) {
  return std::ranges::all_of(graph.dependencies, [&](const Dependency& d) {
    if (d.tie == Tie::optional_order) return true;
    if (d.needed == guest) return graph.resources[d.dependent].nodes == 0;
    const ClusterResource& needed = graph.resources[d.needed];
    return d.dependent != guest || (needed.is_forgettable && needed.planned != Planned::other);
  });
}

// Otherwise a healthy guest would stay down, or lose its address, in place of the failed one.
bool would_run_again(DependencyGraph graph, std::size_t guest) {
  const ClusterResource& g = graph.resources[guest];
  find_relations(graph, guest);
  return std::ranges::all_of(graph.resources, [&](const ClusterResource& r) {
    const bool would_stop = &r == &g || (r.relation != Relation::none && would_fence(r, g.nodes));
    return !would_stop || r.would_run || r.is_disabled;
  });
}

bool can_shut_down(DependencyGraph graph, std::size_t guest) {
  return dependents_of(graph, guest) != Dependents::active && would_run_again(graph, guest);
}

bool shutdown_would_help(DependencyGraph graph) {
  const std::uint64_t nodes = nodes_left_behind(graph);
  // Such a hold keeps its own dependents down for a few seconds.
  const auto is_unsettled = [](const ClusterResource& r) {
    return is_ours(r.hold) && (r.place == Place::left ? r.is_unprobed : !r.is_settled);
  };
  if (std::ranges::any_of(graph.resources, is_unsettled)) return false;
  return std::ranges::any_of(graph.resources, [&](const ClusterResource& r) {
    if (!r.would_run || r.is_unprobed) return false;
    // The address of a guest that has booted elsewhere, for example.
    const bool cannot_follow = r.hold == Hold::dependency && moves_by_fencing(r, nodes) &&
                               !serves_guest_in_the_way(graph, r);
    const bool stays_failed = r.is_failed && r.stops_on != 0 && !r.stops_if_held;
    return !r.runs_if_held || stays_failed || cannot_follow;
  });
}

}  // namespace

bool is_left_behind(const ClusterResource& r) {
  return r.is_guest && is_set_by_us(r.hold) && r.place == Place::left;
}

std::uint64_t nodes_left_behind(DependencyGraph graph) {
  std::uint64_t nodes = 0;
  for (const ClusterResource& r : graph.resources) {
    if (is_left_behind(r)) nodes |= r.nodes;
  }
  return nodes;
}

bool needs_reboot(DependencyGraph graph, std::size_t guest) {
  if (!may_be_in_the_way(graph, guest) || !can_shut_down(graph, guest)) return false;
  const bool helps_by_itself = dependents_of(graph, guest) == Dependents::stopped;
  // The forecast takes all of them for off.
  for (std::size_t other = 0; other < graph.resources.size(); ++other) {
    if (other == guest || !may_be_in_the_way(graph, other)) continue;
    if (!boots_by_itself(graph, guest) || depends_on(graph, guest, other)) return false;
    if (!helps_by_itself && !can_shut_down(graph, other)) return false;
  }
  return shutdown_would_help(graph);
}

void revise_holds_left_behind(DependencyGraph graph) {
  const std::uint64_t nodes = nodes_left_behind(graph);
  for (ClusterResource& r : graph.resources) {
    if (r.was_held && would_fence(r, nodes)) r.hold = Hold::dependency;
  }
}

}  // namespace xvm::node
