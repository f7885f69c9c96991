// Everything that can happen to the Resource Group Manager: commands of administrators,
// scha_control calls, ends of methods, timers, membership, and what PMF and the agent say. The
// executor's duties: it delivers the end of every launched method exactly once, unless the method's
// node died; nothing of a dead node after NodeDied; no timer after it was cancelled; the end of
// SUNW.gds's start command (also when KillTag killed it) before the death of its tree.
//
//   Event e = Command{.id = CommandId{7}, .verb = Verb::switch_to, .group = GroupId{0},
//                     .node = NodeId{1}};
#pragma once

#include "fakes/rgm/names.hpp"
#include "model/vocabulary/fixed_list.hpp"

#include <type_traits>
#include <variant>

namespace xvm::fakes::rgm {

// The names of the timers. RGM has no clock: it asks for a named timer with a duration and is told
// of its expiry. Arming a timer that runs starts it anew.
//
//   Timer t{.name = TimerName::method, .group = GroupId{0}, .node = NodeId{1}};
enum class TimerName : std::uint8_t {
  method,      // the running validate, start, stop, boot or monitor_check of (group, node)
  probe,       // the running probe of (group, node)
  probe_due,   // the monitor sleeps between two probes
  start_wait,  // SUNW.gds: START waits before it probes
  next_step,   // 0 s: the group is offline everywhere; its next node is chosen when this expires
  history,     // slot: a probe result leaves the history after Retry_interval
  restarts,    // slot: a restart leaves the count after Retry_interval
  deaths,      // slot: a death of the PMF tree leaves the count after Retry_interval
  pingpong,    // (group, node): the node is eligible again
  evacuated,   // (-, node): the node is eligible again
};

struct Timer {
  static constexpr std::uint8_t every_slot = 0xff;  // in a Cancel: whatever the slot

  TimerName name = TimerName::method;
  GroupId group = GroupId::none;
  NodeId node = NodeId::none;  // none for history, restarts, deaths and next_step
  std::uint8_t slot = 0;
  friend constexpr bool operator==(const Timer&, const Timer&) = default;
};

enum class Verb : std::uint8_t {
  switch_to,  // clrg switch -n node
  online,     // clrg online: on the best node
  offline,
  remaster,  // to the most preferred eligible node
  evacuate,  // clnode evacuate -T seconds: all groups of `node`; `group` is not used
  restart,   // clrg restart
  quiesce,   // running methods finish, nothing follows
  quiesce_kill,
  enable,
  disable,
  monitor,
  unmonitor,
  suspend,
  resume,
  clear_stop_failed,  // clrs clear -f STOP_FAILED, on `node`
  validate,           // clrs create, clrs set: VALIDATE on every member of the node list
};

struct Command {
  CommandId id = CommandId::none;
  Verb verb = Verb::online;
  GroupId group = GroupId::none;
  NodeId node = NodeId::none;
  std::uint16_t seconds = 60;  // evacuate: -T, how long the node stays ineligible; 0: only now
  friend constexpr bool operator==(const Command&, const Command&) = default;
};

enum class Control : std::uint8_t {
  giveover,
  restart,
  resource_restart,
  resource_is_restarted,
  check_giveover,
  check_restart,
};
struct ControlCall {  // scha_control, called on `caller`
  CommandId id = CommandId::none;
  Control what = Control::giveover;
  GroupId group = GroupId::none;
  NodeId caller = NodeId::none;
  friend constexpr bool operator==(const ControlCall&, const ControlCall&) = default;
};

struct MethodEnded {
  GroupId group = GroupId::none;
  NodeId node = NodeId::none;
  Method method = Method::none;
  bool killed = false;  // it was killed, by a Kill action or otherwise; the code is void
  std::uint8_t exit_code = 0;
  friend constexpr bool operator==(const MethodEnded&, const MethodEnded&) = default;
};
struct Expired {
  Timer timer;
  friend constexpr bool operator==(const Expired&, const Expired&) = default;
};

enum class Death : std::uint8_t { fenced, failfast, shutdown };
struct NodeDied {  // it is certain: fencing is confirmed, or the node panicked itself
  NodeId node = NodeId::none;
  Death how = Death::fenced;
  friend constexpr bool operator==(const NodeDied&, const NodeDied&) = default;
};
struct NodesJoined {  // several at once: the cluster is formed
  NodeSet nodes = {};
  friend constexpr bool operator==(const NodesJoined&, const NodesJoined&) = default;
};

// SUNW.gds only: what becomes of the tag <RG>,<RS>,0.svc under PMF.
enum class TagEvent : std::uint8_t { withdrawn, tree_died };
struct PmfTag {
  GroupId group = GroupId::none;
  NodeId node = NodeId::none;
  TagEvent what = TagEvent::withdrawn;
  friend constexpr bool operator==(const PmfTag&, const PmfTag&) = default;
};
struct StatusSet {  // scha_resource_setstatus; the message stays with the executor
  GroupId group = GroupId::none;
  NodeId node = NodeId::none;
  Status status = Status::ok;
  friend constexpr bool operator==(const StatusSet&, const StatusSet&) = default;
};

using Event = std::variant<Command, ControlCall, MethodEnded, Expired, NodeDied, NodesJoined,
                           PmfTag, StatusSet>;
static_assert(std::is_trivially_copyable_v<Event>);

}  // namespace xvm::fakes::rgm

