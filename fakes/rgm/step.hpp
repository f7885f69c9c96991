// The Resource Group Manager, with its fault monitors and its Generic Data Service layer, as one
// pure function: no clock, no input or output, no allocation.
// Executors differ (real time and processes; a virtual clock; every interleaving), this does not.
//
//   Outbox out;                                  // the caller clears it
//   step(state, Command{CommandId{1}, Verb::switch_to, GroupId{0}, NodeId{1}}, out);
//
// Every command and scha_control call gets exactly one Answer, in this step or in a later one.
//
// Where the public manuals are silent or divided, this is what it does:
// - A command that finds a START, a restart or a disable running is refused with SCHA_ERR_STATE;
//   one that finds the group stopping or between two nodes overrides the move.
// - The target dies while the source stops: TARGET_NODES still names it; the next node is chosen
//   when the group is offline, and then TARGET_NODES is empty.
// - START failed on every node: the group is offline until Pingpong_interval is over on one.
// - STOP_FAILED cleared: the group is OFFLINE until an administrator asks for it (a disabled
//   resource's group: ONLINE). Quiesced while offline: the same.
// - The fault monitor's own restart that fails is no Stop or Start failure to RGM: it gives over.
//   Giveover refused: one restart; when that fails too, nothing before the next probe.
// - evacuate keeps groups from coming by themselves; clrg switch to the node ends that at once.
// - A cluster that forms starts a group when all up nodes of its list have run BOOT.
// - START of SUNW.gds that times out kills its command under the PMF tag; a command that took its
//   tag out of PMF before runs on, unknown to RGM, beside the STOP that follows.
#pragma once

#include "fakes/rgm/event.hpp"
#include "fakes/rgm/state.hpp"

namespace xvm::fakes::rgm {

// --- step ----------------------------------------------------------------------------------------

// The inside of one step: the state, the outbox, and the functions that the files of this room
// share. Nothing outside this room includes it.
//
//   Machine m{view, out};
//   launch(m, g, n, Method::stop);

// A state of any capacity, seen by the one compiled step function. Lives for one step.
//
//   View v = view_of(state);
//   v.cell(GroupId{0}, NodeId{1}).rg
struct View {
  Group* groups;
  Cell* cells;
  Node* nodes;
  const Rules* rules;
  std::uint8_t group_capacity;
  std::uint8_t node_capacity;

  Group& group(GroupId g) const { return groups[index(g)]; }
  Node& node(NodeId n) const { return nodes[xvm::index(n)]; }
  Cell& cell(GroupId g, NodeId n) const {
    return cells[index(g) * std::size_t{node_capacity} + xvm::index(n)];
  }
  bool has(GroupId g) const { return index(g) < group_capacity && group(g).config.exists; }
  bool has(NodeId n) const { return xvm::index(n) < node_capacity; }
};

template <unsigned Nodes, unsigned Groups>
View view_of(StateOf<Nodes, Groups>& s) {
  return {s.groups.data(), s.cells.data()->data(), s.nodes.data(), &s.rules, Groups, Nodes};
}

struct Machine {
  View v;
  Outbox& out;
};

constexpr GroupId group_at(unsigned i) { return static_cast<GroupId>(i); }
constexpr NodeId node_at(unsigned i) { return static_cast<NodeId>(i); }

// step.cpp: single facts and actions.
void log(Machine& m, Line line, GroupId g, NodeId n, Method method = Method::none,
         unsigned number = 0);
void arm(Machine& m, const Timer& timer, unsigned seconds);
void answer(Machine& m, CommandId id, SchaErr err, Why why, GroupId g, NodeId n);
void set_rg(Machine& m, GroupId g, NodeId n, RgState state);
// The group's command, if any, is over for this group; answers when it is over for all groups.
void finish_command(Machine& m, GroupId g, SchaErr err, Why why, NodeId n = NodeId::none);
// Nothing goes on any more; where the group is stays as it is.
void come_to_rest(Machine& m, GroupId g);

// methods.cpp: START, STOP and the rest, with the GDS layer around them.
void launch(Machine& m, GroupId g, NodeId n, Method method);
void kill_method(Machine& m, GroupId g, NodeId n);
void on_method_timeout(Machine& m, GroupId g, NodeId n);
void on_method_ended(Machine& m, const MethodEnded& e);
void on_start_wait_over(Machine& m, GroupId g, NodeId n);
void on_start_probe_ended(Machine& m, GroupId g, NodeId n, bool ok);
void on_tag(Machine& m, const PmfTag& e);

// The group waits for nobody and nothing: a command or the monitor may start something.
bool at_rest(const Machine& m, GroupId g);
// ... and it is online (or faulted) somewhere.
bool rests_online(const Machine& m, GroupId g);

// moves.cpp: from node to node. methods.cpp: what a START or STOP leads to.
void begin_move(Machine& m, GroupId g, Cause cause, NodeId target, NodeId heading);
void begin_stopping(Machine& m, GroupId g);
void give_up_eviction(Machine& m, GroupId g, Why why);  // phase evicting: it stays where it is
void left(Machine& m, GroupId g);                       // it is offline on its master, or that died
void place(Machine& m, GroupId g);                      // it is offline: where shall it start?
void try_start(Machine& m, GroupId g);                  // phase making_room
void on_started(Machine& m, GroupId g, NodeId n, bool ok);
void on_stopped(Machine& m, GroupId g, NodeId n, bool ok);

// monitor.cpp: the fault monitor of a resource.
void start_monitor(Machine& m, GroupId g, NodeId n);
void stop_monitor(Machine& m, GroupId g, NodeId n);
void forget_monitor(Machine& m, GroupId g);  // history and counts end with the mastery
void clear_history(Machine& m, GroupId g);
void launch_probe(Machine& m, GroupId g, NodeId n);
void monitor_sleeps(Machine& m, GroupId g, NodeId n);
void on_probe_due(Machine& m, GroupId g, NodeId n);
void on_probe_ended(Machine& m, const MethodEnded& e);
void on_online_tree_died(Machine& m, GroupId g, NodeId n);
void restart_resource(Machine& m, GroupId g, Cause cause);
void count_restart(Machine& m, GroupId g);
void monitor_gives_over(Machine& m, GroupId g);
void on_monitor_giveover_refused(Machine& m, GroupId g);
// Takes the lowest free slot of the mask (the highest when all are taken) and arms its timer.
void count_in_window(Machine& m, GroupId g, TimerName name, std::uint16_t& mask, unsigned slots);

// monitor.cpp: MONITOR_CHECK on the candidates, then the move.
bool giveover_allowed(const Machine& m, GroupId g);
void begin_check(Machine& m, GroupId g, Check check, CommandId id);
void cancel_check(Machine& m, GroupId g, Why why);
void on_check_ended(Machine& m, GroupId g, NodeId n, bool ok);
void next_candidate(Machine& m, GroupId g);

// commands.cpp and monitor.cpp
void on_command(Machine& m, const Command& c);
void on_resource_command(Machine& m, const Command& c);
void on_control_call(Machine& m, const ControlCall& c);
void on_validated(Machine& m, GroupId g, NodeId n, bool ok);

// membership.cpp
void on_node_died(Machine& m, const NodeDied& e);
void on_nodes_joined(Machine& m, const NodesJoined& e);
void on_booted(Machine& m, GroupId g, NodeId n);

// moves.cpp: whatever follows from the state without any further event.
void settle(Machine& m);

void step_view(View view, const Event& event, Outbox& out);

template <unsigned Nodes, unsigned Groups>
void step(StateOf<Nodes, Groups>& state, const Event& event, Outbox& out) {
  step_view(view_of(state), event, out);
}

// --- eligibility ---------------------------------------------------------------------------------

// Where a group may run: node list, membership, affinities, ping-pong and evacuation.
//
//   NodeId n = best_node(v, g, every_node.without(source));   // NodeId::none: nowhere

// Puts a group into the state (clrg create, clrs create) or changes its properties (clrg set, clrs
// set). The group must be at rest; VALIDATE is the caller's affair (Verb::validate).
//
//   if (ConfigError e = configure(state, GroupId{0}, config); e != ConfigError::none) refuse(e);
enum class ConfigError : std::uint8_t {
  none,
  no_such_position,
  empty_node_list,
  unknown_node,
  node_twice,
  unknown_affinity_target,
  affinity_to_itself,
  circular_affinities,  // strong ones
  retry_count_above_10,
  duration_of_0_s,
  group_busy,
};

ConfigError configure_view(View view, GroupId group, const GroupConfig& config);

template <unsigned Nodes, unsigned Groups>
ConfigError configure(StateOf<Nodes, Groups>& state, GroupId group, const GroupConfig& config) {
  return configure_view(view_of(state), group, config);
}

}  // namespace xvm::fakes::rgm

