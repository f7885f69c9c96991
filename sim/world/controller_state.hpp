// What a world under Pacemaker holds of the node controller and of the commands of xvm, for one
// guest (sim/world/controller.hpp), and what S11 must remember of it (sim/world/reboots.hpp).
#pragma once

#include "model/invariants/healthy_guest.hpp"
#include "model/jobs/change.hpp"
#include "model/node/evacuation.hpp"
#include "sim/world/job_state.hpp"

#include <array>

namespace xvm::sim {

// What a process that runs the controller has of one guest.
struct GuestInProcess {
  jobs::GuestMemory memory{};
  jobs::GuestStep asked{};  // the call that runs
  jobs::CallEnd ended{};
  bool has_launched = false;   // the method that its call stands for
  bool has_succeeded = false;  // ... and that has ended well
  bool met_silence = false;    // of an offline node's hypervisor, at the last observation

  constexpr bool is_calling() const { return asked.call != jobs::Call::none; }
  constexpr bool is_at_work() const { return is_calling() || memory.review.is_open(); }
  friend constexpr bool operator==(const GuestInProcess&, const GuestInProcess&) = default;
};

// `xvm migrate`, its --cancel or `xvm restart`, where they cannot use a job; or a command that
// changes the configuration.
struct CommandProcess {
  GuestInProcess guest{};
  jobs::NodeMemory memory{};
  jobs::Command command = jobs::Command::start;
  NodeId host = NodeId::none;
  NodeId target = NodeId::none;
  NodeId source = NodeId::none;  // of the migration that it cancels
  bool has_submitted = false;
  bool has_asked = false;  // for its guest to be settled
  bool has_committed = false;
  bool evacuates = false;  // the watcher has called it
  node::Consent consent{true, true};
  Reconfiguration edit = Reconfiguration::no_rule;
  std::uint32_t deadline_s = 0;
  std::uint64_t moving = 0;  // a bit for each guest whose job has to succeed before that edit
  NodeSet targets{};         // ... and their targets

  constexpr bool is_running() const { return host != NodeId::none; }
  friend constexpr bool operator==(const CommandProcess&, const CommandProcess&) = default;
};

// What a service has not looked at yet. The most urgent comes last.
enum class News : std::uint8_t { none, status, attention, configuration };

// The loop around the controller of a node (sim/world/controller_loop.hpp).
template <unsigned Domains>
struct LoopOnNode {
  jobs::NodeMemory memory{};
  std::int64_t look_s = jobs::idle_look_s;
  std::int64_t wake_s = 0;
  News news = News::configuration;
  bool has_committed = false;
  bool delays_leave = false;
  // Of the decision that is not committed yet, by positions in the HoldGraph.
  std::array<bool, 2 * Domains + 1> changes_hold{};
  std::array<node::Hold, 2 * Domains + 1> holds{};
  std::array<bool, Domains> was_enabled{};
  std::array<bool, Domains> is_movable{};
  std::array<NodeId, Domains> fallbacks{};
  bool changes_amounts = false;
  friend constexpr bool operator==(const LoopOnNode&, const LoopOnNode&) = default;
};

// One that runs or waits.
struct StopOfGuest {
  RebootCause cause = RebootCause::none;
  bool has_begun = false;        // to shut the guest down
  bool is_half_refused = false;  // it has taken the hold, and not yet set on-fail
  friend constexpr bool operator==(const StopOfGuest&, const StopOfGuest&) = default;
};

struct GuestOnNode {
  node::LocalHistory history{};
  GuestInProcess service{};
  std::uint16_t monitored_as = 0;  // what the last monitor began with, as one number
  std::uint32_t left_s = 0;        // when this target of a migration ceased to be a member
  std::uint32_t evacuation_tries = 0;
  jobs::RequestId ended_request = 0;  // see jobs::EndedRequests
  bool autostarts = false;
  bool was_ill = false;           // at some moment since the last action began
  bool has_failed = false;        // see HealthyStop
  bool has_refused_stop = false;  // the last one here, when no fencing was due yet
  StopOfGuest stop{};
  JobOnNode job{};
  friend constexpr bool operator==(const GuestOnNode&, const GuestOnNode&) = default;
};

// Of a whole node (sim/world/evacuation.hpp).
struct EvacuationOnNode {
  node::EvacuationState state{};
  node::EvacuationMove move = node::EvacuationMove::none;  // the last one
  bool has_service_finished = false;
  friend constexpr bool operator==(const EvacuationOnNode&, const EvacuationOnNode&) = default;
};

// L3 (sim/world/hold_harm.hpp).
struct TransitionLoop {
  std::uint32_t since_s = 0;  // 0: the last transition was valid
  std::uint32_t total_s = 0;
  friend constexpr bool operator==(const TransitionLoop&, const TransitionLoop&) = default;
};

template <unsigned Nodes>
struct ControlOf {
  std::array<GuestOnNode, Nodes> nodes{};
  CommandProcess command{};
  jobs::Job job{};
  jobs::GuestRequest request{};
  jobs::Job saved_job{};     // the last one, as a configuration that was saved then has it
  bool is_restored = false;  // `job` is that, and no service has forgotten anything since
  node::Hold hold = node::Hold::none;                    // of ours; Pacemaker only knows is-managed
  node::Constraint constraint = node::Constraint::none;  // of ours
  bool is_restarting = false;                            // its target-role is ours
  bool has_refused = false;                              // on-fail=block of its stop is ours
  bool was_blocking = false;                             // ... and an administrator's too
  bool was_released_by_hand = false;        // from a hold with dependencies, and not held again yet
  RebootCause fencing = RebootCause::none;  // of the offline node on which our hold ended
  friend constexpr bool operator==(const ControlOf&, const ControlOf&) = default;
};

}  // namespace xvm::sim
