// Everything that can happen to the cluster stack: commands of administrators, ends of actions,
// timers, nodes that boot, fall silent or are parted, ends of fencing, killed daemons. The
// executor's duties: it delivers the end of every launched action exactly once, unless its node
// fell silent before; nothing of a silent node until it joins again; no timer after it was
// cancelled; NodeLost of a node that fencing has just reset, before it joins again.
//
//   Event e = OpEnded{.resource = ResourceId{0}, .node = NodeId{1}, .op = Op::stop};
#pragma once

#include "model/vocabulary/claim.hpp"
#include "model/vocabulary/enum_text.hpp"
#include "model/vocabulary/fixed_list.hpp"

#include <type_traits>
#include <variant>

namespace xvm::fakes::pacemaker {

// The words of Pacemaker and Corosync: actions of resource agents, policies, commands of
// administrators. Spelled as crm_mon, crm_resource and the CIB spell them.
//
//   to_text(Op::migrate_to) == "migrate_to";

// A resource is its position in the state, which is also its position in the CIB.
enum class ResourceId : std::uint8_t { none = 0xff };
inline constexpr unsigned max_resources = 64;
constexpr unsigned index(ResourceId resource) { return static_cast<unsigned>(resource); }

// Scores saturate at INFINITY, and minus INFINITY wins (Pacemaker Explained, "Scores").
using Score = std::int32_t;
inline constexpr Score infinity = 1'000'000;

// A probe is a monitor with interval 0; it is an action of its own here, as crm_mon shows it.
enum class Op : std::uint8_t {
  none,
  probe,
  start,
  stop,
  monitor,
  migrate_to,
  migrate_from,
  // The node's service calls the agent for these; Pacemaker never hears of them.
  reconcile,
  adopt,
  job_migrate,
  job_stop,
};

// What an agent's exit code means here (OCF): 0 and 7 are the two that are no failure.
inline constexpr std::uint8_t ocf_success = 0;
inline constexpr std::uint8_t ocf_err_generic = 1;
inline constexpr std::uint8_t ocf_not_running = 7;

enum class ResourceClass : std::uint8_t { ocf, stonith };

enum class NoQuorumPolicy : std::uint8_t { stop, freeze, ignore };

enum class OnFail : std::uint8_t { restart, block, fence };

enum class MultipleActive : std::uint8_t { stop_start, stop_unexpected, block };

enum class PlacementStrategy : std::uint8_t { by_count, utilization, minimal, balanced };

enum class Verb : std::uint8_t {
  move,       // crm_resource --move -r resource -N node
  ban,        // crm_resource --ban -r resource -N node
  clear,      // crm_resource --clear -r resource
  disable,    // target-role=Stopped
  enable,     // target-role deleted
  unmanage,   // is-managed=false
  manage,     // is-managed deleted
  standby,    // crm_standby -N node -v on
  unstandby,  // crm_standby -N node -D
  cleanup,    // crm_resource --cleanup -r resource: failures are forgotten, probed again
  confirm,    // stonith_admin --confirm node: a human says that it is off
  restart,    // crm_resource --restart -r resource: target-role=Stopped until it is stopped
  score,      // a location constraint of the resource on the node, with a score
};

enum class Why : std::uint8_t {
  done,
  resource_unknown,
  node_unknown,
  already_there,    // of a move
  nothing_to_do,    // of a clear: there is no such constraint
  node_is_healthy,  // of a confirm
  not_active,       // of a restart
};

}  // namespace xvm::fakes::pacemaker

namespace xvm {
template <>
struct EnumText<fakes::pacemaker::Op> {
  static constexpr std::array text{"none"sv,    "probe"sv,       "start"sv,        "stop"sv,
                                   "monitor"sv, "migrate_to"sv,  "migrate_from"sv, "reconcile"sv,
                                   "adopt"sv,   "job-migrate"sv, "job-stop"sv};
};
template <>
struct EnumText<fakes::pacemaker::MultipleActive> {
  static constexpr std::array text{"stop_start"sv, "stop_unexpected"sv, "block"sv};
};
template <>
struct EnumText<fakes::pacemaker::PlacementStrategy> {
  static constexpr std::array text{"default"sv, "utilization"sv, "minimal"sv, "balanced"sv};
};
template <>
struct EnumText<fakes::pacemaker::Why> {
  static constexpr std::array text{
      "done"sv,
      "there is no such resource"sv,
      "there is no such node"sv,
      "the resource is active on this node already"sv,
      "there is no constraint to clear"sv,
      "the node is no unclean node; only such a one can be confirmed"sv,
      "the resource is not running and so cannot be restarted"sv};
};
}  // namespace xvm

