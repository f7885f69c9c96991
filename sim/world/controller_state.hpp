// What a world under Pacemaker holds of the node controller and of the commands of xvm, for one
// guest (sim/world/controller.hpp), and what S11 must remember of it (sim/world/reboots.hpp).
#pragma once

#include "model/invariants/healthy_guest.hpp"
#include "model/node/evacuation.hpp"
#include "model/node/task_choice.hpp"
#include "sim/world/job_state.hpp"

#include <array>

namespace xvm::sim {

// A process that runs a task.
struct TaskProcess {
  node::TaskRun run{};
  NodeId host = NodeId::none;
  NodeId source = NodeId::none;  // of the migration that it cancels
  NodeId target = NodeId::none;  // of that one, or of the one that it asks for
  bool is_outdated = false;      // the configuration or the members, since its last reading
  bool has_old_status = false;
  bool has_launched = false;   // the method that its request stands for
  bool has_succeeded = false;  // ... and that has ended well
  bool met_silence = false;    // of an offline node's hypervisor
  bool evacuates = false;      // the watcher has called it
  std::uint32_t deadline_s = 0;

  constexpr bool is_running() const { return run.request != node::Request::none; }
  friend constexpr bool operator==(const TaskProcess&, const TaskProcess&) = default;
};

template <class W>
TaskProcess process_for(const W& w, const node::TaskRun& run, NodeId host, std::int64_t timeout_s) {
  if (run.request == node::Request::none) return {};
  return {.run = run, .host = host, .deadline_s = static_cast<std::uint32_t>(w.now_s + timeout_s)};
}

// One that runs or waits.
struct StopOfGuest {
  RebootCause cause = RebootCause::none;
  bool has_begun = false;        // to shut the guest down
  bool is_half_refused = false;  // it has taken the hold, and not yet set on-fail
  friend constexpr bool operator==(const StopOfGuest&, const StopOfGuest&) = default;
};

struct GuestOnNode {
  node::LocalHistory history{};
  node::GuestMemory memory{};
  TaskProcess task{};
  std::uint16_t monitored_as = 0;  // what the last monitor began with, as one number
  std::uint32_t left_s = 0;        // when this target of a migration ceased to be a member
  std::uint16_t evacuation_tries = 0;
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
  TaskProcess command{};  // xvm migrate, its --cancel, or xvm restart
  jobs::Job job{};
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
