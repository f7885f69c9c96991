// The whole memory of Corosync and Pacemaker: configuration, each node's history of actions,
// membership, and for each side of a partition the transition that is under way. One trivially
// copyable value without padding. A cluster of three nodes and four resources is a StateOf<3, 4>;
// State has room for 16 nodes and 64 resources.
//
//   StateOf<3, 4> s;
//   s.cluster = ClusterConfig{.node_count = 3};
//   s.resources[0].config = config;                     // before the first step, or at rest
//   step(s, NodeJoined{NodeId{0}}, out);                // fakes/pacemaker/step.hpp
#pragma once

#include "fakes/pacemaker/event.hpp"

#include <type_traits>

namespace xvm::fakes::pacemaker {

// What an administrator wrote into the CIB and corosync.conf, as far as it is modelled. Defaults
// are those of Pacemaker 2.1.5 and Corosync 3.1.7 of Debian 12, timeouts those of the recorded lab.
// Durations of resources are seconds (1..65535), those of Corosync milliseconds.
//
//   ResourceConfig c{.exists = true, .allow_migrate = true, .stickiness = 100};
//   c.colocations[0] = {ResourceId{0}, -infinity}; c.colocation_count = 1;   // never beside it
struct Colocation {  // rsc = the resource that holds this, with-rsc = `with`
  Score score = 0;
  ResourceId with = ResourceId::none;
  std::array<std::uint8_t, 3> even{};  // always 0: no padding
  friend constexpr bool operator==(const Colocation&, const Colocation&) = default;
};
inline constexpr unsigned max_colocations = 8;
inline constexpr unsigned max_orders = 4;

struct ResourceConfig {
  std::array<Score, max_nodes> location{};  // rsc_location
  std::array<Colocation, max_colocations> colocations{};
  Score stickiness = 0;
  Score priority = 0;
  std::uint16_t start_timeout_s = 20;
  std::uint16_t stop_timeout_s = 20;
  std::uint16_t monitor_timeout_s = 10;  // also of probes
  std::uint16_t migrate_to_timeout_s = 30;
  std::uint16_t migrate_from_timeout_s = 30;
  std::uint16_t monitor_interval_s = 5;   // 0: no recurring monitor
  std::uint16_t migration_threshold = 0;  // failures on a node that ban it from there; 0: no limit
  std::uint16_t failure_timeout_s = 0;    // 0: failures never expire
  std::uint16_t memory = 0;               // utilization
  std::array<ResourceId, max_orders> after{};  // rsc_order: these start before it
  std::uint8_t colocation_count = 0;
  std::uint8_t order_count = 0;
  ResourceClass kind = ResourceClass::ocf;
  OnFail on_monitor_fail = OnFail::restart;
  OnFail on_stop_fail = OnFail::fence;  // fence or block
  MultipleActive multiple_active = MultipleActive::stop_start;
  bool exists = false;
  bool allow_migrate = false;
  bool needs_storage = false;          // ordered after the Storage and colocated with it
  bool has_address = false;            // an IPaddr2 is ordered after it and colocated with it
  bool has_optional_orders = false;    // kind=Optional, as `xvm protect --after` writes them
  bool is_movable = false;             // it needs its memory in the second pool too
  std::array<std::uint8_t, 2> even{};  // always 0: no padding

