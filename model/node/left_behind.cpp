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

// Gives Relation::dependent to all that is ordered after that guest.
void find_later_resources(DependencyGraph graph, std::size_t guest) {
  for (ClusterResource& r : graph.resources) r.relation = Relation::none;
  graph.resources[guest].relation = Relation::needed;
  const auto leads_further = [&](const Dependency& d) {
    return d.tie == Tie::order && graph.resources[d.needed].relation != Relation::none &&
           graph.resources[d.dependent].relation == Relation::none;
  };
  while (std::ranges::any_of(graph.dependencies, leads_further)) {
    for (const Dependency& d : graph.dependencies) {
      if (leads_further(d)) graph.resources[d.dependent].relation = Relation::dependent;
    }
  }
}

bool later_resources_can_restart(DependencyGraph graph, std::size_t guest) {
  find_later_resources(graph, guest);
  for (std::size_t i = 0; i < graph.resources.size(); ++i) {
    const ClusterResource& r = graph.resources[i];
    if (r.relation != Relation::dependent || r.nodes == 0) continue;
    const bool is_unmanaged = r.hold == Hold::foreign || r.stays_unmanaged || r.has_refused;
    const bool can_stop = is_left_behind(r) ? may_be_in_the_way(graph, i) : !is_unmanaged;
    if (!can_stop || !(r.would_run || r.is_disabled || r.is_failed)) return false;
  }
  return true;
}

// Otherwise a healthy guest would stay down, or lose its address, in place of the failed one.
bool all_would_run_again(DependencyGraph graph, std::uint64_t nodes) {
  for (std::size_t i = 0; i < graph.resources.size(); ++i) {
    const ClusterResource& r = graph.resources[i];
    const bool would_stop = may_be_in_the_way(graph, i);
    if (would_stop && !later_resources_can_restart(graph, i)) return false;
    if (r.would_run || r.is_disabled) continue;
    if (would_stop || (would_fence(r, nodes) && serves_guest_in_the_way(graph, r))) return false;
  }
  return true;
}

bool shutdown_would_help(DependencyGraph graph) {
  const std::uint64_t nodes = nodes_left_behind(graph);
  // Such a hold keeps its own dependents down for a few seconds.
  const auto is_unsettled = [](const ClusterResource& r) {
    return is_ours(r.hold) && (r.place == Place::left ? r.is_unprobed : !r.is_settled);
  };
  if (nodes == 0 || std::ranges::any_of(graph.resources, is_unsettled) ||
      !all_would_run_again(graph, nodes))
    return false;
  return std::ranges::any_of(graph.resources, [&](const ClusterResource& r) {
    if (!r.would_run || r.is_unprobed) return false;
    // The address of a guest that has booted elsewhere, for example.
    const bool cannot_follow = r.hold == Hold::dependency && moves_by_fencing(r, nodes) &&
                               !serves_guest_in_the_way(graph, r);
    const bool stays_failed = r.is_failed && r.stops_on != 0 && !r.stops_if_held;
    return !r.runs_if_held || stays_failed || cannot_follow;
  });
}

bool follows_guest_in_the_way(DependencyGraph graph, const ClusterResource& r) {
  for (std::size_t i = 0; i < graph.resources.size(); ++i) {
    if (!may_be_in_the_way(graph, i)) continue;
    find_later_resources(graph, i);
    if (r.relation == Relation::dependent) return true;
  }
  return false;
}

bool would_be_rebooted(DependencyGraph graph, std::size_t guest) {
  const ClusterResource& g = graph.resources[guest];
  if (is_left_behind(g)) return may_be_in_the_way(graph, guest);
  return g.is_guest && g.place == Place::member && !g.is_failed && !g.is_disabled &&
         follows_guest_in_the_way(graph, g);
}

bool must_make_way(DependencyGraph graph) {
  for (std::size_t i = 0; i < graph.resources.size(); ++i) {
    if (would_be_rebooted(graph, i) && !graph.resources[i].can_reboot) return false;
  }
  return shutdown_would_help(graph);
}

bool must_stop_first(const ClusterResource& r) {
  if (r.relation != Relation::dependent || r.nodes == 0) return false;
  // Under an asymmetrical order, Pacemaker lets a managed resource run on.
  return (r.is_guest && r.hold != Hold::none) || !r.runs_if_held;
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

bool needs_reboot_check(DependencyGraph graph, std::size_t guest) {
  return would_be_rebooted(graph, guest) && shutdown_would_help(graph);
}

bool must_shut_down(DependencyGraph graph, std::size_t guest) {
  if (!may_be_in_the_way(graph, guest) || !must_make_way(graph)) return false;
  find_later_resources(graph, guest);
  return std::ranges::none_of(graph.resources, must_stop_first);
}

void revise_holds_left_behind(DependencyGraph graph) {
  const std::uint64_t nodes = nodes_left_behind(graph);
  for (ClusterResource& r : graph.resources) {
    if (r.was_held && would_fence(r, nodes)) r.hold = Hold::dependency;
  }
  if (!must_make_way(graph)) return;
  for (ClusterResource& r : graph.resources) {
    const bool can_stop = is_set_by_us(r.hold) && (r.nodes & nodes) == 0 && !r.has_refused;
    if (can_stop && follows_guest_in_the_way(graph, r)) r.hold = Hold::none;
  }
}

}  // namespace xvm::node
