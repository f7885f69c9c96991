// Whether a guest with dependencies may be held in the simulated Pacemaker: the counterpart of
// agent/cluster/ocf/new_hold.cpp.
//
//   if (is_hold(judge_hold(world, side, hold).verdict)) ...
#pragma once

#include "sim/world/hold_graph.hpp"

namespace xvm::sim {

struct NewHold {
  std::uint8_t domain = 0;
  node::HoldCause cause = node::HoldCause::interruption;
  NodeId host = NodeId::none;  // of the process that takes it
  NodeId home = NodeId::none;  // where the guest runs
  NodeId failed_target = NodeId::none;
  Reason reason = Reason::none;
};

struct JudgedHold {
  node::HoldVerdict verdict = node::HoldVerdict::hold;
  NodeId pin = NodeId::none;
  std::uint64_t bystanders = 0;  // a bit for each guest
};

template <PacemakerWorld W>
JudgedHold judge_hold(const W& w, unsigned side, const NewHold& hold) {
  auto p = w.pacemaker;
  erase_failures(p, hold.domain, NodeSet::of(hold.home));
  if (hold.cause == node::HoldCause::refused_stop) lift_health_bans(p);
  HoldGraph<W> holds(w, side);
  holds.guest(hold.domain).hold = node::Hold::retry;
  holds.read_status(p);
  node::forecast_holds(holds.graph(), hold.domain);
  holds.forecast_release(p);
  holds.forecast_hold(p);
  const bool places_by_memory = p.cluster.placement != pacemaker::PlacementStrategy::by_count;
  std::uint64_t bystanders = 0;
  for (unsigned d = 0; d < w.domain_count; ++d) {
    if (!node::is_bystander(holds.graph(), d, places_by_memory)) continue;
    node::hold_bystander(holds.graph(), d);
    bystanders |= std::uint64_t{1} << d;
  }
  node::HoldRequest request{
      .cause = hold.cause,
      .reason = hold.reason,
      .cost = find_obstacle_to_new_hold(holds.graph(), hold.domain).cost,
      .planned = holds.guest(hold.domain).planned,
      .constraint = constraint_of(w, hold.domain),
      .is_drained =
          p.nodes[index(hold.home)].standby || p.resources[hold.domain].bans.contains(hold.home),
      .is_source = hold.failed_target != NodeId::none && hold.failed_target != hold.home,
      .has_failed_migration = has_failed_migration(w.pacemaker, hold.domain)};
  node::lift_holds(holds.graph(), hold.domain);
  holds.write_holds(p);
  NodeSet targets = migration_targets(p, side, hold.domain);
  if (hold.failed_target != NodeId::none) targets = targets.without(hold.failed_target);
  request.has_untried_target = !targets.empty() && has_dependencies(w, hold.domain);
  const node::HoldVerdict verdict = node::judge_new_hold(request);
  const bool pins = verdict == node::HoldVerdict::hold_and_pin;
  return {verdict, pins ? *targets.begin() : NodeId::none, bystanders};
}

}  // namespace xvm::sim