namespace xvm::fakes::pacemaker {

// The names of the timers. The model has no clock: it asks for a named timer with a duration and is
// told of its expiry. Arming a timer that runs starts it anew.
//
//   Timer t{.name = TimerName::operation, .resource = ResourceId{0}, .node = NodeId{1}};
enum class TimerName : std::uint8_t {
  operation,       // the running action of (resource, node): its timeout
  monitor_due,     // the next recurring monitor of (resource, node)
  token,           // (-, node): the others notice that the node is silent or parted from them
  join,            // (-, -), slot: the side: joined nodes take part from now on
  fence_again,     // (-, node): the fence agent is called again, or the fencing planned anew
  failure_expiry,  // the failure-timeout of (resource, node)
};

struct Timer {
  TimerName name = TimerName::operation;
  ResourceId resource = ResourceId::none;
  NodeId node = NodeId::none;
  std::uint8_t slot = 0;
  friend constexpr bool operator==(const Timer&, const Timer&) = default;
};

// Each is a change of the CIB; what follows shows in later actions. Every one gets an Answer.
struct Command {
  std::uint16_t id = 0;
  Verb verb = Verb::move;
  ResourceId resource = ResourceId::none;
  NodeId node = NodeId::none;  // cleanup: none is every node
  std::uint8_t even = 0;
  Score score = 0;  // of a location constraint
  friend constexpr bool operator==(const Command&, const Command&) = default;
};

struct OpEnded {
  // The second in which the action began, of any clock: the CIB keeps times of actions in seconds,
  // so two of different nodes within one second have no order (last-rc-change).
  std::uint32_t began_s = 0;
  ResourceId resource = ResourceId::none;
  NodeId node = NodeId::none;
  Op op = Op::none;
  bool killed = false;  // by a Kill (timeout) or otherwise; the code is void
  std::uint8_t exit_code = 0;
  friend constexpr bool operator==(const OpEnded&, const OpEnded&) = default;
};

struct TimerExpired {
  Timer timer;
  friend constexpr bool operator==(const TimerExpired&, const TimerExpired&) = default;
};

// Corosync and Pacemaker start on a node that was silent: it booted, its history is empty. `alone`:
// it hears none of the others.
struct NodeJoined {
  NodeId node = NodeId::none;
  bool alone = false;
  friend constexpr bool operator==(const NodeJoined&, const NodeJoined&) = default;
};
// The node fell silent and does nothing for the cluster any more: power, freeze, dead corosync.
struct NodeLost {
  NodeId node = NodeId::none;
  friend constexpr bool operator==(const NodeLost&, const NodeLost&) = default;
};
// The nodes of the set and the others do not hear each other; both go on.
struct Parted {
  NodeSet nodes = {};
  friend constexpr bool operator==(const Parted&, const Parted&) = default;
};
struct Healed {  // all nodes that are up hear each other again
  friend constexpr bool operator==(const Healed&, const Healed&) = default;
};

struct FenceEnded {  // one call of the fence agent
  NodeId node = NodeId::none;
  bool ok = false;
  friend constexpr bool operator==(const FenceEnded&, const FenceEnded&) = default;
};

enum class Daemon : std::uint8_t { pacemakerd, controld };
struct Respawned {  // the daemon was killed on the node and started again by itself
  NodeId node = NodeId::none;
  Daemon daemon = Daemon::controld;
  friend constexpr bool operator==(const Respawned&, const Respawned&) = default;
};

struct Reconfigured {  // a change of the configuration that the scheduler has no use for
  friend constexpr bool operator==(const Reconfigured&, const Reconfigured&) = default;
};

// Changes of the status section, on the side of the node `by`.
enum class Erasure : std::uint8_t {
  refresh,          // crm_resource --refresh: the history on every member
  offline_history,  // that on nodes where Pacemaker was stopped
  fail_count,       // on `by`
  node_refresh,     // crm_resource --refresh --node: the history on `by`
};
struct Erase {
  Erasure what = Erasure::refresh;
  ResourceId resource = ResourceId::none;
  NodeId by = NodeId::none;
  friend constexpr bool operator==(const Erase&, const Erase&) = default;
};

// SIGTERM to pacemakerd: the node leaves once its managed resources have (Line::node_left).
struct Shutdown {
  NodeId node = NodeId::none;
  friend constexpr bool operator==(const Shutdown&, const Shutdown&) = default;
};

struct GuardStopped {  // see Storage::guarded
  NodeId node = NodeId::none;
  friend constexpr bool operator==(const GuardStopped&, const GuardStopped&) = default;
};

using Event = std::variant<Command, OpEnded, TimerExpired, NodeJoined, NodeLost, Parted, Healed,
                           FenceEnded, Respawned, Reconfigured, Erase, Shutdown, GuardStopped>;
static_assert(std::is_trivially_copyable_v<Event>);

}  // namespace xvm::fakes::pacemaker

