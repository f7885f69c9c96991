#include "model/node/dependency_hold.hpp"

#include "model/node/left_behind.hpp"

#include <bit>

namespace xvm::node {
namespace {

bool may_be_active(const ClusterResource& r) { return r.nodes != 0 || r.is_unprobed; }

bool is_held_as_dependent(const ClusterResource& r, Tie tie, const ClusterResource& guest) {
  // While Pacemaker does not know which copy counts, it would start a dependent beside the wrong
  // one, or plan a start that can never run, over and over.
  const bool cannot_start = guest.is_migrating || guest.is_unprobed;
  const bool would_be_left_behind = r.node_stops || r.node_will_stop;
  if (tie == Tie::optional_order) return guest.is_migrating && !would_be_left_behind;
  // Pacemaker also lists the guest on the node that it has just left.
  if (cannot_start && r.node_stops && !r.was_held) return false;
  // A hold hides the failure of one that is blocked, and its end would only bring that back.
  const bool may_be_blocked = r.stays_unmanaged && (guest.has_refused || r.hold != Hold::foreign);
  if (!may_be_active(r)) return cannot_start || may_be_blocked;
  // It would migrate a neighbour away, and stop a guest that has gone ahead but must not run alone.
  const bool is_neighbour = (r.nodes & guest.nodes) != 0;
  if (tie == Tie::colocation && (is_neighbour || r.is_guest)) return true;
  if (r.is_failed) return cannot_start;
  // Until both are probed, they may be neighbours.
  if (is_neighbour || r.is_unprobed || guest.is_unprobed) return true;
  // It takes an unsettled guest for stopped or restarting, and so one that it leaves behind.
  return (!guest.is_settled || guest.node_stops) && !would_be_left_behind;
}

// Storage is held even where it seems to be stopped, as during a refresh or an election. A guest
// that is down must not wait for one that may never settle.
bool is_held_as_needed(const ClusterResource& r, const ClusterResource& guest) {
  return !r.is_guest || guest.is_settled || (may_be_active(r) && !r.is_failed);
}

// These return whether they have found another resource.
bool add_dependents(DependencyGraph graph, const ClusterResource& guest) {
  bool has_added = false;
  for (const Dependency& d : graph.dependencies) {
    ClusterResource& r = graph.resources[d.dependent];
    const ClusterResource& needed = graph.resources[d.needed];
    if (r.relation != Relation::none || needed.relation == Relation::none) continue;
    // A needed guest cannot leave its node either. Other guests on the same storage can.
    const bool cannot_start = needed.is_migrating && !may_be_active(r);
    const bool stays_beside = needed.is_guest && d.tie == Tie::colocation &&
                              ((r.nodes & needed.nodes) != 0 || cannot_start);
    // Pacemaker stops what needs a guest that it leaves behind, for whoever's sake that is held.
    const bool follows =
        (needed.relation == Relation::dependent && is_held_as_dependent(r, d.tie, guest)) ||
        (needed.is_guest && needed.node_stops && is_held_as_dependent(r, d.tie, needed));
    if (r.is_disabled || !(stays_beside || follows)) continue;
    r.relation = Relation::dependent;
    has_added = true;
  }
  return has_added;
}

bool add_needed(DependencyGraph graph, const ClusterResource& guest) {
  bool has_added = false;
  for (const Dependency& d : graph.dependencies) {
    ClusterResource& r = graph.resources[d.needed];
    if (r.relation != Relation::none || graph.resources[d.dependent].relation == Relation::none ||
        d.tie == Tie::optional_order || !is_held_as_needed(r, guest)) {
      continue;
    }
    r.relation = Relation::needed;
    has_added = true;
  }
  return has_added;
}

// An unmanaged guest scores INFINITY on its node, which colocations pass on to other guests.
bool is_displaced(const ClusterResource& r) {
  return r.is_guest && r.stops_if_held && r.planned <= Planned::migrate;
}

// To hold it costs nothing: it stays where Pacemaker would have it.
bool may_stand_by(DependencyGraph graph, std::size_t resource) {
  const ClusterResource& r = graph.resources[resource];
  const bool is_in_place = r.planned == Planned::nothing || r.is_migrating;
  return r.is_guest && r.place == Place::member && is_in_place && !r.is_failed && !r.is_disabled &&
         !r.node_stops && !r.node_will_stop && !r.target_stops &&
         !has_dependencies(graph.dependencies, resource);
}

HoldCost cost_of_holding(const ClusterResource& r) {
  if (r.relation == Relation::none) return is_displaced(r) ? HoldCost::keeps_down : HoldCost::none;
  if (is_ours(r.hold) || r.stays_unmanaged) return HoldCost::none;
  if (r.stops_if_held) return HoldCost::is_ignored;
  if (r.node_stops || r.node_will_stop) return HoldCost::blocks_leave;
  const bool has_work = r.relation == Relation::needed && r.planned == Planned::other;
  const bool must_stop = r.is_failed || (r.is_disabled && r.nodes != 0);
  return (has_work || must_stop) && !r.is_unprobed ? HoldCost::blocks : HoldCost::none;
}

// Nothing starts on a node in standby, and so no guest that must run beside a held one there.
bool keeps_guest_down(DependencyGraph graph) {
  return std::ranges::any_of(graph.dependencies, [&](const Dependency& d) {
    const ClusterResource& r = graph.resources[d.dependent];
    const ClusterResource& needed = graph.resources[d.needed];
    const bool would_start = r.planned == Planned::other && r.stops_on == 0 && !r.is_unprobed;
    return r.is_guest && would_start && d.tie == Tie::colocation && needed.is_guest &&
           needed.relation != Relation::none && (needed.nodes & graph.standby_members) != 0;
  });
}

// After find_relations(). Once it runs again, Pacemaker would stop it under the held guest at
// anybody's request, until a controller has revised the holds.
std::optional<std::size_t> needed_guest_left_out(DependencyGraph graph) {
  for (const Dependency& d : graph.dependencies) {
    const ClusterResource& r = graph.resources[d.dependent];
    const ClusterResource& needed = graph.resources[d.needed];
    const bool is_left_out =
        needed.relation == Relation::none && !is_ours(needed.hold) && !needed.stays_unmanaged;
    if (d.tie == Tie::order && r.relation != Relation::none && r.nodes != 0 && is_left_out)
      return d.needed;
  }
  return std::nullopt;
}

void extend_hold(DependencyGraph graph, std::size_t guest) {
  find_relations(graph, guest);
  for (std::size_t i = 0; i < graph.resources.size(); ++i) {
    ClusterResource& r = graph.resources[i];
    if (r.relation == Relation::none || is_ours(r.hold) || r.hold == Hold::foreign) continue;
    if (r.is_guest && r.place == Place::left && r.hold == Hold::none) continue;  // it is fenced
    if (r.target_stops) continue;  // it would be left behind there
    r.hold = Hold::dependency;
    // Pacemaker does not finish the migration of a held guest: it needs a refresh of its own.
    if (r.is_guest && r.is_migrating && r.place == Place::member && !r.is_failed &&
        !r.is_disabled) {
      r.hold = Hold::retry;
      r.is_settled = false;
      extend_hold(graph, i);
      find_relations(graph, guest);
    }
  }
}

// What unmanaged_guest_on() keeps held.
void hold_storage(DependencyGraph graph, std::size_t guest) {
  find_relations(graph, guest);
  for (ClusterResource& r : graph.resources) {
    if (r.relation == Relation::needed && !r.is_guest && r.hold == Hold::none)
      r.hold = Hold::dependency;
  }
}

void extend_holds(DependencyGraph graph) {
  for (std::size_t i = 0; i < graph.resources.size(); ++i) {
    if (is_ours(graph.resources[i].hold)) extend_hold(graph, i);
  }
}

}  // namespace

void find_relations(DependencyGraph graph, std::size_t guest) {
  for (ClusterResource& r : graph.resources) r.relation = Relation::none;
  ClusterResource& g = graph.resources[guest];
  g.relation = Relation::dependent;
  while (add_dependents(graph, g) || add_needed(graph, g)) {
  }
}

bool is_bystander(DependencyGraph graph, std::size_t resource, bool places_by_memory) {
  const ClusterResource& r = graph.resources[resource];
  return !places_by_memory && r.hold == Hold::none && is_displaced(r) &&
         may_stand_by(graph, resource);
}

void hold_bystander(DependencyGraph graph, std::size_t resource) {
  ClusterResource& r = graph.resources[resource];
  // Pacemaker does not finish the migration of a held guest: it needs a refresh of its own.
  if (r.hold == Hold::none) r.hold = r.is_migrating ? Hold::retry : Hold::dependency;
  r.stops_if_held = false;
}

HoldObstacle find_obstacle(DependencyGraph graph, std::size_t guest) {
  find_relations(graph, guest);
  HoldObstacle worst;
  const auto note = [&worst](HoldCost cost, std::size_t resource) {
    if (cost > worst.cost) worst = {cost, resource};
  };
  for (std::size_t i = 0; i < graph.resources.size(); ++i) {
    const ClusterResource& r = graph.resources[i];
    note(cost_of_holding(r), i);
    if (r.relation != Relation::none && r.is_overfilled_if_held) note(HoldCost::overfills, i);
  }
  for (const Dependency& d : graph.dependencies) {
    const ClusterResource& dependent = graph.resources[d.dependent];
    const ClusterResource& needed = graph.resources[d.needed];
    // What another hold has, or is being probed, may only seem to be stopped.
    const bool stays_down = dependent.would_run && !dependent.runs_if_held &&
                            dependent.hold == Hold::none && !dependent.is_unprobed;
    if (needed.relation == Relation::dependent && stays_down) {
      note(HoldCost::keeps_down, d.dependent);
    }
    // Without an order, it has moved during the migration.
    const bool has_gone_ahead = d.dependent == guest && d.tie == Tie::colocation &&
                                !needed.is_guest && (needed.nodes & dependent.nodes) == 0;
    if (has_gone_ahead) note(HoldCost::keeps_down, d.needed);
  }
  return worst;
}

HoldObstacle find_obstacle_to_new_hold(DependencyGraph graph, std::size_t guest) {
  ClusterResource& g = graph.resources[guest];
  const ClusterResource settled = g;
  g.is_settled = false;
  g.is_migrating = true;
  find_relations(graph, guest);
  const std::optional<std::size_t> left_out = needed_guest_left_out(graph);
  g = settled;
  const auto left_behind = std::ranges::find_if(graph.resources, [](const ClusterResource& r) {
    return r.relation != Relation::none && r.node_stops && r.hold == Hold::none &&
           !r.stays_unmanaged;
  });
  if (left_behind != graph.resources.end())
    return {HoldCost::blocks_leave,
            static_cast<std::size_t>(left_behind - graph.resources.begin())};
  // Another instance of a clone can start a few seconds later, when this hold gives way to it.
  for (ClusterResource& r : graph.resources) {
    if (!r.is_guest && r.planned == Planned::other && r.nodes != 0 && r.stops_on == 0)
      r.planned = Planned::nothing;
  }
  const HoldObstacle obstacle = find_obstacle(graph, guest);
  if (left_out && obstacle.cost < HoldCost::is_partial) return {HoldCost::is_partial, *left_out};
  const auto blocks_other_work = [](const ClusterResource& r) {
    const bool awaits_stop = r.is_guest && r.is_failed && r.relation == Relation::dependent;
    return cost_of_holding(r) == HoldCost::blocks && !awaits_stop;
  };
  if (obstacle.cost == HoldCost::blocks && std::ranges::none_of(graph.resources, blocks_other_work))
    return {HoldCost::delays_stop, obstacle.resource};
  return obstacle;
}

HoldVerdict judge_new_hold(const HoldRequest& r) {
  const HoldVerdict no_hold = r.is_source ? HoldVerdict::probe_target : HoldVerdict::none;
  if (r.cost >= HoldCost::blocks_leave) return no_hold;
  // The stop would have to kill a guest that libvirt cannot reach, or one that is in transit.
  const bool would_be_killed = r.reason == Reason::self_unknown || r.reason == Reason::unsettled;
  if (r.cost == HoldCost::overfills && !would_be_killed) return no_hold;
  // Only a controller can complete such a hold, and the resource agent cannot tell whether one is
  // at work. The order has Pacemaker reboot what needs that guest anyway.
  const bool is_by_controller = r.cause >= HoldCause::interruption;
  if (r.cost == HoldCost::is_partial && !would_be_killed && !is_by_controller) return no_hold;
  // Otherwise the hold ends within seconds.
  const bool must_leave = r.planned != Planned::nothing && (r.is_drained || !is_ours(r.constraint));
  if (r.cost == HoldCost::none || !must_leave || would_be_killed ||
      r.cause == HoldCause::cancellation) {
    return HoldVerdict::hold;
  }
  if (r.cost == HoldCost::keeps_down && is_stranded(r.reason)) return HoldVerdict::hold;
  const bool has_failed = r.cause == HoldCause::failed_migration ||
                          (r.cause == HoldCause::refused_stop && r.has_failed_migration);
  // A hold that blocks gives way as soon as the guest is settled, and its migration is then tried.
  const bool blocks = r.cost == HoldCost::delays_stop || r.cost == HoldCost::blocks;
  const bool is_untried = !has_failed && blocks &&
                          (r.cause != HoldCause::refused_stop || r.planned == Planned::migrate);
  if (is_untried) return HoldVerdict::hold;
  // Once: the pin shows that it has had this chance. So does a stop after a failed migration.
  if (allows_another_target(r.cost) && r.has_untried_target && r.constraint == Constraint::none &&
      (r.cause != HoldCause::refused_stop || !has_failed)) {
    return HoldVerdict::hold_and_pin;
  }
  return r.cause >= HoldCause::arrival ? HoldVerdict::hold : no_hold;
}

void forecast_holds(DependencyGraph graph, std::size_t guest) {
  for (ClusterResource& r : graph.resources) {
    if (r.hold == Hold::dependency) r.hold = Hold::none;
  }
  graph.resources[guest].is_settled = true;
  graph.resources[guest].is_unprobed = false;
  extend_holds(graph);
}

void begin_hold(DependencyGraph graph, std::size_t guest, HoldCause cause) {
  ClusterResource& g = graph.resources[guest];
  if (g.hold == Hold::foreign) return hold_storage(graph, guest);
  if (!is_ours(g.hold)) g.hold = hold_for(cause);
  g.is_settled = false;
  extend_hold(graph, guest);
}

void end_hold(DependencyGraph graph, std::size_t guest) {
  ClusterResource& g = graph.resources[guest];
  const bool stands_by = g.hold == Hold::dependency && may_stand_by(graph, guest);
  if (is_ours(g.hold) || stands_by) g.hold = Hold::none;
  for (std::size_t i = 0; i < graph.resources.size() && g.hold == Hold::dependency; ++i) {
    ClusterResource& other = graph.resources[i];
    // Pacemaker would fence a node that has left.
    if (!is_ours(other.hold) || other.place == Place::left || other.is_migrating) continue;
    find_relations(graph, i);
    if (g.relation != Relation::none) other.hold = Hold::none;
  }
}

void lift_holds(DependencyGraph graph, std::size_t guest) {
  for (ClusterResource& r : graph.resources) r = {.hold = r.hold, .is_unprobed = true};
  find_relations(graph, guest);
  for (ClusterResource& r : graph.resources) {
    const bool is_related = r.relation != Relation::none && is_ours(r.hold);
    if (is_related || r.hold == Hold::dependency) r.hold = Hold::none;
  }
}

std::optional<std::size_t> unmanaged_guest_on(DependencyGraph graph, const ClusterResource& r) {
  // Maintenance or a missing probe only postpones a stop, which the forecast then lacks.
  const std::uint64_t stops_on =
      r.stops_on | (r.hold == Hold::dependency ? graph.standby_members : 0);
  for (std::size_t i = 0; i < graph.resources.size() && !r.is_guest; ++i) {
    const ClusterResource& guest = graph.resources[i];
    const std::uint64_t nodes = guest.is_unprobed ? ~std::uint64_t{0} : guest.nodes;
    // Beside a blocked guest, Pacemaker stops a clone without waiting for any guest, on any node.
    // With the on-fail of a refusal any stop that fails blocks, also after the guest's next start.
    const bool would_be_left_behind =
        (r.node_stops || r.node_will_stop) && std::popcount(r.nodes) <= 1;
    const bool may_block = guest.has_refused && (guest.stays_unmanaged || !would_be_left_behind);
    const bool is_stopped_under = guest.stays_unmanaged && (nodes & stops_on) != 0;
    if (!guest.is_guest || !(may_block || is_stopped_under)) continue;
    find_relations(graph, i);
    if (r.relation == Relation::needed) return i;
  }
  return std::nullopt;
}

bool gives_way(DependencyGraph graph, std::size_t guest) {
  const ClusterResource& g = graph.resources[guest];
  if (!is_ours(g.hold) || !g.is_settled || g.has_refused || g.node_stops ||
      !has_dependencies(graph.dependencies, guest))
    return false;
  const bool has_target = g.hold == Hold::retry && g.is_pinned && g.planned == Planned::migrate;
  const HoldObstacle obstacle = find_obstacle(graph, guest);
  // That node may be gone before the change takes effect, and would then be fenced.
  if (obstacle.cost == HoldCost::blocks_leave)
    return !graph.resources[obstacle.resource].node_stops;
  // Any other hold is judged anew after its next retry.
  if (g.hold == Hold::stay && keeps_guest_down(graph)) return true;
  return has_target || obstacle.cost == HoldCost::blocks || obstacle.cost == HoldCost::overfills;
}

void revise_holds(DependencyGraph graph) {
  for (std::size_t i = 0; i < graph.resources.size(); ++i) {
    if (gives_way(graph, i)) graph.resources[i].hold = Hold::none;
  }
  const bool has_holder =
      std::ranges::any_of(graph.resources, [](const auto& r) { return is_ours(r.hold); });
  for (std::size_t i = 0; i < graph.resources.size(); ++i) {
    ClusterResource& r = graph.resources[i];
    r.was_held = is_set_by_us(r.hold);
    if (r.hold != Hold::dependency || unmanaged_guest_on(graph, r)) continue;
    if (has_holder && !r.is_migrating && may_stand_by(graph, i)) continue;
    // Only judge_left() releases such a guest without a fencing.
    r.hold = r.is_guest && r.place == Place::left ? Hold::retry : Hold::none;
  }
  extend_holds(graph);
  revise_holds_left_behind(graph);
}

bool may_forget_instance(CloneKind clone) { return !clone.is_promotable && !clone.is_unique; }

}  // namespace xvm::node
