// Where the storage and the addresses are started. They have no agent, so an action is done as soon
// as its turn has come.
#include "fakes/pacemaker/dependencies.hpp"

namespace xvm::fakes::pacemaker {
namespace {

bool run_address(Machine& m, unsigned side, ResourceId r) {
  const Waits waits{m, side};
  Plan& p = m.v.plan(side, r);
  NodeId& at = m.v.resource(r).address;
  if (p.address_stop == Progress::wanted) {
    const bool is_gone = at == NodeId::none;
    if (!is_gone && (m.v.node(at).silent || !waits.may_stop_address(r))) return false;
    at = NodeId::none;
    p.address_stop = Progress::done;
    return true;
  }
  if (p.address_start != Progress::wanted) return false;
  if (m.v.node(p.chosen).silent || !waits.may_start_address(r)) return false;
  at = p.chosen;
  p.address_start = Progress::done;
  return true;
}

bool run_storage(Machine& m, unsigned side) {
  if (awaits_reservation(m, side)) return false;
  const Waits waits{m, side};
  Side& s = m.v.parts[side];
  NodeSet& started = m.v.storage->started;
  const NodeSet due = s.storage_stops | s.storage_starts;
  if (s.clone_stop == Progress::wanted && waits.may_stop_clone()) s.clone_stop = Progress::done;
  // If the clone as a whole cannot stop, its instances stop without waiting for any guest.
  const bool may_stop = s.clone_stop == Progress::done || s.is_clone_stop_blocked;
  for (const NodeId n : s.storage_stops) {
    if (!may_stop || m.v.node(n).silent) continue;
    started = started.without(n);
    s.storage_stops = s.storage_stops.without(n);
    log(m, Line::storage_stopped, ResourceId::none, n);
  }
  for (const NodeId n : s.storage_starts) {
    if (!waits.may_start_storage() || m.v.node(n).silent) continue;
    started = started.with(n);
    s.storage_starts = s.storage_starts.without(n);
  }
  return due != (s.storage_stops | s.storage_starts);
}

}  // namespace

bool has_storage(const Machine& m) {
  return any_resource(m, [&](ResourceId r) { return m.v.config(r).needs_storage; });
}

bool awaits_reservation(const Machine& m, unsigned side) {
  const NodeSet stopping = m.v.storage->reservation_stopping | m.v.storage->guard_stopping;
  return !(stopping & m.v.parts[side].members).empty();
}

bool has_managed_companion(const Machine& m, NodeId n) {
  return any_resource(m, [&](ResourceId r) {
    const Resource& guest = m.v.resource(r);
    if (guest.config.has_address && guest.address_managed && guest.address == n) return true;
    return guest.config.needs_storage && m.v.storage->managed && m.v.storage->started.contains(n);
  });
}

bool run_companions(Machine& m, unsigned side) {
  bool has_acted = false;
  for_each_resource(m, [&](ResourceId r) { has_acted = run_address(m, side, r) || has_acted; });
  return run_storage(m, side) || has_acted;
}

void drop_storage_plan(Side& s) {
  s.storage_starts = s.storage_stops = NodeSet{};
  s.clone_stop = Progress::none;
  s.is_clone_stop_blocked = false;
}

void lose_companions(Machine& m, NodeId n) {
  Storage& storage = *m.v.storage;
  storage.started = storage.started.without(n);
  storage.reservation_started = storage.reservation_started.without(n);
  storage.reservation_stopping = storage.reservation_stopping.without(n);
  storage.guard_started = storage.guard_started.without(n);
  storage.guard_stopping = storage.guard_stopping.without(n);
  storage.left_mounted = storage.left_mounted.without(n);
  for_each_resource(m, [&](ResourceId r) {
    if (m.v.resource(r).address == n) m.v.resource(r).address = NodeId::none;
  });
}

void leave_companions(Machine& m, NodeId n) {
  Storage& storage = *m.v.storage;
  if (storage.started.contains(n)) storage.left_mounted = storage.left_mounted.with(n);
}

// An address that is still recorded on a node that has left is taken to be there.
void probe_companions(Machine& m, NodeId n) {
  if (!m.v.node(n).has_left) return lose_companions(m, n);
  Storage& storage = *m.v.storage;
  storage.started = storage.started.without(n) | (storage.left_mounted & NodeSet::of(n));
  storage.left_mounted = storage.left_mounted.without(n);
}

}  // namespace xvm::fakes::pacemaker
