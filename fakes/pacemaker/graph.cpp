// Does what was planned: one pass after the other fires every action whose predecessors are done.
// Passes go by resource, and within one against the order of its life, as the controller's do: the
// recorded sequences of a busy machine, which fires one action at a time, depend on it.
#include "fakes/pacemaker/dependencies.hpp"
#include "fakes/pacemaker/step.hpp"

namespace xvm::fakes::pacemaker {
namespace {

struct Pass {
  Machine& m;
  unsigned side;
  bool progress = false;
  bool has_fired = false;

  Side& part() const { return m.v.parts[side]; }
  Plan& plan(ResourceId r) const { return m.v.plan(side, r); }
  bool room() const {
    const unsigned limit = m.v.cluster->batch_limit;
    return limit == 0 || part().in_flight < limit;
  }
  void fire(ResourceId r, NodeId n, Op op, NodeId peer = NodeId::none) {
    ++part().in_flight;
    progress = has_fired = true;
    submit(m, r, n, op, true, peer);
  }

  Waits waits() const { return {m, side}; }
  bool is_alone() const { return !part().has_dependencies; }
  bool migration_fits(const Plan& p) const {
    const unsigned limit = m.v.cluster->migration_limit;
    if (limit == 0) return true;
    unsigned at_source = 0, at_target = 0;
    for (unsigned i = 0; i < m.v.resource_capacity; ++i) {
      const Plan& x = plan(resource_at(i));
      if (x.migrate_to != Progress::fired && x.migrate_from != Progress::fired) continue;
      if (x.source == p.source || x.node == p.source) ++at_source;
      if (x.source == p.node || x.node == p.node) ++at_target;
    }
    return at_source < limit && at_target < limit;
  }
  bool apart(ResourceId x, ResourceId y) const {
    const ResourceConfig& c = m.v.config(x);
    for (unsigned k = 0; k < c.colocation_count; ++k) {
      if (c.colocations[k].with == y && c.colocations[k].score <= -infinity) return true;
    }
    return false;
  }
  bool has_yet_to_leave(ResourceId r, NodeId n) const {
    const Plan& p = plan(r);
    if (stopping(p).contains(n)) return true;
    if (is_alone()) return false;
    return probing(p).contains(n) || (p.blocked && assess(m, side, r).active.contains(n));
  }
  // Those that must not be there with it are stopped there. (A live migration does not wait.)
  bool others_left(ResourceId r, NodeId n) const {
    for (unsigned i = 0; i < m.v.resource_capacity; ++i) {
      const ResourceId other = resource_at(i);
      if (other == r || !m.v.has(other) || !has_yet_to_leave(other, n)) continue;
      if (apart(r, other) || apart(other, r)) return false;
    }
    return true;
  }
  // With a placement strategy, a start waits for the stops on its node. The real scheduler orders
  // migrations like that too, unless they form a loop.
  bool is_load_stopped(NodeId n) const {
    if (m.v.cluster->placement == PlacementStrategy::by_count) return true;
    for (unsigned i = 0; i < m.v.resource_capacity; ++i) {
      const Plan& other = plan(resource_at(i));
      if (!other.live && (other.stops | other.stops_fired).contains(n)) return false;
    }
    return true;
  }