  friend constexpr bool operator==(const ResourceConfig&, const ResourceConfig&) = default;
};

// Where it is kept who has which guest.
enum class Claims : std::uint8_t { folder, nodes };

struct ClusterConfig {
  std::uint16_t token_ms = 1000;
  std::uint16_t join_ms = 1500;        // from membership to the transition that counts the node in
  std::uint16_t migration_limit = 0;   // migrations at once on a node; 0: no limit
  std::uint16_t batch_limit = 0;       // actions at once; 0: no limit. A busy machine gets 1
  NodeSet remote = {};                 // Pacemaker Remote: no vote, no controller, no fencer
  bool keeps_corosync = false;         // where Pacemaker stops; see Node::is_pending
  std::uint8_t even = 0;               // always 0: no padding
  std::uint8_t fencing_attempts = 10;  // stonith-max-attempts
  std::uint8_t node_count = 0;         // remote ones too
  NoQuorumPolicy no_quorum_policy = NoQuorumPolicy::stop;
  PlacementStrategy placement = PlacementStrategy::by_count;
  bool two_node = false;      // corosync.conf; of effect with two nodes
  bool wait_for_all = false;  // ... implied by two_node
  // Recorded once (a killed pacemaker-controld): the guest that its probe found was restarted.
  // crm_simulate, given the digest of the operation, would have left it alone.
  bool respawn_restarts = true;
  Claims claims = Claims::folder;

