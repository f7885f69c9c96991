// The edges of the transition graph between different resources. An action that is not needed is
// not in the graph, so nothing waits through it.
#include "fakes/pacemaker/dependencies.hpp"

#include <algorithm>

namespace xvm::fakes::pacemaker {
namespace {

bool is_starting(const Plan& p) { return is_open(p.start) || is_open(p.pseudo_start); }

// A probe may yet find something to stop.
bool is_out_of_the_way(const Plan& p) { return stopping(p).empty() && !p.blocked && is_probed(p); }

bool is_fencing_over(const Waits& w) { return being_fenced(w.m.v.parts[w.side]).empty(); }

// The stop of a blocked resource is impossible, and becomes needed when its node shuts down.
bool blocks_shutdown(const Waits& w, ResourceId r) {
  const Status s = assess(w.m, w.side, r);
  if (!s.blocked) return false;
  for (const NodeId n : s.active) {
    if (w.m.v.node(n).shuts_down) return true;
  }
  return false;
}

// It waits for the starts on all nodes: interleaving has an effect between clones only.
bool is_storage_up(const Waits& w, ResourceId r) {
  return !w.m.v.config(r).needs_storage || w.m.v.parts[w.side].storage_starts.empty();
}

template <class Predicate>
bool all_predecessors(const Waits& w, ResourceId r, Predicate holds) {
  return std::ranges::all_of(predecessors(w.m.v.config(r)), [&](ResourceId first) {
    return !w.m.v.has(first) || holds(first, w.m.v.plan(w.side, first));
  });
}

// A probe of what comes before it may make a restart needless. The scheduler finds such stops by
// following starts, so it misses those of a resource that has no node to start on.
bool are_predecessors_probed(const Waits& w, ResourceId r, std::uint64_t& visited) {
  if (w.m.v.config(r).has_optional_orders) return true;  // they cause no restart
  const std::uint64_t bit = std::uint64_t{1} << index(r);
  if ((visited & bit) != 0 || !w.m.v.plan(w.side, r).has_start) return true;
  visited |= bit;
  return all_predecessors(w, r, [&](ResourceId first, const Plan& p) {
    return is_probed(p) && are_predecessors_probed(w, first, visited);
  });
}
bool are_predecessors_probed(const Waits& w, ResourceId r) {
  std::uint64_t visited = 0;
  return are_predecessors_probed(w, r, visited);
}

}  // namespace

bool Waits::may_start(ResourceId r) const {
  const bool is_safe = is_fencing_over(*this) || m.v.config(r).kind == ResourceClass::stonith;
  return is_safe && is_probed(m.v.plan(side, r)) && is_storage_up(*this, r) &&
         all_predecessors(*this, r, [](ResourceId, const Plan& p) { return !is_starting(p); });
}

bool Waits::have_followers_stopped(ResourceId r, bool also_migrating) const {
  const Plan& own = m.v.plan(side, r);
  if (is_open(own.address_stop) || own.is_address_blocked) return false;
  return !any_resource(m, [&](ResourceId then) {
    if (std::ranges::count(predecessors(m.v.config(then)), r) == 0) return false;
    const Plan& p = m.v.plan(side, then);
    const ResourceConfig& c = m.v.config(then);
    if (p.live && (!also_migrating || c.has_optional_orders)) return !is_probed(p);
    // An optional order ignores an impossible stop, except before a migration if both can migrate.
    if (c.has_optional_orders && (also_migrating || !c.allow_migrate)) {
      return !stopping(p).empty() || !is_probed(p);
    }
    return !is_out_of_the_way(p) || (c.has_optional_orders && blocks_shutdown(*this, then));
  });
}

bool Waits::may_stop(ResourceId r) const {
  return have_followers_stopped(r) && are_predecessors_probed(*this, r);
}

bool Waits::may_migrate_to(ResourceId r) const {
  return may_migrate_from(r) && is_storage_up(*this, r) &&
         all_predecessors(*this, r, [](ResourceId, const Plan& p) {
           return p.live ? !is_open(p.migrate_from) : !is_starting(p);
         });
}

bool Waits::may_migrate_from(ResourceId r) const {
  return is_fencing_over(*this) && is_probed(m.v.plan(side, r)) &&
         have_followers_stopped(r, /*also_migrating=*/false);
}

bool Waits::may_start_address(ResourceId r) const {
  return is_fencing_over(*this) && !is_starting(m.v.plan(side, r));
}

bool Waits::may_stop_address(ResourceId r) const {
  if (being_fenced(m.v.parts[side]).contains(m.v.resource(r).address)) return false;
  const Plan& p = m.v.plan(side, r);
  return !p.has_address_start || (is_probed(p) && are_predecessors_probed(*this, r));
}

bool Waits::may_start_storage() const {
  const Side& s = m.v.parts[side];
  return is_fencing_over(*this) && !is_open(s.clone_stop) && s.storage_stops.empty();
}

bool Waits::may_stop_clone() const {
  const Side& s = m.v.parts[side];
  if (s.is_clone_stop_blocked || !(being_fenced(s) & m.v.storage->started).empty()) return false;
  return !any_resource(m, [&](ResourceId r) {
    return m.v.config(r).needs_storage && !is_out_of_the_way(m.v.plan(side, r));
  });
}

bool is_finished(const Machine& m, unsigned side) {
  const Side& s = m.v.parts[side];
  if (is_open(s.clone_stop) || !(s.storage_starts | s.storage_stops).empty()) return false;
  return !any_resource(m, [&](ResourceId r) {
    const Plan& p = m.v.plan(side, r);
    // The start behind a blocked stop is not in the graph.
    return (m.v.resource(r).managed && is_starting(p) && !p.blocked) || !stopping(p).empty() ||
           is_open(p.address_start) || is_open(p.address_stop);
  });
}

}  // namespace xvm::fakes::pacemaker
