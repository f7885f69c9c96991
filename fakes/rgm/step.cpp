#include "fakes/rgm/step.hpp"

namespace xvm::fakes::rgm {

// --- machine -------------------------------------------------------------------------------------

void log(Machine& m, Line line, GroupId g, NodeId n, Method method, unsigned number) {
  m.out.push(Log{line, g, n, method, static_cast<std::uint16_t>(number)});
}

void arm(Machine& m, const Timer& timer, unsigned seconds) {
  m.out.push(Arm{timer, static_cast<std::uint16_t>(seconds)});
}

void answer(Machine& m, CommandId id, SchaErr err, Why why, GroupId g, NodeId n) {
  if (id != CommandId::none) m.out.push(Answer{id, err, why, g, n});
}

void set_rg(Machine& m, GroupId g, NodeId n, RgState state) {
  if (m.v.cell(g, n).rg == state) return;
  m.v.cell(g, n).rg = state;
  log(m, Line::state_change, g, n, Method::none, static_cast<unsigned>(state));
}

void finish_command(Machine& m, GroupId g, SchaErr err, Why why, NodeId n) {
  Group& group = m.v.group(g);
  const CommandId id = group.command;
  if (group.leave_due) {  // the command is an evacuation, and its part is still to come
    group.so_far = Why::done;
    return;
  }
  if (err == SchaErr::noerr && group.so_far != Why::done) {
    err = SchaErr::fail;
    why = group.so_far;
  }
  group.command = CommandId::none;
  group.so_far = Why::done;
  if (id == CommandId::none) return;
  for (unsigned i = 0; i < m.v.group_capacity; ++i) {
    Group& other = m.v.groups[i];
    if (other.command != id) continue;
    if (err != SchaErr::noerr && other.so_far == Why::done) other.so_far = why;
    return;
  }
  answer(m, id, err, why, g, n);
}

void come_to_rest(Machine& m, GroupId g) {
  Group& group = m.v.group(g);
  group.phase = Phase::idle;
  group.cause = Cause::none;
  group.heading = NodeId::none;
  group.target = NodeId::none;
}

bool at_rest(const Machine& m, GroupId g) {
  const Group& group = m.v.group(g);
  return group.phase == Phase::idle && !group.quiescing && !group.leave_due;
}

bool rests_online(const Machine& m, GroupId g) {
  const Group& group = m.v.group(g);
  if (!at_rest(m, g) || group.master == NodeId::none) return false;
  const RgState rg = m.v.cell(g, group.master).rg;
  return rg == RgState::online || rg == RgState::online_faulted;
}

// --- step ----------------------------------------------------------------------------------------

namespace {

void clear_bit(std::uint16_t& mask, std::uint8_t slot) {
  if (slot < 16) mask = static_cast<std::uint16_t>(mask & ~(1u << slot));
}

struct Dispatch {
  Machine& m;

  bool names_a_cell(GroupId g, NodeId n) const {
    if (m.v.has(g) && m.v.has(n)) return true;
    log(m, Line::unexpected, g, n);
    return false;
  }

  void operator()(const Command& e) { on_command(m, e); }
  void operator()(const ControlCall& e) { on_control_call(m, e); }
  void operator()(const NodesJoined& e) { on_nodes_joined(m, e); }
  void operator()(const NodeDied& e) {
    if (m.v.has(e.node)) return on_node_died(m, e);
    log(m, Line::unexpected, GroupId::none, e.node);
  }
  void operator()(const MethodEnded& e) {
    if (names_a_cell(e.group, e.node)) on_method_ended(m, e);
  }
  void operator()(const PmfTag& e) {
    if (names_a_cell(e.group, e.node)) on_tag(m, e);
  }
  void operator()(const StatusSet& e) {
    if (!names_a_cell(e.group, e.node)) return;
    Cell& cell = m.v.cell(e.group, e.node);
    cell.status = e.status;
    cell.status_told = true;
  }
  void operator()(const Expired& e) {
    const Timer& t = e.timer;
    if (t.name == TimerName::evacuated) {
      if (m.v.has(t.node)) m.v.node(t.node).evacuated = false;
    } else if (t.node == NodeId::none) {
      if (m.v.has(t.group)) of_group(t);
    } else if (names_a_cell(t.group, t.node)) {
      of_cell(t);
    }
  }

  void of_group(const Timer& t) {
    Group& group = m.v.group(t.group);
    if (t.name == TimerName::next_step && group.phase == Phase::between) place(m, t.group);
    if (t.name == TimerName::history && t.slot < history_slots) group.history[t.slot] = 0;
    if (t.name == TimerName::restarts) clear_bit(group.restarts, t.slot);
    if (t.name == TimerName::deaths) clear_bit(group.deaths, t.slot);
  }

