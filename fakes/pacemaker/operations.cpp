#include "fakes/pacemaker/step.hpp"

#include <algorithm>

namespace xvm::fakes::pacemaker {

// --- operations ----------------------------------------------------------------------------------

// What pacemaker-execd does on every node: one action of a resource at a time, timeouts, and the
// recurring monitor, which repeats itself until it is cancelled.

namespace {

std::uint16_t timeout_of(const ResourceConfig& c, Op op) {
  switch (op) {
    case Op::start: return c.start_timeout_s;
    case Op::stop: return c.stop_timeout_s;
    case Op::migrate_to: return c.migrate_to_timeout_s;
    case Op::migrate_from: return c.migrate_from_timeout_s;
    case Op::probe:
    case Op::monitor:
    case Op::reconcile:
    case Op::adopt:
    case Op::job_migrate:
    case Op::job_stop:
    case Op::none: break;
  }
  return c.monitor_timeout_s;
}

void begin(Machine& m, ResourceId r, NodeId n, Op op, bool in_graph) {
  const ResourceConfig& c = m.v.config(r);
  Cell& cell = m.v.cell(r, n);
  cell.running = op;
  cell.killed = false;
  cell.in_graph = in_graph;
  if (m.v.node(n).silent) return;  // it does not hear of it
  Launch launch{.resource = r, .node = n, .op = op, .timeout_s = timeout_of(c, op)};
  if (op == Op::monitor) launch.interval_s = c.monitor_interval_s;
  if (op == Op::migrate_to) launch.source = n, launch.target = cell.target;
  if (op == Op::migrate_from) launch.source = cell.source, launch.target = n;
  m.out.push(launch);
  arm(m, {TimerName::operation, r, n}, launch.timeout_s * 1000u);
}

void begin_waiting(Machine& m, ResourceId r, NodeId n) {
  Cell& cell = m.v.cell(r, n);
  if (cell.waiting[0] == Op::none) return;
  const Op op = cell.waiting[0];
  const bool in_graph = cell.waiting_in_graph[0];
  cell.waiting = {cell.waiting[1], Op::none};
  cell.waiting_in_graph = {cell.waiting_in_graph[1], false};
  begin(m, r, n, op, in_graph);
}

// The executor forgets what an earlier controller asked for, if there is no room for more. Of one
// transition at most two wait: a stop and a probe.
void wait(Cell& cell, Op op, bool in_graph) {
  const bool full = cell.waiting[1] != Op::none;
  if (full && !cell.waiting_in_graph[0]) {
    cell.waiting[0] = cell.waiting[1];
    cell.waiting_in_graph[0] = cell.waiting_in_graph[1];
  }
  const std::size_t place = cell.waiting[0] == Op::none ? 0 : 1;
  cell.waiting[place] = op;
  cell.waiting_in_graph[place] = in_graph;
}

void repeat_monitor(Machine& m, ResourceId r, NodeId n) {
  const std::uint32_t interval_ms = m.v.config(r).monitor_interval_s * 1000u;
  if (m.v.cell(r, n).monitored) arm(m, {TimerName::monitor_due, r, n}, interval_ms);
}

}  // namespace

void submit(Machine& m, ResourceId r, NodeId n, Op op, bool in_graph, NodeId peer) {
  Cell& cell = m.v.cell(r, n);
  if (op == Op::stop || op == Op::migrate_to) stop_monitoring(m, r, n);
  if (op == Op::monitor) cell.monitored = true;
  if (op == Op::monitor && cell.role == Role::stopped) cell.role = Role::started;
  if (op == Op::migrate_to) {
    cell.target = peer;
    cell.migrate_to = {.order = next_order(m), .result = Result::pending, .peer = peer};
  }
  if (op == Op::migrate_from) cell.source = peer;
  if (cell.running == Op::none) return begin(m, r, n, op, in_graph);
  wait(cell, op, in_graph);
}

void stop_monitoring(Machine& m, ResourceId r, NodeId n) {
  Cell& cell = m.v.cell(r, n);
  if (!cell.monitored) return;
  cell.monitored = false;
  cancel(m, {TimerName::monitor_due, r, n});
}

void on_op_timeout(Machine& m, ResourceId r, NodeId n) {
  Cell& cell = m.v.cell(r, n);
  if (cell.running == Op::none || cell.killed) return;
  cell.killed = true;
  log(m, Line::op_timed_out, r, n, cell.running);
  m.out.push(Kill{r, n, cell.running});
}

void on_monitor_due(Machine& m, ResourceId r, NodeId n) {
  const Cell& cell = m.v.cell(r, n);
  if (!cell.monitored || m.v.node(n).silent) return;
  if (cell.running == Op::none) return begin(m, r, n, Op::monitor, false);
  repeat_monitor(m, r, n);  // something else runs: next time
}

void on_failure_expiry(Machine& m, ResourceId r, NodeId n) {
  Cell& cell = m.v.cell(r, n);
  const unsigned side = m.v.node(n).side;
  if (cell.failures == 0 || cell.failure == Failure::block || side == no_side) return;
  if (cell.failure != Failure::none) return arm(m, {TimerName::failure_expiry, r, n}, recheck_ms);
  cell.failures = cell.fail_count = 0;
  cell.start_failed = false;
  abort_transition(m, side);
  proceed(m, side);
}

void on_op_ended(Machine& m, const OpEnded& e) {
  Cell& cell = m.v.cell(e.resource, e.node);
  const unsigned side = m.v.node(e.node).side;
  if (cell.running != e.op || e.op == Op::none || side == no_side) {
    return log(m, Line::unexpected, e.resource, e.node, e.op);
  }
  const bool in_graph = cell.in_graph;
  cell.running = Op::none;
  cell.in_graph = false;
  cancel(m, {TimerName::operation, e.resource, e.node});
  const bool surprise = record(m, e, in_graph);
  if (e.op == Op::monitor) repeat_monitor(m, e.resource, e.node);
  begin_waiting(m, e.resource, e.node);
  if (in_graph) {
    const bool ok = !e.killed && e.exit_code == ocf_success;
    settle_step(m, side, e.resource, e.node, e.op, ok || (e.op == Op::probe && !surprise));
    --m.v.parts[side].in_flight;
  }
  if (surprise) abort_transition(m, side);
  proceed(m, side);
}

void drop_operations(Machine& m, NodeId n) {
  for (unsigned i = 0; i < m.v.resource_capacity; ++i) {
    const ResourceId r = resource_at(i);
    if (!m.v.has(r)) continue;
    Cell& cell = m.v.cell(r, n);
    stop_monitoring(m, r, n);
    if (cell.running != Op::none) cancel(m, {TimerName::operation, r, n});
    const unsigned in_graph = (cell.in_graph ? 1u : 0u) + (cell.waiting_in_graph[0] ? 1u : 0u) +
                              (cell.waiting_in_graph[1] ? 1u : 0u);
    const unsigned side = m.v.node(n).side;
    if (side != no_side) {
      m.v.parts[side].in_flight = static_cast<std::uint16_t>(m.v.parts[side].in_flight - in_graph);
    }
    cell.running = Op::none;
    cell.waiting = {};
    cell.in_graph = cell.killed = false;
    cell.waiting_in_graph = {};
  }
}

// --- history -------------------------------------------------------------------------------------

// Results of actions become the history of a resource on a node, and what follows from it.

namespace {

struct HistoryLine {
  Machine& m;
  const OpEnded& e;
  Cell& cell;
  Record now;
  bool ok;

