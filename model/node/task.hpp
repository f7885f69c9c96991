// What the node controller and the commands do to one guest under Pacemaker, request by request.
// agent/service/task_executor.cpp carries the requests out on a cluster, sim/world/controller.hpp
// on the simulated one. Several tasks may work on a guest at once, and each may be killed at any
// moment: a write takes effect only if the configuration is still the one that was read.
//
//   TaskRun run = begin_task(Task::check_hold);
//   while (run.request != Request::none) step_task(run, execute(run.request));
#pragma once

#include "model/node/constraint.hpp"
#include "model/node/dependency_hold.hpp"

#include <cstdint>

namespace xvm::node {

enum class Task : std::uint8_t {
  none,
  // Of the service.
  clear_refusal,  // of a stop
  check_hold,
  retry_migration,
  recover,          // a held guest that has failed
  rescue,           // a held guest that is on no member
  yield_migration,  // it keeps the recovery of another guest waiting
  finish_restart,
  review_constraint,
  adopt,
  allow_start,  // on this node
  retry_start,  // on all nodes, of a guest that runs nowhere
  write_utilization,
  reconcile,
  // Of commands.
  migrate,
  cancel_migration,
  restart,
  release_hold,  // before Pacemaker stops on this node
  // Of the whole cluster.
  revise_holds,
  // Of a command. Until its probe the guest seems stopped, so what follows it is held first.
  refresh,
  force_release,  // release_hold has run out of time (leave.hpp)
};

enum class Request : std::uint8_t {
  none,  // the task has ended
  pause,
  read_status,
  forecast_managed,        // what would become of it without the hold?
  forecast_unconstrained,  // would it go back without the constraint?
  observe_home,            // the hypervisors where Pacemaker takes it for active
  await_idle,
  abort_migration,
  send_shutdown,  // to a guest on a node that has left; nobody waits for its effect
  adopt,
  reconcile,
  write_utilization,
  // From here on they change the CIB.
  take_hold,
  refresh,
  forget_node,  // record the guest as stopped on the node that left
  clear_fail_count,
  add_constraint,
  clear_constraint,  // whoever set it, if it names the migration's target
  pin_here,          // a pin is a temporary constraint, and replaces none
  pin_alternative,
  mark_restart,  // a target-role of ours
  // Only while the configuration and the members are those of the last read_status.
  keep_hold,
  release_hold,
  revise_holds,  // release_hold does that too
  unmark_restart,
  // Only while Pacemaker has no unfinished stop of the guest.
  restore_on_fail,
  // Only while nothing at all has changed since.
  keep_constraint,
  remove_constraint,
};

// One guest in one version of the CIB, and what the scheduler makes of that. The target is that of
// `xvm migrate`; otherwise the node of the constraint.
struct ResourceStatus {
  bool exists = true;
  Hold hold = Hold::none;
  Constraint constraint = Constraint::none;
  Place place = Place::member;
  bool is_quorate = true;
  bool is_managed = true;     // and not blocked
  bool is_busy = false;       // an action for it runs, or a probe is due
  bool is_under_way = false;  // ... or an action is planned, or a migration is half done
  bool has_traces = false;    // of a failure or a migration, in Pacemaker's history
  bool is_multiple_active = false;
  bool is_disabled = false;    // also by our mark
  bool is_restarting = false;  // it has that mark
  bool has_refused = false;    // see RefusalView
  bool has_unfinished_stop = false;
  bool is_drained = false;    // its node is in standby, or an administrator banned it there
  bool is_on_target = false;  // and nowhere else
  bool target_is_member = true;
  bool target_takes_guests = true;
  bool has_dependencies = false;    // it is held, and needs a resource or is needed by one
  bool holds_are_outdated = false;  // revise_holds() would change any
  bool must_shut_down = false;      // see left_behind.hpp
  bool lacks_ticket = false;        // see HoldView

  friend constexpr bool operator==(const ResourceStatus&, const ResourceStatus&) = default;
};

struct Reply {
  bool ok = true;  // of a pause: the task has time left
  ResourceStatus status{};
  bool moves = false;  // the answer of a forecast; of an abort: the guest has arrived already
  bool stops = false;  // ... and no node would take it
  bool shuts_down_other = false;  // ... a guest that is not held
  // The nodes that could, unless that is only the forecast one. They are tried by name, since
  // Pacemaker's choice shifts as other guests move, and from the last, since it prefers the first.
  std::uint8_t alternatives = 0;
  Seen seen = Seen::unknown;
  StaleHistory stale = StaleHistory::none;

  friend constexpr bool operator==(const Reply&, const Reply&) = default;
};

enum class TaskEnd : std::uint8_t {
  done,
  failed,  // a request
  // At the timeout.
  busy,
  no_quorum,
  not_probed,
  // Of a command.
  no_resource,
  already_there,
  unmanaged,
  disabled,
  target_offline,
  target_closed,
  too_late,
};

enum class Stage : std::uint8_t { beginning, hold, restart, constraint, aborted };

struct TaskSetting {
  bool is_overdue = false;   // see HoldView
  std::uint8_t attempt = 0;  // of retry_migration, from 1
  bool has_target = false;   // of restart: the guest is to boot there
  bool has_lasted = false;   // see HoldView

  friend constexpr bool operator==(const TaskSetting&, const TaskSetting&) = default;
};

struct TaskRun {
  Task task = Task::none;
  TaskSetting setting{};
  Request request = Request::none;
  TaskEnd end = TaskEnd::done;  // until then: how it would end now
  Stage stage = Stage::beginning;
  HoldPurpose purpose = HoldPurpose::check;
  ResourceStatus status{};       // as it was read last
  std::uint8_t alternative = 0;  // which of Reply::alternatives is tried, from 1
  bool has_refreshed = false;
  bool has_seen_guest = false;  // on a node that has left
  bool has_revised = false;     // since the last pause
  bool verifies = false;        // this reading follows a write at once

  constexpr HoldCause hold_cause() const {
    return task == Task::cancel_migration ? HoldCause::cancellation : HoldCause::interruption;
  }
  // A service has removed it while the guest was still held.
  constexpr bool has_lost_pin() const { return alternative != 0 && !is_ours(status.constraint); }
  // Our hold, or a constraint that keeps the guest on its target.
  constexpr bool leaves_hold() const { return is_ours(status.hold); }
  constexpr bool leaves_constraint() const {
    return status.constraint == Constraint::foreign && status.is_on_target;
  }
  friend constexpr bool operator==(const TaskRun&, const TaskRun&) = default;
};

TaskRun begin_task(Task task, TaskSetting setting = {});

// Takes the reply to run.request, and sets the next one.
void step_task(TaskRun& run, const Reply& reply);

}  // namespace xvm::node