namespace xvm {
template <>
struct EnumText<fakes::rgm::Verb> {
  static constexpr std::array text{
      "switch"sv,  "online"sv,    "offline"sv,    "remaster"sv, "evacuate"sv,
      "restart"sv, "quiesce"sv,   "quiesce -k"sv, "enable"sv,   "disable"sv,
      "monitor"sv, "unmonitor"sv, "suspend"sv,    "resume"sv,   "clear -f STOP_FAILED"sv,
      "validate"sv};
};
template <>
struct EnumText<fakes::rgm::Control> {
  static constexpr std::array text{"GIVEOVER"sv,         "RESTART"sv,
                                   "RESOURCE_RESTART"sv, "RESOURCE_IS_RESTARTED"sv,
                                   "CHECK_GIVEOVER"sv,   "CHECK_RESTART"sv};
};
}  // namespace xvm

namespace xvm::fakes::rgm {

// Everything that the Resource Group Manager asks of its executor. An Outbox has room for the
// longest step (all nodes join, and all groups have a BOOT) and never allocates.
//
//   Outbox out;
//   step(state, event, out);
//   for (const Action& action : out) execute(action);

// Run the method there; its end comes back as MethodEnded. The timeout is kept by RGM itself, with
// a Kill. (START of SUNW.gds: run the command under the PMF tag; its end is no end of START.)
struct Launch {
  GroupId group = GroupId::none;
  NodeId node = NodeId::none;
  Method method = Method::none;
  std::uint16_t timeout_s = 0;  // the method's timeout property, as rgmd logs it
  std::uint16_t share_s = 0;    // what the command gets of it: less for a stop of SUNW.gds
  friend constexpr bool operator==(const Launch&, const Launch&) = default;
};
struct Kill {  // SIGKILL to the running method; its end is still to be told, with killed = true
  GroupId group = GroupId::none;
  NodeId node = NodeId::none;
  Method method = Method::none;
  friend constexpr bool operator==(const Kill&, const Kill&) = default;
};
// SUNW.gds: pmfadm -s <tag> KILL: ends all that is left under the tag, within within_s. (A start
// command that took its tag out of PMF is out of reach, as in reality: it may outlive START.)
struct KillTag {
  GroupId group = GroupId::none;
  NodeId node = NodeId::none;
  std::uint16_t within_s = 0;
  friend constexpr bool operator==(const KillTag&, const KillTag&) = default;
};
struct Arm {
  Timer timer;
  std::uint16_t seconds = 0;
  friend constexpr bool operator==(const Arm&, const Arm&) = default;
};
struct Cancel {  // also of timers that do not run
  Timer timer;
  friend constexpr bool operator==(const Cancel&, const Cancel&) = default;
};
struct RebootNode {  // Failover_mode HARD; NodeDied must follow
  NodeId node = NodeId::none;
  friend constexpr bool operator==(const RebootNode&, const RebootNode&) = default;
};
struct Answer {  // a command or scha_control call is over: done, failed or refused
  CommandId id = CommandId::none;
  SchaErr err = SchaErr::noerr;
  Why why = Why::done;
  GroupId group = GroupId::none;  // that the reason is about, or none
  NodeId node = NodeId::none;
  friend constexpr bool operator==(const Answer&, const Answer&) = default;
};

enum class Line : std::uint8_t {
  launching,         // launching method <m> for the resource of <g> on <n>, timeout <number>
  method_failed,     // number: exit code
  method_timed_out,  // and is killed
  result_masked,     // SUNW.gds: the stop command failed, STOP succeeds nevertheless
  state_change,      // number: the new RgState
  probe_result,      // number: what the monitor counts
  restarting,        // number: restarts in Retry_interval, this one included
  giving_over,
  giveover_refused,
  no_eligible_node,
  node_rebooted,
  node_down,
  node_up,
  tree_died,
  unexpected,  // an event that fits nothing; ignored
};
struct Log {
  Line line = Line::unexpected;
  GroupId group = GroupId::none;
  NodeId node = NodeId::none;
  Method method = Method::none;
  std::uint16_t number = 0;
  friend constexpr bool operator==(const Log&, const Log&) = default;
};

using Action = std::variant<Launch, Kill, KillTag, Arm, Cancel, RebootNode, Answer, Log>;
static_assert(std::is_trivially_copyable_v<Action>);

using Outbox = FixedList<Action, std::size_t{64} * max_groups>;

}  // namespace xvm::fakes::rgm

namespace xvm {
template <>
struct EnumText<fakes::rgm::Line> {
  static constexpr std::array text{
      "launching method"sv, "method failed"sv,
      "method timed out"sv, "the stop command failed, STOP is reported as successful"sv,
      "state change"sv,     "the probe result is"sv,
      "restarting"sv,       "giving over"sv,
      "giveover refused"sv, "no eligible node"sv,
      "node rebooted"sv,    "node is down"sv,
      "node is up"sv,       "the process tree died"sv,
      "unexpected event"sv};
};
}  // namespace xvm
