// What the node controller and the commands do to one guest under Pacemaker, request by request.
// agent/service/task_executor.cpp carries the requests out on a cluster, sim/world/controller.hpp
// on the simulated one. Several tasks may work on a guest at once, and each may be killed at any
// moment: a write takes effect only if the configuration is still the one that was read.
//
//   TaskRun run = begin_task(Task::review_hold);
//   while (run.request != Request::none) step_task(run, execute(run.request));
#pragma once

#include "model/node/constraint.hpp"
#include "model/node/hold.hpp"

#include <cstdint>

namespace xvm::node {

enum class Task : std::uint8_t {
  none,
  // Of the service.
  convert_hold,  // one that an earlier version noted in this node's state directory
  review_hold,
  rescue,  // a held guest that is on no member
  review_constraint,
  adopt,
  allow_start,
  write_utilization,
  reconcile,
  // Of commands.
  migrate,
  cancel_migration,
  release_hold,  // before Pacemaker stops on this node
};

enum class Request : std::uint8_t {
  none,  // the task has ended
  pause,
  read_status,
  forecast_managed,        // would it move without the hold?
  forecast_unconstrained,  // would it go back without the constraint?
  observe_home,            // the hypervisor where Pacemaker takes it for active
  await_idle,
  take_hold,
  refresh,
  forget_node,  // the guest's history on the offline node
  add_constraint,
  clear_constraint,  // whoever set it, if it names the migration's target
  abort_migration,
  clear_fail_count,
  adopt,
  reconcile,
  write_utilization,
  // Only while the configuration and the members are those of the last read_status.
  convert_hold,
  keep_hold,
  release_hold,
  // Only while nothing at all has changed since.
  keep_constraint,
  remove_constraint,
};

enum class Constraint : std::uint8_t { none, ours, foreign };  // cli-prefer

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
  bool is_on_target = false;  // and nowhere else
  bool target_is_member = true;
  bool target_takes_guests = true;

  friend constexpr bool operator==(const ResourceStatus&, const ResourceStatus&) = default;
};

struct Reply {
  bool ok = true;  // of a pause: the task has time left
  ResourceStatus status{};
  bool moves = false;  // the answer of a forecast; of an abort: the guest has arrived already
  Seen seen = Seen::unknown;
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
  target_offline,
  target_closed,
  too_late,
};

enum class Stage : std::uint8_t { beginning, hold, constraint };

struct TaskRun {
  Task task = Task::none;
  Request request = Request::none;
  TaskEnd end = TaskEnd::done;  // until then: how it would end now
  Stage stage = Stage::beginning;
  HoldPurpose purpose = HoldPurpose::review;
  ResourceStatus status{};  // as it was read last
  bool is_overdue = false;  // see HoldView
  bool has_refreshed = false;
  bool verifies = false;  // this reading follows a write at once

  // Our hold, or a constraint that keeps the guest on its target.
  constexpr bool leaves_hold() const { return is_ours(status.hold); }
  constexpr bool leaves_constraint() const {
    return status.constraint != Constraint::none && status.is_on_target;
  }
  friend constexpr bool operator==(const TaskRun&, const TaskRun&) = default;
};

TaskRun begin_task(Task task, bool is_overdue = false);

// Takes the reply to run.request, and sets the next one.
void step_task(TaskRun& run, const Reply& reply);

}  // namespace xvm::node