  friend constexpr bool operator==(const ClusterConfig&, const ClusterConfig&) = default;
};

// How long the others need to notice that a node is silent: the token, lost, and the consensus
// about it, both stretched by 650 ms for each node above two.
constexpr std::uint32_t detection_ms(const ClusterConfig& c) {
  const std::uint32_t above_two = c.node_count > 2 ? c.node_count - 2u : 0u;
  const std::uint32_t token = c.token_ms + 650u * above_two;
  return token + token * 12u / 10u;
}

struct Resource {
  ResourceConfig config{};
  NodeSet bans = {};                // cli-ban constraints
  NodeId preferred = NodeId::none;  // cli-prefer constraint
  bool enabled = true;
  bool managed = true;
  bool restarting = false;        // crm_resource --restart waits for its stop
  NodeId address = NodeId::none;  // where its address is started
  bool address_managed = true;
  // Location constraints of infinite score that crm_resource --clear does not remove.
  NodeSet job_bans = {};
  NodeSet health_bans = {};
  NodeId job_target = NodeId::none;
  NodeId fallback = NodeId::none;  // a location constraint of score 1
  std::array<std::uint8_t, 2> even{};
  friend constexpr bool operator==(const Resource&, const Resource&) = default;
};

// The cluster's one anonymous clone of a Filesystem, which exists if any resource needs it. Its
// actions, like those of addresses, call no agent, take no time and never fail.
struct Storage {
  NodeSet started = {};  // by the history, so also on nodes that are lost or have left
  // Pacemaker has left these nodes without stopping it. Their next probe finds it, whatever became
  // of the history, unless NodeLost or fencing comes first.
  NodeSet left_mounted = {};
  // A resource on each of these nodes depends on the clone (model/jobs/reservation.hpp). It starts
  // with the next transition, and its stop lasts until it is no longer configured.
  NodeSet reserved = {};
  NodeSet reservation_started = {};
  NodeSet reservation_stopping = {};
  // A clone on these nodes depends on the storage (model/jobs/storage_guard.hpp). Its stop lasts
  // until GuardStopped.
  NodeSet guarded = {};
  NodeSet guard_started = {};
  NodeSet guard_stopping = {};
  bool managed = true;
  std::array<std::uint8_t, 3> even{};
  friend constexpr bool operator==(const Storage&, const Storage&) = default;
};

enum class Result : std::uint8_t { none, pending, ok, failed };

// The newest entry of one kind in the history of a resource on a node (lrm_rsc_op).
struct Record {
  std::uint32_t order = 0;  // call-id: orders the actions of one node
  std::uint32_t at_s = 0;   // last-rc-change
  Result result = Result::none;
  NodeId peer = NodeId::none;  // migrate_target of migrate_to, migrate_source of migrate_from
  std::array<std::uint8_t, 2> even{};
  friend constexpr bool operator==(const Record&, const Record&) = default;
};

enum class Role : std::uint8_t { unknown, stopped, started };
enum class Failure : std::uint8_t { none, restart, block, fence };  // the graver, the later

// A resource on one node.
struct Cell {
  Record start{}, stop{}, migrate_to{}, migrate_from{}, not_running{};
  std::uint16_t failures = 0;  // in the history
  Role role = Role::unknown;   // unknown: not probed since the node joined
  Role seen = Role::unknown;   // what those know who lost sight of the node
  Failure failure = Failure::none;
  bool start_failed = false;  // start-failure-is-fatal: banned from here
  bool absent = false;        // a monitor said that it does not run
  bool found = false;         // running, by the probe after pacemaker-controld respawned
  Op running = Op::none;
  bool killed = false;           // `running` was killed; its end is awaited
  bool monitored = false;        // the recurring monitor is set up
  std::array<Op, 2> waiting{};   // the executor runs one action of a resource at a time
  NodeId source = NodeId::none;  // of a migrate_from that runs or waits
  NodeId target = NodeId::none;  // of a migrate_to that runs or waits
  bool in_graph = false;         // the transition waits for `running`
  std::array<bool, 2> waiting_in_graph{};
  // Of recurring monitors, up to the threshold. Probes and migrations raise no fail count.
  std::uint16_t fail_count = 0;
  friend constexpr bool operator==(const Cell&, const Cell&) = default;
};

constexpr bool is_banned_by_failures(const Cell& cell, const ResourceConfig& config) {
  const std::uint16_t threshold = config.migration_threshold;
  return cell.start_failed || (threshold != 0 && cell.fail_count >= threshold);
}

enum class NodeState : std::uint8_t { down, joining, online };

inline constexpr std::uint8_t no_side = 0xff;
struct Node {
  std::uint16_t memory = 0;          // capacity
  std::uint16_t movable_memory = 0;  // a second pool, without the memory of unmanaged guests
  bool has_movable_memory = false;   // Pacemaker takes a missing amount for 0
  bool is_pending = false;           // it has left, but Corosync runs there: it is never fenced
  NodeState state = NodeState::down;
  std::uint8_t side = no_side;
  std::uint8_t parted_to = 0;     // the side that it will be on when the token is over
  std::uint8_t fence_calls = 0;   // of the fence agent, in this request
  std::uint8_t fence_failed = 0;  // requests, in a row
  NodeId fenced_by = NodeId::none;
  bool unclean = false;  // lost, and nobody knows whether its guests run
  bool silent = false;   // NodeLost was told
  bool fenced = false;   // by success, but it is counted as a member until the token is over
  bool standby = false;
  bool respawned = false;
  bool seen_all = false;  // wait_for_all is satisfied
  bool shuts_down = false;
  bool has_left = false;  // cleanly; its history stays, with what is unmanaged there
  friend constexpr bool operator==(const Node&, const Node&) = default;
};

enum class Progress : std::uint8_t { none, wanted, fired, done };

// What the transition does with one resource.
struct Plan {
  NodeSet probes = {};  // to be fired
  NodeSet probes_fired = {};
  NodeSet stops = {};  // to be fired
  NodeSet stops_fired = {};
  NodeSet stops_implied = {};  // done by fencing of the node
  NodeSet stops_last = {};     // of several: where the failure is
  Progress migrate_to = Progress::none;
  Progress migrate_from = Progress::none;
  Progress start = Progress::none;
  Progress monitor = Progress::none;
  Progress address_start = Progress::none;  // on `chosen`
  Progress address_stop = Progress::none;   // also one that fencing implies
  // A start that calls no agent, yet restarts what is ordered after it. That of an unmanaged
  // resource is never done.
  Progress pseudo_start = Progress::none;
  NodeId source = NodeId::none;
  NodeId node = NodeId::none;  // target, or where it starts or is monitored
  NodeId chosen = NodeId::none;
  bool live = false;       // its start is a migration
  bool blocked = false;    // something that cannot be stopped is in the way of the start
  bool has_start = false;  // the scheduler has considered one, be it needless or impossible
  bool has_address_start = false;
  bool is_address_blocked = false;  // it has to stop and cannot
  std::uint8_t even = 0;
  friend constexpr bool operator==(const Plan&, const Plan&) = default;
};

// One part of the cluster, with a designated controller of its own. Without a partition: side 0.
struct Side {
  NodeSet members = {};  // of Corosync
  NodeSet fences = {};   // to be fired
  NodeSet fences_fired = {};
  NodeSet fences_failed = {};
  NodeSet storage_starts = {};  // to be done
  NodeSet storage_stops = {};   // ... without those that fencing implies
  std::uint16_t in_flight = 0;  // actions and fencings that the transition waits for
  NodeId dc = NodeId::none;
  bool quorate = false;
  bool busy = false;              // a transition is under way
  bool aborted = false;           // ... and will be followed by another one
  bool joining = false;           // timer join runs; no transition before it is over
  bool has_dependencies = false;  // the transition was planned with orders, storage or addresses
  // The pseudo action of the whole clone, between the stops of guests and those of its instances.
  Progress clone_stop = Progress::none;
  bool is_clone_stop_blocked = false;
  friend constexpr bool operator==(const Side&, const Side&) = default;
};
inline constexpr unsigned sides = 2;

template <unsigned Nodes, unsigned Resources>
struct StateOf {
  static_assert(Nodes >= 1 && Nodes <= max_nodes && Resources >= 1 && Resources <= max_resources);
  static constexpr unsigned node_capacity = Nodes;
  static constexpr unsigned resource_capacity = Resources;

