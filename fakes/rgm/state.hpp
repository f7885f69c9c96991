// The whole memory of the Resource Group Manager, its fault monitors and its GDS layer, as one
// trivially copyable value without padding: compare it with == or as bytes. A cluster of two nodes
// and one group is a StateOf<2, 1>; State has room for 16 nodes and 64 groups.
//
//   State s;
//   configure(s, GroupId{0}, config);                    // fakes/rgm/step.hpp
//   step(s, NodesJoined{NodeSet::first(2)}, out);        // fakes/rgm/step.hpp
//   rg_state(s, GroupId{0}, NodeId{1});
#pragma once

#include "fakes/rgm/names.hpp"

#include <type_traits>

namespace xvm::fakes::rgm {

// What an administrator registered for one resource group and its guest resource. Defaults are
// those of the 2008 design (Stop_timeout) and of SUNW.gds and ORCL.gds. All durations are
// seconds, 1..65535 unless said.
//
//   GroupConfig c{.node_count = 2, .node_list = {NodeId{1}, NodeId{0}}};   // prefers node 1
//   c.affinities[0] = {Affinity::strong_negative, GroupId{3}}; c.affinity_count = 1;
struct AffinityTo {
  Affinity kind = Affinity::weak_positive;
  GroupId target = GroupId::none;
  friend constexpr bool operator==(const AffinityTo&, const AffinityTo&) = default;
};
inline constexpr unsigned max_affinities = 8;

struct GroupConfig {
  std::uint16_t retry_interval_s = 370;
  std::uint16_t thorough_probe_interval_s = 60;
  std::uint16_t start_timeout_s = 300;
  std::uint16_t stop_timeout_s = 600;
  std::uint16_t probe_timeout_s = 30;
  std::uint16_t boot_timeout_s = 300;
  std::uint16_t validate_timeout_s = 300;  // also of MONITOR_CHECK
  std::uint16_t pingpong_interval_s = 3600;
  std::uint8_t retry_count = 2;             // 0..10
  std::uint8_t probe_timeout_weight = 100;  // what a probe that was killed counts; unconfirmed
  bool exists = true;                       // false: this position holds no group
  bool managed = true;                      // false: UNMANAGED
  bool failback = false;
  bool pre_evict = true;
  bool failover_enabled = true;  // SUNW.gds: false: nothing more once Retry_count is exceeded
  bool has_boot = true;          // Boot_command set; of no effect with SUNW.gds
  FailoverMode failover_mode = FailoverMode::soft;
  Form form = Form::own_methods;
  std::uint8_t node_count = 0;
  std::uint8_t affinity_count = 0;
  std::array<NodeId, max_nodes> node_list{};  // the first node_count, most preferred first
  std::array<AffinityTo, max_affinities> affinities{};

  friend constexpr bool operator==(const GroupConfig&, const GroupConfig&) = default;
};

// SUNW.gds gives the stop command 80 % of Stop_timeout.
constexpr std::uint16_t stop_command_share_s(const GroupConfig& c) {
  return static_cast<std::uint16_t>(c.form == Form::sunw_gds ? c.stop_timeout_s * 80u / 100u
                                                             : c.stop_timeout_s);
}
constexpr std::uint16_t final_kill_share_s(const GroupConfig& c) {
  return static_cast<std::uint16_t>(c.stop_timeout_s * 15u / 100u);
}
// The wait before the first probe of SUNW.gds's START: 3 % of Start_timeout; then steps of 5 s.
constexpr std::uint16_t first_start_wait_s(const GroupConfig& c) {
  return static_cast<std::uint16_t>(c.start_timeout_s * 3u / 100u);
}
inline constexpr std::uint16_t next_start_wait_s = 5;

// What a group is doing.
enum class Phase : std::uint8_t {
  idle,
  evicting,       // Pre_evict: PENDING_OFFLINE, but no method yet; others leave `heading` first
  stopping,       // STOP on `master`, PENDING_OFFLINE
  between,        // offline everywhere; timer next_step runs
  making_room,    // offline everywhere; others leave `heading` first
  starting,       // START on `master`, PENDING_ONLINE
  restart_stop,   // STOP, group ONLINE
  restart_start,  // START, group ONLINE
  disabling,      // STOP, group ONLINE
  enabling,       // START, group ONLINE
  rebooting,      // Failover_mode HARD: waits for the death of `master`
};

// MONITOR_CHECK on one candidate after the other; the group stays ONLINE meanwhile.
enum class Check : std::uint8_t { none, monitor_giveover, call_giveover, call_check };

inline constexpr unsigned history_slots = 8;

struct Group {
  GroupConfig config{};
  CommandId command = CommandId::none;          // that waits for the move or restart
  CommandId quiesce_command = CommandId::none;  // that waits for the group to come to rest
  CommandId check_command = CommandId::none;    // scha_control call that waits for the check
  CommandId validate_command = CommandId::none;
  NodeSet candidates = {};     // of the check, still to be asked
  NodeSet validating = {};     // nodes whose VALIDATE still runs
  std::uint16_t restarts = 0;  // one bit per restart in Retry_interval
  std::uint16_t deaths = 0;    // one bit per PMF tree death in Retry_interval
  Phase phase = Phase::idle;
  Cause cause = Cause::none;
  NodeId master = NodeId::none;   // the one node where it is not OFFLINE
  NodeId heading = NodeId::none;  // where it is to start; none: chosen when the time comes
  NodeId target = NodeId::none;   // what TARGET_NODES tells
  NodeId checked = NodeId::none;  // where MONITOR_CHECK runs
  Check check = Check::none;
  Why so_far = Why::done;  // why the command cannot end well any more; of a command to several
                           // groups (evacuate) the first failure is handed from one to the next
  bool validate_failed = false;
  bool fresh = true;       // not started since the cluster was formed: waits for BOOT on its nodes
  bool leave_due = false;  // evacuate came while it was busy: it leaves when it is idle
  bool wanted = true;      // false after clrg offline, until it is asked for again
  bool enabled = true;     // On_off_switch
  bool monitored = true;   // Monitored_switch
  bool suspended = false;
  bool quiescing = false;
  bool failback_due = false;  // a node joined; see whether it is a better one
  bool refused = false;       // the monitor's last giveover was refused
  std::array<std::uint8_t, history_slots> history{};  // probe results of the last Retry_interval

