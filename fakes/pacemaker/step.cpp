#include "fakes/pacemaker/step.hpp"

namespace xvm::fakes::pacemaker {

// --- machine -------------------------------------------------------------------------------------

void log(Machine& m, Line line, ResourceId r, NodeId n, Op op, unsigned number) {
  m.out.push(Log{line, r, n, op, static_cast<std::uint16_t>(number)});
}

void arm(Machine& m, const Timer& timer, std::uint32_t ms) { m.out.push(Arm{timer, ms}); }

void cancel(Machine& m, const Timer& timer) { m.out.push(Cancel{timer}); }

NodeSet online_members(const Machine& m, unsigned side) {
  NodeSet online;
  for (const NodeId n : m.v.parts[side].members) {
    if (m.v.node(n).state == NodeState::online) online = online.with(n);
  }
  return online;
}

std::uint32_t next_order(Machine& m) { return ++*m.v.last_order; }

void forget(Cell& cell) {
  cell.start = cell.stop = cell.migrate_to = cell.migrate_from = cell.not_running = Record{};
  cell.failures = cell.fail_count = 0;
  cell.role = cell.seen = Role::unknown;
  cell.failure = Failure::none;
  cell.start_failed = cell.absent = cell.found = false;
}

// --- step ----------------------------------------------------------------------------------------

namespace {

struct Dispatch {
  Machine& m;

  bool known(NodeId n) const {
    if (m.v.has(n)) return true;
    log(m, Line::unexpected, ResourceId::none, n);
    return false;
  }
  bool known(ResourceId r, NodeId n) const {
    if (m.v.has(r) && m.v.has(n)) return true;
    log(m, Line::unexpected, r, n);
    return false;
  }

