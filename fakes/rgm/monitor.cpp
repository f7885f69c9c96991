#include "fakes/rgm/step.hpp"

#include <algorithm>
#include <bit>
#include <numeric>

namespace xvm::fakes::rgm {

// --- control calls -------------------------------------------------------------------------------

namespace {

bool gives_over(Control what) {
  return what == Control::giveover || what == Control::check_giveover;
}

// LOG_ONLY allows nothing; RESTART_ONLY allows RESOURCE_RESTART alone.
bool mode_forbids(FailoverMode mode, Control what) {
  if (what == Control::resource_is_restarted) return false;
  if (mode == FailoverMode::log_only) return true;
  return mode == FailoverMode::restart_only && what != Control::resource_restart;
}

void carry_out(Machine& m, const ControlCall& c) {
  Group& group = m.v.group(c.group);
  switch (c.what) {
    case Control::giveover: return begin_check(m, c.group, Check::call_giveover, c.id);
    case Control::check_giveover: return begin_check(m, c.group, Check::call_check, c.id);
    case Control::check_restart:
      return answer(m, c.id, SchaErr::noerr, Why::done, c.group, c.caller);
    case Control::resource_is_restarted:
      count_restart(m, c.group);
      return answer(m, c.id, SchaErr::noerr, Why::done, c.group, c.caller);
    case Control::resource_restart:
      group.command = c.id;
      return restart_resource(m, c.group, Cause::call_restart);
    case Control::restart: {
      const NodeId target = m.v.rules->restart_names_self ? c.caller : NodeId::none;
      group.command = c.id;
      return begin_move(m, c.group, Cause::restart, target, c.caller);
    }
  }
}

}  // namespace

void on_control_call(Machine& m, const ControlCall& c) {
  const auto refuse = [&](SchaErr err, Why why) { answer(m, c.id, err, why, c.group, c.caller); };
  if (!m.v.has(c.group)) return refuse(SchaErr::inval, Why::group_unknown);
  const Group& group = m.v.group(c.group);
  if (group.master != c.caller || c.caller == NodeId::none) {
    return refuse(SchaErr::state, Why::not_online_on_caller);
  }
  if (!rests_online(m, c.group) || group.check != Check::none) {
    return refuse(SchaErr::state, Why::group_busy);
  }
  if (m.v.cell(c.group, c.caller).rg != RgState::online || !group.enabled) {
    return refuse(SchaErr::state, Why::not_online_on_caller);
  }
  if (mode_forbids(group.config.failover_mode, c.what)) {
    return refuse(SchaErr::checks, Why::failover_mode_forbids);
  }
  if (gives_over(c.what) && group.suspended) return refuse(SchaErr::checks, Why::group_suspended);
  carry_out(m, c);
}

// --- giveover ------------------------------------------------------------------------------------

namespace {

NodeSet eligible_nodes(const Machine& m, GroupId g) {
  NodeSet nodes;
  for (unsigned i = 0; i < m.v.node_capacity; ++i) {
    if (eligible(m.v, g, node_at(i))) nodes = nodes.with(node_at(i));
  }
  return nodes;
}

// The group that `g` leaves its failover to (+++), or none.
GroupId delegate_of(const Machine& m, GroupId g) {
  for (unsigned i = 0; i < m.v.group_capacity; ++i) {
    const GroupId other = group_at(i);
    if (!m.v.has(other) || !declares(m.v, g, Affinity::strong_positive_delegating, other)) continue;
    if (m.v.group(other).master == m.v.group(g).master) return other;
  }
  return GroupId::none;
}

void refuse(Machine& m, GroupId g, Check check, CommandId id) {
  if (check == Check::monitor_giveover) return on_monitor_giveover_refused(m, g);
  answer(m, id, SchaErr::checks, Why::no_eligible_node, g, NodeId::none);
}

// No MONITOR_CHECK: that would ask for the other group's resource, which is sound.
void delegate(Machine& m, GroupId g, GroupId other, Check check, CommandId id) {
  const NodeId from = m.v.group(g).master;
  Group& leader = m.v.group(other);
  const NodeId to = best_node(m.v, other, every_node.without(from));
  if (to == NodeId::none || !giveover_allowed(m, other)) return refuse(m, g, check, id);
  if (check == Check::call_check) return answer(m, id, SchaErr::noerr, Why::done, g, from);
  if (check == Check::monitor_giveover)
    monitor_sleeps(m, g, from);  // should the move come to nothing
  leader.command = id;
  begin_move(m, other, Cause::giveover, to, to);
}

void accept(Machine& m, GroupId g, Check check, CommandId id, NodeId to) {
  if (check == Check::call_check) return answer(m, id, SchaErr::noerr, Why::done, g, to);
  m.v.group(g).command = id;
  begin_move(m, g, Cause::giveover, to, to);
}

}  // namespace

bool giveover_allowed(const Machine& m, GroupId g) {
  const Group& group = m.v.group(g);
  return rests_online(m, g) && group.check == Check::none && !group.suspended &&
         group.config.failover_mode != FailoverMode::restart_only &&
         group.config.failover_mode != FailoverMode::log_only;
}

void begin_check(Machine& m, GroupId g, Check check, CommandId id) {
  Group& group = m.v.group(g);
  const GroupId other = delegate_of(m, g);
  if (other != GroupId::none) return delegate(m, g, other, check, id);
  group.check = check;
  group.check_command = id;
  group.candidates = eligible_nodes(m, g).without(group.master);
  next_candidate(m, g);
}

void next_candidate(Machine& m, GroupId g) {
  Group& group = m.v.group(g);
  group.checked = NodeId::none;
  for (;;) {
    const NodeId n = best_node(m.v, g, group.candidates);
    if (n == NodeId::none) break;
    group.candidates = group.candidates.without(n);
    if (m.v.cell(g, n).running != Method::none) continue;
    group.checked = n;
    return launch(m, g, n, Method::monitor_check);
  }
  const Check check = group.check;
  const CommandId id = group.check_command;
  group.check = Check::none;
  group.check_command = CommandId::none;
  group.candidates = {};
  refuse(m, g, check, id);
}

void cancel_check(Machine& m, GroupId g, Why why) {
  Group& group = m.v.group(g);
  if (group.check == Check::none) return;
  const NodeId n = group.checked;
  answer(m, group.check_command, SchaErr::checks, why, g, n);
  group.check = Check::none;
  group.check_command = CommandId::none;
  group.candidates = {};
  group.checked = NodeId::none;
  if (n != NodeId::none) kill_method(m, g, n);
}

void on_check_ended(Machine& m, GroupId g, NodeId n, bool ok) {
  Group& group = m.v.group(g);
  if (group.checked != n) return;  // cancelled
  if (!ok || !eligible(m.v, g, n)) return next_candidate(m, g);
  const Check check = group.check;
  const CommandId id = group.check_command;
  group.check = Check::none;
  group.check_command = CommandId::none;
  group.checked = NodeId::none;
  group.candidates = {};
  accept(m, g, check, id, n);
}

// --- monitor -------------------------------------------------------------------------------------

namespace {

constexpr unsigned complete_failure = 100;
constexpr unsigned immediate_failover = 201;

// Section 4.4: 101..200 and 202..255 are undefined; the safe reading is a complete failure.
unsigned weight_of(const GroupConfig& c, const MethodEnded& e) {
  if (e.killed) return c.probe_timeout_weight;
  if (e.exit_code <= complete_failure || e.exit_code == immediate_failover) return e.exit_code;
  return complete_failure;
}

unsigned sum_of_history(const Group& group) {
  return std::accumulate(group.history.begin(), group.history.end(), 0u);
}

// When all slots are taken the youngest takes it in, and lives as long as this result.
void remember(Machine& m, GroupId g, unsigned weight) {
  Group& group = m.v.group(g);
  const auto free = std::find(group.history.begin(), group.history.end() - 1, 0);
  *free = static_cast<std::uint8_t>(std::min(complete_failure, *free + weight));
  const auto slot = static_cast<std::uint8_t>(free - group.history.begin());
  arm(m, {TimerName::history, g, NodeId::none, slot}, group.config.retry_interval_s);
}

bool may_act(const Group& group) {
  return group.phase == Phase::idle && group.check == Check::none && !group.suspended &&
         !group.quiescing && group.config.failover_mode != FailoverMode::log_only;
}

void give_in(Machine& m, GroupId g, NodeId n) {
  m.v.cell(g, n).status = Status::faulted;
  monitor_sleeps(m, g, n);
}

// Table 5.4, from "sum >= 100" on.
void act_on_failure(Machine& m, GroupId g, NodeId n) {
  const Group& group = m.v.group(g);
  m.v.cell(g, n).status = Status::degraded;
  if (!may_act(group)) return give_in(m, g, n);
  if (std::popcount(group.restarts) < group.config.retry_count) {
    return restart_resource(m, g, Cause::monitor_restart);
  }
  if (!group.config.failover_enabled) return give_in(m, g, n);
  monitor_gives_over(m, g);
}

bool fails_over_at_once(const GroupConfig& c) {
  return c.failover_enabled && c.failover_mode != FailoverMode::restart_only &&
         c.failover_mode != FailoverMode::log_only;
}

void judge(Machine& m, GroupId g, NodeId n, unsigned weight) {
  const Group& group = m.v.group(g);
  log(m, Line::probe_result, g, n, Method::probe, weight);
  if (weight == immediate_failover && fails_over_at_once(group.config) && may_act(group)) {
    m.v.cell(g, n).status = Status::degraded;
    return monitor_gives_over(m, g);
  }
  if (weight != 0) remember(m, g, std::min(weight, complete_failure));
  const unsigned sum = sum_of_history(group);
  if (sum >= complete_failure) return act_on_failure(m, g, n);
  // scds_fm_action(3HA) says of restarts that it sets no status which is set already. That a good
  // probe keeps it as well is assumed.
  Cell& cell = m.v.cell(g, n);
  if (!cell.status_told) cell.status = sum == 0 ? Status::ok : Status::degraded;
  monitor_sleeps(m, g, n);
}

}  // namespace

void start_monitor(Machine& m, GroupId g, NodeId n) {
  Cell& cell = m.v.cell(g, n);
  const bool watched = m.v.group(g).monitored;
  cell.resource = watched ? ResourceState::online : ResourceState::online_not_monitored;
  if (watched) monitor_sleeps(m, g, n);
}

void stop_monitor(Machine& m, GroupId g, NodeId n) {
  Cell& cell = m.v.cell(g, n);
  m.out.push(Cancel{{TimerName::probe_due, g, n}});
  if (!cell.probing || cell.probe_void) return;
  if (!cell.probe_killed) m.out.push(Kill{g, n, Method::probe});
  cell.probe_killed = cell.probe_void = true;
}

void clear_history(Machine& m, GroupId g) {
  m.v.group(g).history = {};
  m.out.push(Cancel{{TimerName::history, g, NodeId::none, Timer::every_slot}});
}

void forget_monitor(Machine& m, GroupId g) {
  Group& group = m.v.group(g);
  clear_history(m, g);
  group.restarts = group.deaths = 0;
  group.refused = false;
  m.out.push(Cancel{{TimerName::restarts, g, NodeId::none, Timer::every_slot}});
  m.out.push(Cancel{{TimerName::deaths, g, NodeId::none, Timer::every_slot}});
}

void launch_probe(Machine& m, GroupId g, NodeId n) {
  const std::uint16_t timeout_s = m.v.group(g).config.probe_timeout_s;
  Cell& cell = m.v.cell(g, n);
  cell.probing = true;
  cell.probe_killed = cell.probe_void = cell.status_told = false;
  m.out.push(Launch{g, n, Method::probe, timeout_s, timeout_s});
  arm(m, {TimerName::probe, g, n}, timeout_s);
}

void monitor_sleeps(Machine& m, GroupId g, NodeId n) {
  arm(m, {TimerName::probe_due, g, n}, m.v.group(g).config.thorough_probe_interval_s);
}

void on_probe_due(Machine& m, GroupId g, NodeId n) {
  const Cell& cell = m.v.cell(g, n);
  if (cell.resource != ResourceState::online || cell.running == Method::start ||
      cell.running == Method::stop) {
    return log(m, Line::unexpected, g, n, Method::probe);
  }
  if (cell.probing) return monitor_sleeps(m, g, n);  // an older one is still being killed
  launch_probe(m, g, n);
}

void on_probe_ended(Machine& m, const MethodEnded& e) {
  Cell& cell = m.v.cell(e.group, e.node);
  if (!cell.probing) return log(m, Line::unexpected, e.group, e.node, Method::probe);
  const bool counts = !cell.probe_void;
  const bool killed = e.killed || cell.probe_killed;
  cell.probing = cell.probe_killed = cell.probe_void = false;
  m.out.push(Cancel{{TimerName::probe, e.group, e.node}});
  if (cell.running == Method::start) {
    return on_start_probe_ended(m, e.group, e.node, counts && !killed && e.exit_code == 0);
  }
  if (!counts || cell.resource != ResourceState::online) return;
  MethodEnded result = e;
  result.killed = killed;
  judge(m, e.group, e.node, weight_of(m.v.group(e.group).config, result));
}

void on_online_tree_died(Machine& m, GroupId g, NodeId n) {
  const Cell& cell = m.v.cell(g, n);
  if (cell.resource != ResourceState::online) return;
  if (cell.probing) return remember(m, g, complete_failure);  // noticed in the next sleep
  m.out.push(Cancel{{TimerName::probe_due, g, n}});
  judge(m, g, n, complete_failure);
}

void count_in_window(Machine& m, GroupId g, TimerName name, std::uint16_t& mask, unsigned slots) {
  const unsigned slot = std::min<unsigned>(static_cast<unsigned>(std::countr_one(mask)), slots - 1);
  mask = static_cast<std::uint16_t>(mask | 1u << slot);
  arm(m, {name, g, NodeId::none, static_cast<std::uint8_t>(slot)},
      m.v.group(g).config.retry_interval_s);
}

void count_restart(Machine& m, GroupId g) {
  count_in_window(m, g, TimerName::restarts, m.v.group(g).restarts, 16);
}

void restart_resource(Machine& m, GroupId g, Cause cause) {
  Group& group = m.v.group(g);
  count_restart(m, g);
  group.phase = Phase::restart_stop;
  group.cause = cause;
  m.v.cell(g, group.master).resource = ResourceState::stopping;
  stop_monitor(m, g, group.master);
  log(m, Line::restarting, g, group.master, Method::none,
      static_cast<unsigned>(std::popcount(group.restarts)));
}

void monitor_gives_over(Machine& m, GroupId g) {
  log(m, Line::giving_over, g, m.v.group(g).master);
  if (!giveover_allowed(m, g)) return on_monitor_giveover_refused(m, g);
  begin_check(m, g, Check::monitor_giveover, CommandId::none);
}

// Table 5.4: a restart is attempted; when that one fails as well, not before the next probe.
void on_monitor_giveover_refused(Machine& m, GroupId g) {
  Group& group = m.v.group(g);
  log(m, Line::giveover_refused, g, group.master);
  const bool again = group.refused || !may_act(group);
  group.refused = !again;
  if (again) return give_in(m, g, group.master);
  restart_resource(m, g, Cause::monitor_restart);
}

}  // namespace xvm::fakes::rgm