namespace xvm {
template <>
struct EnumText<fakes::pacemaker::Daemon> {
  static constexpr std::array text{"pacemakerd"sv, "pacemaker-controld"sv};
};
}  // namespace xvm

namespace xvm::fakes::pacemaker {

// Everything that the cluster stack asks of its executor. An Outbox has room for the longest step
// (all nodes join: every resource is probed everywhere) and never allocates.
//
//   Outbox out;
//   step(state, event, out);
//   for (const Action& action : out) execute(action);

// Call the resource agent there; its end comes back as OpEnded. The members are all that the agent
// is told: source and target with migrate_to and migrate_from
// alone, so that a stop after a migration does not know of it. A probe is monitor with interval 0.
struct Launch {
  ResourceId resource = ResourceId::none;
  NodeId node = NodeId::none;
  Op op = Op::none;
  NodeId source = NodeId::none;  // OCF_RESKEY_CRM_meta_migrate_source
  NodeId target = NodeId::none;  // OCF_RESKEY_CRM_meta_migrate_target
  std::uint16_t timeout_s = 0;   // OCF_RESKEY_CRM_meta_timeout, in ms there; kept by Kill
  std::uint16_t interval_s = 0;  // OCF_RESKEY_CRM_meta_interval, in ms there; monitor alone
  friend constexpr bool operator==(const Launch&, const Launch&) = default;
};
struct Kill {  // SIGKILL to the running action; its end is still to be told, with killed = true
  ResourceId resource = ResourceId::none;
  NodeId node = NodeId::none;
  Op op = Op::none;
  friend constexpr bool operator==(const Kill&, const Kill&) = default;
};
struct Arm {
  Timer timer;
  std::uint32_t ms = 0;
  friend constexpr bool operator==(const Arm&, const Arm&) = default;
};
struct Cancel {  // also of timers that do not run
  Timer timer;
  friend constexpr bool operator==(const Cancel&, const Cancel&) = default;
};
struct Fence {  // call the fence agent on `by` to reset `node`; FenceEnded tells its end
  NodeId node = NodeId::none;
  NodeId by = NodeId::none;
  friend constexpr bool operator==(const Fence&, const Fence&) = default;
};
struct Answer {
  std::uint16_t id = 0;
  Why why = Why::done;
  friend constexpr bool operator==(const Answer&, const Answer&) = default;
};

enum class Line : std::uint8_t {
  op_failed,  // number: exit code
  op_timed_out,
  fencing_requested,
  fencing_failed,  // number: how often in a row
  fencing_given_up,
  node_terminated,
  node_lost,
  node_joined,
  node_left,  // its executor ends what it runs
  quorum_lost,
  quorum_acquired,
  storage_stopped,
  transition_invalid,  // the real controller would calculate it again and again until a change
  unexpected,          // an event that fits nothing; ignored
};
struct Log {
  Line line = Line::unexpected;
  ResourceId resource = ResourceId::none;
  NodeId node = NodeId::none;
  Op op = Op::none;
  std::uint16_t number = 0;
  friend constexpr bool operator==(const Log&, const Log&) = default;
};

using Action = std::variant<Launch, Kill, Arm, Cancel, Fence, Answer, Log>;
static_assert(std::is_trivially_copyable_v<Action>);

using Outbox = FixedList<Action, std::size_t{4} * max_resources * max_nodes>;

}  // namespace xvm::fakes::pacemaker

namespace xvm {
template <>
struct EnumText<fakes::pacemaker::Line> {
  static constexpr std::array text{"action failed"sv,
                                   "action timed out"sv,
                                   "requesting fencing"sv,
                                   "fencing failed"sv,
                                   "too many failures to fence, giving up"sv,
                                   "node was terminated"sv,
                                   "node is lost"sv,
                                   "node joined"sv,
                                   "node left"sv,
                                   "quorum lost"sv,
                                   "quorum acquired"sv,
                                   "storage stopped"sv,
                                   "transition is invalid"sv,
                                   "unexpected event"sv};
};
}  // namespace xvm
