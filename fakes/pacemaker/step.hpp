// Corosync and Pacemaker 2.1.5 (membership, controller, scheduler, executor, fencer) as one pure
// function: no clock, no input or output, no allocation. What it does was recorded on a real
// cluster (recorded_*_test.cpp name the recordings) or asked of crm_simulate (oracle_test.cpp).
//
//   Outbox out;                                  // the caller clears it
//   step(state, Command{1, Verb::move, ResourceId{0}, NodeId{1}}, out);
//
// One state serves both sides of a partition: each sees of the other what it knew at the parting
// (Cell::seen), plans for itself and has a controller of its own. What it leaves out:
// - A transition that is aborted waits for the actions that are under way, as the real one does;
//   when a partition is noticed, both sides begin anew at once.
// - More than two parts; startup-fencing of nodes that were never seen; the expiry of a failure
//   that was never recovered from; groups, promotable resources, and clones but the Storage.
// - The storage is first in the CIB and the addresses are last, with no stickiness of their own.
//   Both sides of a partition know where they are started.
// - Some rules apply only to clusters with orders, storage or addresses (dependencies.hpp).
// - The monitor of an unmanaged resource whose migration has failed goes to the target; here it
//   goes to the source. The service refreshes such a resource first.
// - The connection to a remote node is no resource: it lasts while any cluster node reaches it.
// - The vote of a pending node.
// - no-quorum-policy suicide and demote; nodes that fence themselves with sbd.
#pragma once

#include "fakes/pacemaker/event.hpp"
#include "fakes/pacemaker/state.hpp"

namespace xvm::fakes::pacemaker {

// The inside of one step: the state, the outbox, and the functions that the files of this room
// share. Nothing outside this room includes it.
//
//   Machine m{view, out};
//   abort_transition(m, side);

// A state of any capacity, seen by the one compiled step function. Lives for one step.
//
//   View v = view_of(state);
//   v.cell(ResourceId{0}, NodeId{1}).role
struct View {
  Resource* resources;
  Cell* cells;
  Plan* plans;
  Node* nodes;
  Side* parts;
  Storage* storage;
  const ClusterConfig* cluster;
  std::uint32_t* last_order;
  std::uint8_t resource_capacity;
  std::uint8_t node_capacity;