  void of_cell(const Timer& t) {
    Cell& cell = m.v.cell(t.group, t.node);
    switch (t.name) {
      case TimerName::method: return on_method_timeout(m, t.group, t.node);
      case TimerName::probe_due: return on_probe_due(m, t.group, t.node);
      case TimerName::start_wait: return on_start_wait_over(m, t.group, t.node);
      case TimerName::pingpong: cell.pingpong = false; return;
      case TimerName::probe:
        if (!cell.probing || cell.probe_killed) return;
        cell.probe_killed = true;
        log(m, Line::method_timed_out, t.group, t.node, Method::probe);
        return m.out.push(Kill{t.group, t.node, Method::probe});
      default: return log(m, Line::unexpected, t.group, t.node);
    }
  }
};

}  // namespace

void step_view(View view, const Event& event, Outbox& out) {
  Machine m{view, out};
  std::visit(Dispatch{m}, event);
  settle(m);
}

// --- membership ----------------------------------------------------------------------------------

namespace {

void forget_cell(Machine& m, GroupId g, NodeId n) {
  Cell& cell = m.v.cell(g, n);
  if (cell.running != Method::none) m.out.push(Cancel{{TimerName::method, g, n}});
  if (cell.running == Method::start) m.out.push(Cancel{{TimerName::start_wait, g, n}});
  if (cell.probing) m.out.push(Cancel{{TimerName::probe, g, n}});
  if (cell.resource == ResourceState::online) m.out.push(Cancel{{TimerName::probe_due, g, n}});
  if (cell.pingpong) m.out.push(Cancel{{TimerName::pingpong, g, n}});
  set_rg(m, g, n, RgState::offline);
  cell = Cell{};
}

void lost_at_rest(Machine& m, GroupId g, NodeId n) {
  Group& group = m.v.group(g);
  const bool disabling = group.phase == Phase::disabling;
  forget_monitor(m, g);
  group.master = NodeId::none;
  come_to_rest(m, g);
  finish_command(m, g, disabling ? SchaErr::noerr : SchaErr::fail,
                 disabling ? Why::done : Why::node_died, n);
}

// The node that the group was on died: no STOP; the next node of the list takes over.
void lost(Machine& m, GroupId g, NodeId n) {
  Group& group = m.v.group(g);
  cancel_check(m, g, Why::node_died);
  switch (group.phase) {
    case Phase::evicting:
    case Phase::stopping: return left(m, g);
    case Phase::rebooting:
      if (group.cause == Cause::disable || group.cause == Cause::call_restart) {
        group.cause = Cause::node_death;
      }
      return left(m, g);
    case Phase::starting:
      if (group.so_far == Why::done) group.so_far = Why::node_died;
      group.heading = group.target = NodeId::none;
      group.cause = Cause::node_death;
      return left(m, g);
    default: return lost_at_rest(m, g, n);
  }
}

void node_gone(Machine& m, GroupId g, NodeId n) {
  const bool was_validating = m.v.group(g).validating.contains(n);
  forget_cell(m, g, n);
  if (m.v.group(g).master == n) lost(m, g, n);
  if (m.v.group(g).checked == n) next_candidate(m, g);
  if (was_validating) on_validated(m, g, n, true);
}

bool has_boot(const GroupConfig& c, NodeId n) {
  return c.managed && c.has_boot && c.form == Form::own_methods && rank(c, n) != not_in_list;
}

void becomes_up(Machine& m, NodeId n) {
  m.v.node(n).state = NodeState::up;
  log(m, Line::node_up, GroupId::none, n);
}

void join(Machine& m, NodeId n) {
  m.v.node(n) = Node{.state = NodeState::booting};
  bool boots = false;
  for (unsigned i = 0; i < m.v.group_capacity; ++i) {
    const GroupId g = group_at(i);
    if (!m.v.has(g)) continue;
    Group& group = m.v.group(g);
    if (group.config.failback) group.failback_due = true;
    if (!has_boot(group.config, n)) continue;
    launch(m, g, n, Method::boot);
    boots = true;
  }
  if (!boots) becomes_up(m, n);
}

bool cluster_is_down(const Machine& m) {
  for (unsigned i = 0; i < m.v.node_capacity; ++i) {
    if (m.v.nodes[i].state != NodeState::down) return false;
  }
  return true;
}

}  // namespace

void on_node_died(Machine& m, const NodeDied& e) {
  Node& node = m.v.node(e.node);
  if (node.state == NodeState::down) return log(m, Line::unexpected, GroupId::none, e.node);
  log(m, Line::node_down, GroupId::none, e.node, Method::none, static_cast<unsigned>(e.how));
  if (node.evacuated) m.out.push(Cancel{{TimerName::evacuated, GroupId::none, e.node}});
  node = Node{};
  for (unsigned i = 0; i < m.v.group_capacity; ++i) {
    if (m.v.has(group_at(i))) node_gone(m, group_at(i), e.node);
  }
}

void on_nodes_joined(Machine& m, const NodesJoined& e) {
  const bool formed = cluster_is_down(m);
  for (unsigned i = 0; formed && i < m.v.group_capacity; ++i) m.v.groups[i].fresh = true;
  for (NodeId n : e.nodes) {
    if (m.v.has(n) && m.v.node(n).state == NodeState::down) {
      join(m, n);
    } else {
      log(m, Line::unexpected, GroupId::none, n);
    }
  }
}

// A BOOT that failed is logged; it keeps nothing from being started.
void on_booted(Machine& m, GroupId, NodeId n) {
  for (unsigned i = 0; i < m.v.group_capacity; ++i) {
    if (m.v.has(group_at(i)) && m.v.cell(group_at(i), n).running == Method::boot) return;
  }
  becomes_up(m, n);
}

}  // namespace xvm::fakes::rgm
