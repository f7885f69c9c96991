// R24: a hold is never worse than the reboot that it avoids. Pacemaker does not wait for an
// unmanaged guest: it unmounts the guest's file system, and stops or restarts what follows the
// guest. So those resources are held with it (Hold::dependency). Where that is not enough, or keeps
// Pacemaker from other work, there is no hold. Everything follows from one reading of the cluster,
// and nothing allocates.
//
//   revise_holds({resources, dependencies});        // sets each resource's hold
#pragma once

#include "model/node/constraint.hpp"
#include "model/node/hold.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>

namespace xvm::node {

// What the scheduler would do with a resource if we held nothing. Of a clone, the last that
// applies.
enum class Planned : std::uint8_t {
  nothing,
  migrate,
  leave,  // it only stops on a node that is in standby or lost, or moves away from there
  other,
};

// An action that stops a resource on a node.
struct PlannedStop {
  bool is_migration = false;
  bool starts = false;  // it again, there or elsewhere
  bool node_is_member = true;
  bool node_is_in_standby = false;
};

constexpr Planned planned_by(const PlannedStop& s) {
  if (s.is_migration) return Planned::migrate;
  return (s.node_is_member ? s.node_is_in_standby : !s.starts) ? Planned::leave : Planned::other;
}

enum class Relation : std::uint8_t { none, dependent, needed };

// One primitive, with all its instances. A set of nodes has one bit for each.
struct ClusterResource {
  Hold hold = Hold::none;
  bool is_guest = false;
  std::uint64_t nodes = 0;  // where it is active
  Place place = Place::nowhere;
  bool is_unprobed = false;
  bool is_failed = false;
  bool is_disabled = false;
  bool node_stops = false;      // Pacemaker, on one of its nodes
  bool node_will_stop = false;  // ... and has not been told yet
  bool is_migrating = false;    // Pacemaker is not done with its migration, or sees two copies
  bool target_stops = false;    // Pacemaker, on the target of a migrate_to that runs
  bool is_settled = false;      // a held guest that was probed, and of which no failure is left
  bool is_pinned = false;
  bool has_refused = false;     // a stop
  bool is_forgettable = false;  // see may_forget_instance()

  // If we held nothing.
  Planned planned = Planned::nothing;
  std::uint64_t stops_on = 0;
  bool would_run = false;
  bool stays_unmanaged = false;

  // With the holds as they are, or with the one that is about to be taken.
  bool runs_if_held = true;
  bool stops_if_held = false;
  bool is_overfilled_if_held = false;  // its node, by a resource that arrives there