  std::array<Resource, Resources> resources{};
  std::array<std::array<Cell, Nodes>, Resources> cells{};  // [resource][node]
  std::array<std::array<Plan, Resources>, sides> plans{};
  std::uint32_t last_order = 0;
  std::array<Node, Nodes> nodes{};
  std::array<Side, sides> parts{};
  ClusterConfig cluster{};
  Storage storage{};

  friend constexpr bool operator==(const StateOf&, const StateOf&) = default;
};
using State = StateOf<max_nodes, max_resources>;

static_assert(std::is_trivially_copyable_v<State>);
static_assert(std::has_unique_object_representations_v<State>);  // no padding

// What crm_mon and crm_resource answer, derived from a state.
//
//   started_on(s, resource)        // nodes where it is "Started", UNCLEAN ones included
//   members(s)                     // "Online", as the quorate side sees it
template <class S>
constexpr bool is_online(const S& s, NodeId n, unsigned side = 0) {
  return s.parts[side].members.contains(n) && s.nodes[xvm::index(n)].state == NodeState::online;
}

template <class S>
constexpr NodeSet members(const S& s, unsigned side = 0) {
  NodeSet online;
  for (const NodeId n : s.parts[side].members) {
    if (is_online(s, n, side)) online = online.with(n);
  }
  return online;
}

template <class S>
constexpr NodeSet started_on(const S& s, ResourceId r, unsigned side = 0) {
  NodeSet nodes;
  for (unsigned i = 0; i < S::node_capacity; ++i) {
    const NodeId n{static_cast<std::uint8_t>(i)};
    const Cell& cell = s.cells[index(r)][i];
    const bool here = s.parts[side].members.contains(n);
    const bool takes_part = here && s.nodes[i].state == NodeState::online;
    const bool lost = s.nodes[i].unclean || s.nodes[i].has_left;
    const bool started = (takes_part ? cell.role : cell.seen) == Role::started && !cell.absent;
    if (started && (here || lost)) nodes = nodes.with(n);
  }
  return nodes;
}

template <class S>
constexpr bool is_unclean(const S& s, NodeId n) {
  return s.nodes[xvm::index(n)].unclean;
}

// Where an action of the resource's agent runs now.
template <class S>
constexpr NodeSet action_nodes(const S& s, ResourceId r) {
  NodeSet nodes;
  for (unsigned i = 0; i < S::node_capacity; ++i) {
    if (s.cells[index(r)][i].running == Op::none) continue;
    nodes = nodes.with(NodeId{static_cast<std::uint8_t>(i)});
  }
  return nodes;
}

}  // namespace xvm::fakes::pacemaker