  friend constexpr bool operator==(const Group&, const Group&) = default;
};

// A group on one node.
struct Cell {
  RgState rg = RgState::offline;
  ResourceState resource = ResourceState::offline;
  Status status = Status::offline;
  Method running = Method::none;  // but for probes
  bool killed = false;            // `running` was killed; its end is awaited
  bool timed_out = false;         // ... because of its timeout
  bool probing = false;
  bool status_told = false;      // the resource itself has set its status during the last probe
  bool probe_killed = false;     // the probe was killed; its end is awaited
  bool probe_void = false;       // ... because the monitor was stopped; it counts nothing
  bool command_running = false;  // SUNW.gds: START's command (START itself goes on without it)
  bool tag_watched = false;      // SUNW.gds: PMF watches the tag
  bool pingpong = false;         // START failed here; not eligible for a while

  friend constexpr bool operator==(const Cell&, const Cell&) = default;
};

struct Node {
  NodeState state = NodeState::down;
  bool evacuated = false;  // not eligible for a while
  bool rebooting = false;  // Failover_mode HARD
  std::uint8_t even = 0;   // always 0: no padding

  friend constexpr bool operator==(const Node&, const Node&) = default;
};

struct Rules {
  bool target_nodes = true;         // false: a cluster of 2008, which has no such tag
  bool restart_names_self = false;  // TARGET_NODES of clrg restart: the node itself, or empty

  friend constexpr bool operator==(const Rules&, const Rules&) = default;
};

template <unsigned Nodes, unsigned Groups>
struct StateOf {
  static_assert(Nodes >= 1 && Nodes <= max_nodes && Groups >= 1 && Groups <= max_groups);
  static constexpr unsigned node_capacity = Nodes;
  static constexpr unsigned group_capacity = Groups;

  StateOf() {
    for (Group& g : groups) g.config.exists = false;
  }

  std::array<Group, Groups> groups{};
  std::array<std::array<Cell, Nodes>, Groups> cells{};  // [group][node]
  std::array<Node, Nodes> nodes{};
  Rules rules{};

  friend constexpr bool operator==(const StateOf&, const StateOf&) = default;
};
using State = StateOf<max_nodes, max_groups>;

static_assert(std::is_trivially_copyable_v<State>);
static_assert(std::has_unique_object_representations_v<State>);  // no padding

// What the scha_* commands answer, derived from a state.
//
//   rg_state(s, group, node)       // scha_resourcegroup_get -O RG_STATE_NODE
//   target_nodes(s, group)         // scha_resourcegroup_get -O TARGET_NODES
template <class S>
constexpr RgState rg_state(const S& s, GroupId g, NodeId n) {
  if (!s.groups[index(g)].config.managed) return RgState::unmanaged;
  return s.cells[index(g)][xvm::index(n)].rg;
}

template <class S>
constexpr ResourceState resource_state(const S& s, GroupId g, NodeId n) {
  return s.cells[index(g)][xvm::index(n)].resource;
}

// The first line of STATUS_NODE; the message is the executor's.
template <class S>
constexpr Status status(const S& s, GroupId g, NodeId n) {
  return s.cells[index(g)][xvm::index(n)].status;
}

template <class S>
constexpr bool on_off_switch(const S& s, GroupId g) {
  return s.groups[index(g)].enabled;
}

template <class S>
constexpr bool monitored_switch(const S& s, GroupId g) {
  return s.groups[index(g)].monitored;
}

// NODESTATE_NODE knows UP and DOWN only; a node is a member while its BOOT methods run.
template <class S>
constexpr bool node_is_up(const S& s, NodeId n) {
  return s.nodes[xvm::index(n)].state != NodeState::down;
}

template <class S>
constexpr NodeSet members(const S& s) {
  NodeSet up;
  for (unsigned n = 0; n < S::node_capacity; ++n) {
    if (node_is_up(s, NodeId{static_cast<std::uint8_t>(n)})) {
      up = up.with(NodeId{static_cast<std::uint8_t>(n)});
    }
  }
  return up;
}

struct TargetNodesAnswer {
  bool available = true;  // false: the cluster is too old to know the tag
  NodeId node = NodeId::none;
  friend constexpr bool operator==(const TargetNodesAnswer&, const TargetNodesAnswer&) = default;
};

// Valid while the group is PENDING_OFFLINE on its master or PENDING_ONLINE on the target, else
// empty.
template <class S>
constexpr TargetNodesAnswer target_nodes(const S& s, GroupId g) {
  const Group& group = s.groups[index(g)];
  if (!s.rules.target_nodes) return {false, NodeId::none};
  if (group.master == NodeId::none) return {};
  const RgState at_master = s.cells[index(g)][xvm::index(group.master)].rg;
  if (at_master == RgState::pending_offline) return {true, group.target};
  if (at_master == RgState::pending_online && group.target == group.master) {
    return {true, group.target};
  }
  return {};
}

}  // namespace xvm::fakes::rgm