  Relation relation = Relation::none;  // set by find_relations()
  bool was_held = false;               // before revise_holds()
};

enum class Tie : std::uint8_t {
  order,           // a mandatory one, or neighbours in a group
  optional_order,  // after a guest: it only staggers their starts
  colocation,      // a mandatory one, or those neighbours
};

// By positions in `resources`.
struct Dependency {
  std::size_t dependent = 0;
  std::size_t needed = 0;
  Tie tie = Tie::order;
};

// It needs a resource, or one needs it.
constexpr bool has_dependencies(std::span<const Dependency> all, std::size_t resource) {
  return std::ranges::any_of(all, [resource](const Dependency& d) {
    return d.dependent == resource || d.needed == resource;
  });
}

// It is held with another guest, or is about to be: it must run beside or after one that we hold.
template <class HoldAt>
constexpr bool follows_held_guest(std::span<const Dependency> all, std::size_t guest,
                                  const HoldAt& hold_at) {
  return hold_at(guest) == Hold::dependency || std::ranges::any_of(all, [&](const Dependency& d) {
           return d.dependent == guest && d.tie != Tie::optional_order &&
                  is_ours(hold_at(d.needed));
         });
}

struct DependencyGraph {
  std::span<ClusterResource> resources;
  std::span<const Dependency> dependencies;
  std::uint64_t standby_members = 0;
};

// What a hold of that guest extends to. The guest itself counts as a dependent.
void find_relations(DependencyGraph graph, std::size_t guest);

// The worst comes last.
enum class HoldCost : std::uint8_t {
  none,
  keeps_down,    // the guest's address, or another guest, cannot run beside the hold
  delays_stop,   // of a dependent guest that seems to have failed: only its stop finds out
  blocks,        // Pacemaker has to start, stop or recover a resource that would be held
  is_partial,    // a guest that a held one needs is down, and cannot be held until it runs again
  overfills,     // Pacemaker would give the memory of a held guest to another one
  blocks_leave,  // Pacemaker would leave such a resource behind on a node where it stops
  is_ignored,    // Pacemaker would stop what the guest needs all the same
};

struct HoldObstacle {
  HoldCost cost = HoldCost::none;
  std::size_t resource = 0;
};

// An unmanaged guest scores INFINITY on its node, and a chain of anti-colocations passes that on to
// a guest that has no tie to it. If that one would be shut down, it is held too.
//
// After the forecasts for a new hold: whether this is such a guest. Where Pacemaker places guests
// by their memory, it may be making room for another one instead.
bool is_bystander(DependencyGraph graph, std::size_t resource, bool places_by_memory);
// Until the last hold has ended, or Pacemaker has work for it.
void hold_bystander(DependencyGraph graph, std::size_t resource);

// Of a settled guest.
HoldObstacle find_obstacle(DependencyGraph graph, std::size_t guest);

// After forecast_holds(). Until the guest is settled, a hold extends further. Changes `planned`.
HoldObstacle find_obstacle_to_new_hold(DependencyGraph graph, std::size_t guest);

enum class HoldCause : std::uint8_t {
  failed_migration,
  refused_stop,
  arrival,       // see judge_arrival()
  interruption,  // by a controller, of a migration that may well work next time
  cancellation,
};

// A cancellation's is to stay from its first moment: if the service ended it beside a slow
// command, the migration would begin again, and lose its constraint in mid-copy.
constexpr Hold hold_for(HoldCause cause) {
  return cause == HoldCause::cancellation ? Hold::stay : Hold::retry;
}

struct HoldRequest {
  HoldCause cause = HoldCause::failed_migration;
  Reason reason = Reason::none;  // why the migration has failed
  HoldCost cost = HoldCost::none;
  Planned planned = Planned::migrate;
  Constraint constraint = Constraint::none;
  bool is_drained = true;            // see ResourceStatus
  bool has_untried_target = false;   // it could migrate to a node that has not just failed
  bool is_source = false;            // its migrate_to has failed
  bool has_failed_migration = true;  // in Pacemaker's history
};

// An administrator's is-managed=false keeps the guest running too. But after a refused stop the
// guest is blocked, and Pacemaker then stops storage without waiting for any guest.
constexpr bool needs_new_hold(Hold before, HoldCause cause) {
  return before != Hold::foreign || cause == HoldCause::refused_stop;
}

// Only a guest that Pacemaker could stop has a reboot to weigh against its hold.
constexpr bool needs_judgement(Hold before) { return !is_ours(before) && before != Hold::foreign; }

enum class HoldVerdict : std::uint8_t {
  none,  // Pacemaker shuts the guest down
  // The same, after a probe on the target. Otherwise Pacemaker takes the guest for running there
  // (stop_unexpected), and starts what depends on it first.
  probe_target,
  hold,
  hold_and_pin,  // to that target, which is tried as soon as the guest is settled
};

constexpr bool is_hold(HoldVerdict verdict) { return verdict >= HoldVerdict::hold; }

// What such a hold delays can wait for one more migration.
constexpr bool allows_another_target(HoldCost cost) {
  return cost == HoldCost::keeps_down || cost == HoldCost::delays_stop;
}

HoldVerdict judge_new_hold(const HoldRequest& request);

// For the judgement of a new hold: the holds as they would be once that guest is settled.
void forecast_holds(DependencyGraph graph, std::size_t guest);

// Holds that guest and what is related to it, and releases nothing. A pin that the guest had must
// go in the same change: it would count as one that is still to be tried. Of a guest that an
// administrator has unmanaged, it holds only the storage.
void begin_hold(DependencyGraph graph, std::size_t guest, HoldCause cause);

// Ends that guest's own hold. If it is only held with other guests, ends their holds.
void end_hold(DependencyGraph graph, std::size_t guest);

// For a forecast of what becomes of that guest: releases it, the guests that could keep it in its
// place, and all dependencies. Reads nothing but the holds.
void lift_holds(DependencyGraph graph, std::size_t guest);

// A guest under which Pacemaker would stop that resource, because an administrator has unmanaged it
// or it is blocked. Such a resource stays held, and a drain refuses.
std::optional<std::size_t> unmanaged_guest_on(DependencyGraph graph, const ClusterResource& r);

// Whether that guest's hold is in Pacemaker's way, or has a target to try.
bool gives_way(DependencyGraph graph, std::size_t guest);

// Ends those holds, all in one change: one after the other, the first could be back before the last
// has ended. Then holds what is related to the others, and nothing else.
void revise_holds(DependencyGraph graph);

struct CloneKind {
  bool is_promotable = false;
  bool is_unique = false;
};

// Of a held clone, on a node that Pacemaker has left. Once the clone is managed again, that node is
// fenced unless the instance is forgotten. An anonymous one may be active beside the others.
bool may_forget_instance(CloneKind clone);

}  // namespace xvm::node
