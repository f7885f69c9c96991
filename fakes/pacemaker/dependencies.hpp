// Orders between resources, and the companions of guests: the storage and the addresses. Nothing
// outside this room includes it.
//
//   if (has_dependencies(m)) apply_dependencies(m, side, assignment);
//   if (Waits{m, side}.may_stop(r)) fire(r, n, Op::stop);
//
// A cluster that has none of them skips all this, and with it some rules that Pacemaker applies to
// every cluster:
// - A migration waits for fencing, and becomes a restart while an earlier one dangles.
// - After a failed migration a resource counts as being on the target. (An unmanaged one gets no
//   monitor there, unlike the real one.)
// - stop_unexpected does not apply to a partial migration, and does not rule out a new one. The
//   monitor on the expected node waits for the stops on the others.
// - The history of a migration counts also on a node that has left.
// - An unmanaged resource that a monitor has found absent is placed nowhere.
// - A failed stop bans the resource from its node, which those that are colocated with it notice.
// - What cannot start stops those that must be with it.
#pragma once

#include "fakes/pacemaker/step.hpp"

#include <span>

namespace xvm::fakes::pacemaker {

constexpr bool is_open(Progress p) { return p == Progress::wanted || p == Progress::fired; }
constexpr NodeSet stopping(const Plan& p) { return p.stops | p.stops_fired | p.stops_implied; }
constexpr NodeSet probing(const Plan& p) { return p.probes | p.probes_fired; }
constexpr bool is_probed(const Plan& p) { return probing(p).empty(); }
constexpr NodeSet being_fenced(const Side& s) {
  return s.fences | s.fences_fired | s.fences_failed;
}
constexpr std::span<const ResourceId> predecessors(const ResourceConfig& c) {
  return {c.after.data(), c.order_count};
}

template <class Predicate>
bool any_resource(const Machine& m, Predicate holds) {
  for (unsigned i = 0; i < m.v.resource_capacity; ++i) {
    if (m.v.has(resource_at(i)) && holds(resource_at(i))) return true;
  }
  return false;
}
template <class Visit>
void for_each_resource(const Machine& m, Visit visit) {
  for (unsigned i = 0; i < m.v.resource_capacity; ++i) {
    if (m.v.has(resource_at(i))) visit(resource_at(i));
  }
}

// dependencies.cpp: revises the plans, each of which was made as if its resource were alone.
bool has_dependencies(const Machine& m);
void apply_dependencies(Machine& m, unsigned side, const Assignment& a);

// waits.cpp: whether the actions of others that come first are done.
struct Waits {
  const Machine& m;
  unsigned side;

  bool may_start(ResourceId r) const;
  bool may_stop(ResourceId r) const;
  bool may_migrate_to(ResourceId r) const;
  bool may_migrate_from(ResourceId r) const;
  bool have_followers_stopped(ResourceId r, bool also_migrating = true) const;
  bool may_start_address(ResourceId r) const;
  bool may_stop_address(ResourceId r) const;
  bool may_start_storage() const;
  bool may_stop_clone() const;
};
bool is_finished(const Machine& m, unsigned side);  // no planned action is left

// companions.cpp
bool has_storage(const Machine& m);
bool awaits_reservation(const Machine& m, unsigned side);
bool has_managed_companion(const Machine& m, NodeId n);
bool run_companions(Machine& m, unsigned side);  // true: one has started or stopped
void drop_storage_plan(Side& s);
void lose_companions(Machine& m, NodeId n);   // the node was reset
void leave_companions(Machine& m, NodeId n);  // Pacemaker ends there
void probe_companions(Machine& m, NodeId n);  // ... and begins

}  // namespace xvm::fakes::pacemaker