  Resource& resource(ResourceId r) const { return resources[index(r)]; }
  const ResourceConfig& config(ResourceId r) const { return resource(r).config; }
  Node& node(NodeId n) const { return nodes[xvm::index(n)]; }
  Cell& cell(ResourceId r, NodeId n) const {
    return cells[index(r) * std::size_t{node_capacity} + xvm::index(n)];
  }
  Plan& plan(unsigned side, ResourceId r) const {
    return plans[side * std::size_t{resource_capacity} + index(r)];
  }
  bool has(ResourceId r) const { return index(r) < resource_capacity && config(r).exists; }
  bool has(NodeId n) const {
    return xvm::index(n) < node_capacity && xvm::index(n) < cluster->node_count;
  }
};

template <unsigned Nodes, unsigned Resources>
View view_of(StateOf<Nodes, Resources>& s) {
  return {s.resources.data(),
          s.cells.data()->data(),
          s.plans.data()->data(),
          s.nodes.data(),
          s.parts.data(),
          &s.storage,
          &s.cluster,
          &s.last_order,
          Resources,
          Nodes};
}

struct Machine {
  View v;
  Outbox& out;
};

constexpr ResourceId resource_at(unsigned i) { return static_cast<ResourceId>(i); }
constexpr NodeId node_at(unsigned i) { return static_cast<NodeId>(i); }

// step.cpp: single facts and actions.
void log(Machine& m, Line line, ResourceId r, NodeId n, Op op = Op::none, unsigned number = 0);
void arm(Machine& m, const Timer& timer, std::uint32_t ms);
void cancel(Machine& m, const Timer& timer);
NodeSet online_members(const Machine& m, unsigned side);  // that take part already
std::uint32_t next_order(Machine& m);
void forget(Cell& cell);  // the history, not what the executor is doing

inline constexpr std::uint32_t recheck_ms = 900'000;  // cluster-recheck-interval

// operations.cpp: what the executor of a node does, one action of a resource after the other.
void submit(Machine& m, ResourceId r, NodeId n, Op op, bool in_graph, NodeId peer = NodeId::none);
void stop_monitoring(Machine& m, ResourceId r, NodeId n);
void on_op_ended(Machine& m, const OpEnded& e);
void on_op_timeout(Machine& m, ResourceId r, NodeId n);
void on_monitor_due(Machine& m, ResourceId r, NodeId n);
void on_failure_expiry(Machine& m, ResourceId r, NodeId n);
void drop_operations(Machine& m, NodeId n);  // the node is gone, and they with it

// operations.cpp: results become what is known. True: the transition did not reckon with it.
bool record(Machine& m, const OpEnded& e, bool in_graph);

// plan.cpp: what the history means for one resource, as one side sees it.
struct Status {
  NodeSet active = {};                   // may run there; also nodes that the side has lost
  NodeSet failed = {};                   // ... and must be recovered
  NodeSet dangling = {};                 // migrated away, but its remains are to be stopped
  NodeSet forced = {};                   // to be stopped, whatever is known
  NodeSet unreceived = {};               // active by a migrate_to alone, whose source has stopped
  NodeId partial_source = NodeId::none;  // a migration whose migrate_to alone is done
  NodeId partial_target = NodeId::none;
  NodeId listed_first = NodeId::none;  // of several active nodes, if not the lowest
  bool blocked = false;
  bool assumed = false;  // active by a failed migration alone: its own histories say stopped
};
Status assess(const Machine& m, unsigned side, ResourceId r);
NodeId current_node(const Status& s, NodeSet clean);  // that counts as the one where it runs
bool has_managed_resource(const Machine& m, unsigned side, NodeId n);
NodeSet nodes_to_fence(const Machine& m, unsigned side);

// assignment.cpp: where every resource shall run, and the scores of one resource.
struct Assignment {
  std::array<std::array<Score, max_nodes>, max_resources> scores{};
  std::array<Status, max_resources> status{};
  std::array<NodeId, max_resources> chosen{};
  std::array<bool, max_resources> assigned{};
  std::array<bool, max_resources> under_way{};  // breaks circles of colocations
  std::array<bool, max_resources> merging{};    // ... and of wishes
  std::array<std::uint16_t, max_nodes> count{};
  std::array<std::int32_t, max_nodes> memory_left{};
  std::array<std::int32_t, max_nodes> movable_left{};
  NodeSet available = {};
  NodeSet clean = {};
  NodeSet storage = {};  // where it shall run
  bool has_dependencies = false;
};
constexpr Score add_scores(Score a, Score b) {
  if (a <= -infinity || b <= -infinity) return -infinity;
  if (a >= infinity || b >= infinity) return infinity;
  const Score sum = a + b;
  return sum > infinity ? infinity : (sum < -infinity ? -infinity : sum);
}
using Scores = std::array<Score, max_nodes>;
Scores own_scores(const Machine& m, const Assignment& a, ResourceId r);
bool any_available(const Assignment& a, const Scores& scores);
// Adds what `other` wants, and what those want who want to be with it.
void add_wishes(const Machine& m, Assignment& a, ResourceId other, Scores& scores, float factor,
                bool with_others = false);
void assign_all(const Machine& m, unsigned side, Assignment& a);

// plan.cpp: what is to be done. graph.cpp: does it, one pass after the other.
void make_plan(Machine& m, unsigned side);
void settle_step(Machine& m, unsigned side, ResourceId r, NodeId n, Op op, bool ok);
bool run_graph(Machine& m, unsigned side);         // true: it has fired an action
void abort_transition(Machine& m, unsigned side);  // another one follows, when nothing is in flight
void proceed(Machine& m, unsigned side);
void restart_as_new_dc(Machine& m, unsigned side);  // nothing is known of a transition

// step.cpp
void request_fencing(Machine& m, unsigned side, NodeId n);
void on_fence_ended(Machine& m, const FenceEnded& e);
void on_fence_again(Machine& m, NodeId n);
void terminated(Machine& m, NodeId n);  // it is certain that nothing runs there any more

// membership.cpp
void on_node_joined(Machine& m, const NodeJoined& e);
void on_node_lost(Machine& m, NodeId n);
void on_parted(Machine& m, const Parted& e);
void on_healed(Machine& m);
void on_token_over(Machine& m, NodeId n);
void on_join_over(Machine& m, unsigned side);
void on_respawned(Machine& m, const Respawned& e);
void on_shutdown(Machine& m, NodeId n);
void end_shutdowns(Machine& m, unsigned side);  // after a transition

// step.cpp
void on_command(Machine& m, const Command& c);
void on_erase(Machine& m, const Erase& e);
void end_restarts(Machine& m);  // of those that are stopped by now

void step_view(View view, const Event& event, Outbox& out);

template <unsigned Nodes, unsigned Resources>
void step(StateOf<Nodes, Resources>& state, const Event& event, Outbox& out) {
  step_view(view_of(state), event, out);
}

// What crm_mon says of a resource on that side, and what crm_simulate would do with it.
Status status_in(View view, unsigned side, ResourceId r);
Plan plan_in(View view, unsigned side, ResourceId r);
void plan_all_in(View view, unsigned side);

template <class S>
Status status_of(const S& state, unsigned side, ResourceId r) {
  return status_in(view_of(const_cast<S&>(state)), side, r);
}
template <class S>
Plan plan_for(S copy, unsigned side, ResourceId r) {
  return plan_in(view_of(copy), side, r);
}
// Overwrites the transition in copy.plans[side] and copy.parts[side] with the next one.
template <class S>
void plan_all(S& copy, unsigned side) {
  plan_all_in(view_of(copy), side);
}

}  // namespace xvm::fakes::pacemaker