namespace xvm {
template <>
struct EnumText<fakes::rgm::ConfigError> {
  static constexpr std::array text{
      "none"sv,
      "there is no room for another resource group"sv,
      "Nodelist is empty"sv,
      "Nodelist names a node that the cluster has not"sv,
      "Nodelist names a node twice"sv,
      "RG_affinities names a group that does not exist; create that one first"sv,
      "RG_affinities names the group itself"sv,
      "RG_affinities would make a circle of strong affinities"sv,
      "Retry_count is above 10"sv,
      "a timeout or interval is 0 seconds; the least is 1"sv,
      "the resource group is busy; wait, or quiesce it first"sv};
};
}  // namespace xvm

namespace xvm::fakes::rgm {

inline constexpr unsigned not_in_list = 0xff;
// Position in the node list: 0 is the most preferred node.
unsigned rank(const GroupConfig& config, NodeId node);

// An operational member; none of its BOOT methods runs.
bool node_takes_groups(const View& v, NodeId node);

// The group's strong affinities allow the node now, and no group that had to leave it hangs there.
bool affinities_allow(const View& v, GroupId g, NodeId node);

// An administrator may send the group there.
bool may_run(const View& v, GroupId g, NodeId node);

// RGM by itself would: no failed START here of late, not evacuated a moment ago.
bool eligible(const View& v, GroupId g, NodeId node);

// The best eligible node of `among`: most weak affinities kept, then the order of the node list.
inline constexpr NodeSet every_node = NodeSet::first(max_nodes);
NodeId best_node(const View& v, GroupId g, NodeSet among = every_node);

// The node that the group is bound for (heading) can still take it.
bool heading_holds(const View& v, GroupId g);

// `g` declares `kind` (strong positive: of either sort) to `target`.
bool declares(const View& v, GroupId g, Affinity kind, GroupId target);
bool declares_strong_positive(const View& v, GroupId g, GroupId target);

// The group is on the node, as far as those who need its company are concerned.
bool keeps_company(const View& v, GroupId g, NodeId node);
// The group is on the node or bound for it: those who may not meet it must go or stay away.
bool claims_node(const View& v, GroupId g, NodeId node);
// ... so that those on the node must go now. (Without Pre_evict not before the group has stopped.)
bool presses(const View& v, GroupId g, NodeId node);

// A group with a strong negative affinity to `g` is still on the node.
bool must_make_room(const View& v, GroupId g, NodeId node);

}  // namespace xvm::fakes::rgm