  void operator()(const Command& e) { on_command(m, e); }
  void operator()(const OpEnded& e) {
    if (known(e.resource, e.node)) on_op_ended(m, e);
  }
  void operator()(const NodeJoined& e) {
    if (known(e.node)) on_node_joined(m, e);
  }
  void operator()(const NodeLost& e) {
    if (known(e.node)) on_node_lost(m, e.node);
  }
  void operator()(const Parted& e) { on_parted(m, e); }
  void operator()(const Reconfigured&) {
    Storage& storage = *m.v.storage;
    const NodeSet stopped = storage.reservation_stopping.without(storage.reserved);
    storage.reservation_started = storage.reservation_started.without(stopped);
    storage.reservation_stopping = storage.reservation_stopping.without(stopped);
    for (unsigned side = 0; side < sides; ++side) abort_transition(m, side);
    for (unsigned side = 0; side < sides; ++side) proceed(m, side);
  }
  void operator()(const GuardStopped& e) {
    Storage& storage = *m.v.storage;
    const NodeSet stopped = storage.guard_stopping & NodeSet::of(e.node);
    storage.guard_started = storage.guard_started.without(stopped);
    storage.guard_stopping = storage.guard_stopping.without(stopped);
    for (unsigned side = 0; side < sides; ++side) proceed(m, side);
  }
  void operator()(const Erase& e) {
    if (known(e.resource, e.by)) on_erase(m, e);
  }
  void operator()(const Shutdown& e) {
    if (known(e.node)) on_shutdown(m, e.node);
  }
  void operator()(const Healed&) { on_healed(m); }
  void operator()(const FenceEnded& e) {
    if (known(e.node)) on_fence_ended(m, e);
  }
  void operator()(const Respawned& e) {
    if (known(e.node)) on_respawned(m, e);
  }
  void operator()(const TimerExpired& e) {
    const Timer& t = e.timer;
    switch (t.name) {
      case TimerName::operation:
        if (known(t.resource, t.node)) on_op_timeout(m, t.resource, t.node);
        return;
      case TimerName::monitor_due:
        if (known(t.resource, t.node)) on_monitor_due(m, t.resource, t.node);
        return;
      case TimerName::failure_expiry:
        if (known(t.resource, t.node)) on_failure_expiry(m, t.resource, t.node);
        return;
      case TimerName::token:
        if (known(t.node)) on_token_over(m, t.node);
        return;
      case TimerName::fence_again:
        if (known(t.node)) on_fence_again(m, t.node);
        return;
      case TimerName::join:
        if (t.slot < sides) on_join_over(m, t.slot);
        return;
    }
  }
};

}  // namespace

void step_view(View view, const Event& event, Outbox& out) {
  Machine m{view, out};
  std::visit(Dispatch{m}, event);
}

// --- fencing -------------------------------------------------------------------------------------

// What pacemaker-fenced does: a request for a reset goes from one member to the next until one of
// their fence agents succeeds; the controller asks again, up to stonith-max-attempts times.

namespace {

constexpr unsigned calls_by_one = 2;              // each member calls its agent twice
constexpr std::uint32_t between_calls_ms = 1000;  // recorded: S9

// The member that runs the fencing device, else the last one (recorded: S15); then the others.
NodeId executor(const Machine& m, unsigned side, NodeId target, unsigned number) {
  const NodeSet online = online_members(m, side).without(m.v.cluster->remote).without(target);
  NodeId first = NodeId::none;
  for (const NodeId n : online) {
    for (unsigned i = 0; i < m.v.resource_capacity; ++i) {
      const ResourceId r = resource_at(i);
      const bool device = m.v.has(r) && m.v.config(r).kind == ResourceClass::stonith;
      if (device && m.v.cell(r, n).role == Role::started) first = n;
    }
  }
  if (first == NodeId::none) {
    for (const NodeId n : online) first = n;
  }
  if (number == 0) return first;
  for (const NodeId n : online.without(first)) {
    if (--number == 0) return n;
  }
  return NodeId::none;
}

// The side whose transition waits for the reset of n; `sides`: nobody does.
unsigned side_waiting_for(const Machine& m, NodeId n) {
  for (unsigned side = 0; side < sides; ++side) {
    if (m.v.parts[side].fences_fired.contains(n)) return side;
  }
  return sides;
}

void call_agent(Machine& m, unsigned side, NodeId n) {
  Node& node = m.v.node(n);
  node.fenced_by = executor(m, side, n, node.fence_calls / calls_by_one);
  m.out.push(Fence{n, node.fenced_by});
}

void request_is_over(Machine& m, unsigned side, NodeId n, bool ok) {
  Side& s = m.v.parts[side];
  s.fences_fired = s.fences_fired.without(n);
  if (!ok) s.fences_failed = s.fences_failed.with(n);
  --s.in_flight;
}

void request_failed(Machine& m, unsigned side, NodeId n) {
  Node& node = m.v.node(n);
  ++node.fence_failed;
  log(m, Line::fencing_failed, ResourceId::none, n, Op::none, node.fence_failed);
  request_is_over(m, side, n, false);
  if (node.fence_failed < m.v.cluster->fencing_attempts) {
    abort_transition(m, side);
  } else {
    node.fence_failed = m.v.cluster->fencing_attempts;
    log(m, Line::fencing_given_up, ResourceId::none, n);
    arm(m, {TimerName::fence_again, ResourceId::none, n}, recheck_ms);
  }
  proceed(m, side);
}

}  // namespace

void request_fencing(Machine& m, unsigned side, NodeId n) {
  m.v.node(n).fence_calls = 0;
  log(m, Line::fencing_requested, ResourceId::none, n);
  call_agent(m, side, n);
}

void on_fence_ended(Machine& m, const FenceEnded& e) {
  const unsigned side = side_waiting_for(m, e.node);
  Node& node = m.v.node(e.node);
  if (e.ok) {
    node.fence_failed = 0;
    const bool member = side != sides && m.v.parts[side].members.contains(e.node);
    // The answer travels by Corosync, which waits for the silent node until its token is over.
    if (member) return void(node.fenced = true);
    if (side != sides || node.unclean) terminated(m, e.node);
    return;
  }
  if (side == sides) return;  // its controller is gone, and a new one asks anew
  ++node.fence_calls;
  if (node.fence_calls % calls_by_one != 0) {
    return arm(m, {TimerName::fence_again, ResourceId::none, e.node}, between_calls_ms);
  }
  if (executor(m, side, e.node, node.fence_calls / calls_by_one) == NodeId::none) {
    return request_failed(m, side, e.node);
  }
  call_agent(m, side, e.node);
}

void on_fence_again(Machine& m, NodeId n) {
  const unsigned side = side_waiting_for(m, n);
  if (side != sides) return call_agent(m, side, n);
  // A controller that has given up plans anew at its next recheck.
  for (unsigned other = 0; other < sides; ++other) {
    if (!m.v.parts[other].fences_failed.contains(n)) continue;
    abort_transition(m, other);
    proceed(m, other);
  }
}

// --- commands ------------------------------------------------------------------------------------

// Commands of administrators: changes of the CIB, and the confirmation that a node is off.

namespace {

bool names_resource(Verb verb) {
  return verb != Verb::standby && verb != Verb::unstandby && verb != Verb::confirm;
}
bool names_node(Verb verb) {
  return verb == Verb::move || verb == Verb::ban || verb == Verb::score || !names_resource(verb);
}

Why move(const Machine& m, const Command& c) {
  const Node& node = m.v.node(c.node);
  if (node.side != no_side && assess(m, node.side, c.resource).active == NodeSet::of(c.node)) {
    return Why::already_there;
  }
  m.v.resource(c.resource).preferred = c.node;
  m.v.resource(c.resource).bans = m.v.resource(c.resource).bans.without(c.node);
  return Why::done;
}

Why clear(const Machine& m, const Command& c) {
  Resource& resource = m.v.resource(c.resource);
  if (resource.preferred == NodeId::none && resource.bans.empty()) return Why::nothing_to_do;
  resource.preferred = NodeId::none;
  resource.bans = NodeSet{};
  return Why::done;
}

Why cleanup(Machine& m, const Command& c) {
  for (unsigned i = 0; i < m.v.cluster->node_count; ++i) {
    const NodeId n = node_at(i);
    if (c.node != NodeId::none && c.node != n) continue;
    Cell& cell = m.v.cell(c.resource, n);
    m.v.node(n).respawned = false;
    if (m.v.node(n).side == no_side || cell.failures == 0 || cell.running != Op::none) continue;
    stop_monitoring(m, c.resource, n);
    forget(cell);  // probed anew
  }
  return Why::done;
}

Why confirm(Machine& m, const Command& c) {
  if (!m.v.node(c.node).unclean) return Why::node_is_healthy;
  terminated(m, c.node);
  return Why::done;
}

NodeSet active_anywhere(const Machine& m, ResourceId r) {
  NodeSet active;
  for (unsigned side = 0; side < sides; ++side) {
    // Without members it knows what was seen long ago.
    if (!m.v.parts[side].members.empty()) active = active | assess(m, side, r).active;
  }
  return active;
}

// The tool takes the resource away by its target-role and gives that back once it is stopped: where
// it starts then is for the scores to say. Of what is disabled it restores just that.
Why restart(const Machine& m, const Command& c) {
  Resource& resource = m.v.resource(c.resource);
  if (!resource.managed || active_anywhere(m, c.resource).empty()) return Why::not_active;
  if (!resource.enabled) return Why::done;
  resource.enabled = false;
  resource.restarting = true;
  return Why::done;
}

Why carry_out(Machine& m, const Command& c) {
  switch (c.verb) {
    case Verb::move: return move(m, c);
    case Verb::ban:
      m.v.resource(c.resource).bans = m.v.resource(c.resource).bans.with(c.node);
      if (m.v.resource(c.resource).preferred == c.node) {
        m.v.resource(c.resource).preferred = NodeId::none;
      }
      return Why::done;
    case Verb::clear: return clear(m, c);
    case Verb::disable:
    case Verb::enable:
      m.v.resource(c.resource).enabled = c.verb == Verb::enable;
      m.v.resource(c.resource).restarting = false;
      return Why::done;
    case Verb::restart: return restart(m, c);
    case Verb::score:
      m.v.resource(c.resource).config.location[xvm::index(c.node)] = c.score;
      return Why::done;
    case Verb::unmanage: m.v.resource(c.resource).managed = false; return Why::done;
    case Verb::manage: m.v.resource(c.resource).managed = true; return Why::done;
    case Verb::standby: m.v.node(c.node).standby = true; return Why::done;
    case Verb::unstandby: m.v.node(c.node).standby = false; return Why::done;
    case Verb::cleanup: return cleanup(m, c);
    case Verb::confirm: return confirm(m, c);
  }
  return Why::done;
}

bool something_goes_on(const Machine& m) {
  for (unsigned side = 0; side < sides; ++side) {
    const Side& s = m.v.parts[side];
    if (s.members.empty()) continue;
    if (s.busy || s.aborted || s.joining || s.in_flight != 0) return true;
  }
  return false;
}

// The tool gives up on a stop that failed or never comes, and then too it gives the target-role
// back.
bool waits_for_stop(const Machine& m, ResourceId r) {
  if (!something_goes_on(m)) return false;
  for (unsigned i = 0; i < m.v.cluster->node_count; ++i) {
    const Failure failure = m.v.cell(r, node_at(i)).failure;
    if (failure == Failure::block || failure == Failure::fence) return false;
  }
  return !active_anywhere(m, r).empty();
}

}  // namespace

void end_restarts(Machine& m) {
  for (unsigned i = 0; i < m.v.resource_capacity; ++i) {
    Resource& resource = m.v.resource(resource_at(i));
    if (!resource.restarting || waits_for_stop(m, resource_at(i))) continue;
    resource.restarting = false;
    resource.enabled = true;
    for (unsigned side = 0; side < sides; ++side) abort_transition(m, side);
  }
}

void on_erase(Machine& m, const Erase& e) {
  const unsigned side = m.v.node(e.by).side;
  if (side == no_side) return;
  for (const NodeId n : NodeSet::first(m.v.cluster->node_count)) {
    Cell& cell = m.v.cell(e.resource, n);
    if (e.what == Erasure::fail_count && n == e.by) {
      cell.start_failed = false;
      cell.fail_count = 0;
    }
    if (e.what == Erasure::offline_history && m.v.node(n).has_left) forget(cell);
    const bool is_idle = cell.running == Op::none || cell.running == Op::monitor;
    const bool refreshes =
        e.what == Erasure::refresh || (e.what == Erasure::node_refresh && n == e.by);
    if (!refreshes || !online_members(m, side).contains(n) || !is_idle) continue;
    m.v.node(n).respawned = false;
    stop_monitoring(m, e.resource, n);
    forget(cell);
  }
  abort_transition(m, side);
  proceed(m, side);
}

void on_command(Machine& m, const Command& c) {
  if (names_resource(c.verb) && !m.v.has(c.resource)) {
    return m.out.push(Answer{c.id, Why::resource_unknown});
  }
  if (names_node(c.verb) && !m.v.has(c.node)) return m.out.push(Answer{c.id, Why::node_unknown});
  const Why why = carry_out(m, c);
  m.out.push(Answer{c.id, why});
  if (why != Why::done) return;
  for (unsigned side = 0; side < sides; ++side) {
    abort_transition(m, side);
    proceed(m, side);
  }
}

}  // namespace xvm::fakes::pacemaker