  void migration(ResourceId r, Plan& p) {
    if (p.migrate_from == Progress::wanted && p.migrate_to == Progress::done && room() &&
        migration_fits(p) && (is_alone() || waits().may_migrate_from(r))) {
      p.migrate_from = Progress::fired;
      fire(r, p.node, Op::migrate_from, p.source);
    }
    const bool is_ready = is_probed(p) && !stopping(p).contains(p.node);
    if (p.migrate_to == Progress::wanted && is_ready && room() && migration_fits(p) &&
        (is_alone() || waits().may_migrate_to(r))) {
      p.migrate_to = Progress::fired;
      fire(r, p.source, Op::migrate_to, p.node);
    }
  }
  void monitor(ResourceId r, Plan& p) {
    const bool up =
        p.start == Progress::done || (p.start == Progress::none && !stopping(p).contains(p.node));
    const bool awaits_probe = probing(p).contains(p.node);
    if (p.monitor != Progress::wanted || !up || awaits_probe || !room()) return;
    if (is_open(p.pseudo_start) && m.v.resource(r).managed) return;
    p.monitor = Progress::fired;
    fire(r, p.node, Op::monitor);
  }
  bool may_start(ResourceId r, const Plan& p) const {
    return stopping(p).empty() && others_left(r, p.node) && (is_alone() || waits().may_start(r));
  }
  void pseudo_start(ResourceId r, Plan& p) {
    if (p.pseudo_start != Progress::wanted || !m.v.resource(r).managed || !may_start(r, p)) return;
    p.pseudo_start = Progress::done;
    progress = true;
  }
  void start(ResourceId r, Plan& p) {
    if (p.start != Progress::wanted || !may_start(r, p)) return;
    if (p.live) {
      if (p.migrate_from != Progress::done) return;
      p.start = Progress::done;
      progress = true;
      return;
    }
    const bool safe = being_fenced(part()).empty() || m.v.config(r).kind == ResourceClass::stonith;
    if (p.blocked || !safe || !is_probed(p) || !is_load_stopped(p.node) || !room()) return;
    p.start = Progress::fired;
    fire(r, p.node, Op::start);
  }
  void stop(ResourceId r, Plan& p, NodeSet nodes) {
    if (p.live && p.migrate_from != Progress::done) nodes = nodes.without(p.source);
    for (unsigned i = m.v.node_capacity; i-- > 0;) {
      const NodeId n = node_at(i);
      if (!nodes.contains(n)) continue;
      if (!room() || !(is_alone() || waits().may_stop(r))) return;
      p.stops = p.stops.without(n);
      p.stops_fired = p.stops_fired.with(n);
      fire(r, n, Op::stop);
    }
  }
  void implied(ResourceId r, Plan& p) {
    const NodeSet over = p.stops_implied.without(being_fenced(part()));
    if (over.empty() || !(is_alone() || waits().have_followers_stopped(r))) return;
    p.stops_implied = p.stops_implied.without(over);
    progress = true;
  }
  void probes(ResourceId r, Plan& p) {
    for (unsigned i = m.v.node_capacity; i-- > 0;) {
      const NodeId n = node_at(i);
      if (!p.probes.contains(n) || !room()) continue;
      p.probes = p.probes.without(n);
      p.probes_fired = p.probes_fired.with(n);
      fire(r, n, Op::probe);
    }
  }
  void resource(ResourceId r) {
    Plan& p = plan(r);
    migration(r, p);
    monitor(r, p);
    start(r, p);
    pseudo_start(r, p);
    stop(r, p, p.stops.without(p.stops_last));
    stop(r, p, p.stops & p.stops_last);
    implied(r, p);
    probes(r, p);
  }
  void fences() {
    for (const NodeId n : part().fences) {
      if (!room()) return;
      part().fences = part().fences.without(n);
      part().fences_fired = part().fences_fired.with(n);
      ++part().in_flight;
      progress = has_fired = true;
      request_fencing(m, side, n);
    }
  }
};

// The controller answers a transition that cannot be finished with a new one. If it has achieved
// nothing, the new one is the same.
void end_transition(Machine& m, unsigned side, bool was_futile) {
  Side& s = m.v.parts[side];
  if (!s.fences_failed.empty() || is_finished(m, side)) return;
  // An action on the storage or an address of a silent node lasts until that is lost.
  for (const NodeId n : s.members) s.busy = s.busy || m.v.node(n).silent;
  if (s.busy) return;
  if (was_futile) return log(m, Line::transition_invalid, ResourceId::none, s.dc);
  abort_transition(m, side);
}

}  // namespace

bool run_graph(Machine& m, unsigned side) {
  Pass pass{m, side};
  do {
    pass.progress = false;
    for (unsigned i = 0; i < m.v.resource_capacity; ++i) {
      if (m.v.has(resource_at(i))) pass.resource(resource_at(i));
    }
    if (!pass.is_alone() && run_companions(m, side)) pass.progress = pass.has_fired = true;
    pass.fences();
  } while (pass.progress);
  if (m.v.parts[side].in_flight == 0 && !awaits_reservation(m, side)) m.v.parts[side].busy = false;
  return pass.has_fired;
}

void settle_step(Machine& m, unsigned side, ResourceId r, NodeId n, Op op, bool ok) {
  Plan& p = m.v.plan(side, r);
  if (op == Op::probe) p.probes_fired = p.probes_fired.without(n);
  if (!ok) return;  // what waits for it waits until the next transition
  switch (op) {
    case Op::start: p.start = Progress::done; return;
    case Op::stop: p.stops_fired = p.stops_fired.without(n); return;
    case Op::monitor: p.monitor = Progress::done; return;
    case Op::migrate_to: p.migrate_to = Progress::done; return;
    case Op::migrate_from: p.migrate_from = Progress::done; return;
    case Op::probe:
    case Op::reconcile:
    case Op::adopt:
    case Op::job_migrate:
    case Op::job_stop:
    case Op::none: return;
  }
}

void abort_transition(Machine& m, unsigned side) { m.v.parts[side].aborted = true; }

void proceed(Machine& m, unsigned side) {
  Side& s = m.v.parts[side];
  if (s.joining || s.dc == NodeId::none) return;
  // The DC waits for a node that has fallen silent while it joined, until Corosync loses it.
  for (const NodeId n : s.members) {
    if (m.v.node(n).silent && m.v.node(n).state == NodeState::joining) return;
  }
  end_restarts(m);
  const bool is_new = s.aborted;
  if (is_new) {
    if (s.in_flight != 0 || awaits_reservation(m, side)) return;
    s.aborted = false;
    s.busy = true;
    make_plan(m, side);
  }
  if (s.busy) {
    const bool has_fired = run_graph(m, side);
    if (!s.busy && s.has_dependencies) end_transition(m, side, is_new && !has_fired);
  }
  if (s.busy) return;
  end_restarts(m);
  if (!s.aborted) end_shutdowns(m, side);
  if (s.aborted) proceed(m, side);
}

void restart_as_new_dc(Machine& m, unsigned side) {
  Side& s = m.v.parts[side];
  for (unsigned i = 0; i < m.v.resource_capacity; ++i) {
    const ResourceId r = resource_at(i);
    m.v.plan(side, r) = Plan{};
    for (const NodeId n : s.members) {
      m.v.cell(r, n).in_graph = false;
      m.v.cell(r, n).waiting_in_graph = {};
    }
  }
  s.fences = s.fences_fired = s.fences_failed = NodeSet{};
  drop_storage_plan(s);
  s.in_flight = 0;
  s.busy = false;
  s.aborted = true;
}

}  // namespace xvm::fakes::pacemaker