  bool fail(Failure failure) const {
    const bool known = cell.failure != Failure::none;
    cell.role = Role::started;                       // Pacemaker expects the worst
    cell.failure = std::max(cell.failure, failure);  // cmp_on_fail(): the graver answer stays
    if (cell.failures < 0xffff) ++cell.failures;
    const ResourceConfig& c = m.v.config(e.resource);
    if (e.op == Op::monitor && cell.fail_count < c.migration_threshold) ++cell.fail_count;
    if (c.failure_timeout_s != 0) {
      arm(m, {TimerName::failure_expiry, e.resource, e.node}, c.failure_timeout_s * 1000u);
    }
    const Line line = e.killed ? Line::op_timed_out : Line::op_failed;
    if (!e.killed) log(m, line, e.resource, e.node, e.op, e.exit_code);
    return !known || e.op != Op::monitor;  // a monitor that goes on failing is no news
  }
  Failure monitor_failure() const {
    switch (m.v.config(e.resource).on_monitor_fail) {
      case OnFail::block: return Failure::block;
      case OnFail::fence: return Failure::fence;
      case OnFail::restart: break;
    }
    return Failure::restart;
  }

  bool probe() const {
    if (!e.killed && e.exit_code == ocf_not_running) {
      cell.not_running = now;
      cell.role = Role::stopped;
      return false;
    }
    if (!ok) return fail(Failure::restart);
    cell.role = Role::started;
    cell.found = m.v.node(e.node).respawned;
    return true;
  }
  bool start() const {
    cell.start = now;
    cell.absent = false;
    if (ok) {
      cell.role = Role::started;
      cell.failure = Failure::none;
      cell.found = false;
      return false;
    }
    cell.start_failed = true;  // start-failure-is-fatal
    return fail(Failure::restart);
  }
  bool stop() const {
    cell.stop = now;
    cell.absent = false;
    if (!ok) {
      const bool fence = m.v.config(e.resource).on_stop_fail == OnFail::fence;
      return fail(fence ? Failure::fence : Failure::block);
    }
    cell.role = Role::stopped;
    cell.failure = Failure::none;
    cell.found = false;
    return false;
  }
  bool monitor() const {
    cell.absent = !e.killed && e.exit_code == ocf_not_running;
    if (ok) return false;
    if (cell.absent) cell.not_running = now;
    if (cell.role != Role::started) return false;  // it was cancelled: a stop came first
    return fail(monitor_failure());
  }
  bool migrate_to() const {
    cell.migrate_to = now;
    cell.migrate_to.peer = cell.target;
    if (!ok) return fail(Failure::restart);
    return false;
  }
  bool migrate_from() const {
    cell.migrate_from = now;
    cell.migrate_from.peer = cell.source;
    cell.absent = false;
    if (!ok) return fail(Failure::restart);
    cell.role = Role::started;
    cell.failure = Failure::none;
    return false;
  }
};

}  // namespace

bool record(Machine& m, const OpEnded& e, bool in_graph) {
  const bool ok = !e.killed && e.exit_code == ocf_success;
  const Record now{
      .order = next_order(m), .at_s = e.began_s, .result = ok ? Result::ok : Result::failed};
  const HistoryLine entry{m, e, m.v.cell(e.resource, e.node), now, ok};
  const bool foreign = !in_graph && e.op != Op::monitor;  // of a controller that is gone
  switch (e.op) {
    case Op::probe: return entry.probe() || foreign;
    case Op::start: return entry.start() || foreign;
    case Op::stop: return entry.stop() || foreign;
    case Op::monitor: return entry.monitor();
    case Op::migrate_to: return entry.migrate_to() || foreign;
    case Op::migrate_from: return entry.migrate_from() || foreign;
    case Op::reconcile:
    case Op::adopt:
    case Op::job_migrate:
    case Op::job_stop:
    case Op::none: break;
  }
  return false;
}

}  // namespace xvm::fakes::pacemaker
