#include "model/node/task.hpp"

#include "model/node/stop_refusal.hpp"

#include <utility>

namespace xvm::node {
namespace {

Request end_as(TaskRun& r, TaskEnd end) {
  r.end = end;
  return Request::none;
}

Request pause_as(TaskRun& r, TaskEnd end) {
  r.end = end;
  return Request::pause;
}

Request await_cluster(TaskRun& r) {
  return pause_as(r, r.status.is_quorate ? TaskEnd::busy : TaskEnd::no_quorum);
}

Request enter(TaskRun& r, Stage stage) {
  r.stage = stage;
  return Request::read_status;
}

Request enter_hold(TaskRun& r, HoldPurpose purpose) {
  r.purpose = purpose;
  return enter(r, Stage::hold);
}

// A conditional write does not tell whether its condition held.
Request verify(TaskRun& r) {
  r.verifies = true;
  return Request::read_status;
}

// --- holds ---------------------------------------------------------------------------------------

Request end_of_hold(TaskRun& r) {
  const bool lets_move = r.purpose == HoldPurpose::let_move;
  if (r.task == Task::migrate && lets_move) return Request::await_idle;
  return end_as(r,
                r.task == Task::cancel_migration && lets_move ? TaskEnd::too_late : TaskEnd::done);
}

Request move_hold(TaskRun& r, Outlook outlook, Seen there,
                  StaleHistory stale = StaleHistory::none) {
  const ResourceStatus& s = r.status;
  switch (judge_hold({.hold = s.hold,
                      .purpose = r.purpose,
                      .place = s.place,
                      .is_quorate = s.is_quorate,
                      .is_busy = s.is_busy,
                      .has_traces = s.has_traces,
                      .is_disabled = s.is_disabled,
                      .outlook = outlook,
                      .there = there,
                      .is_overdue = r.setting.is_overdue,
                      .has_lasted = r.setting.has_lasted,
                      .is_multiple_active = s.is_multiple_active,
                      .has_refreshed = r.has_refreshed,
                      .stale = stale,
                      .must_shut_down = s.must_shut_down && !s.holds_are_outdated,
                      .lacks_ticket = s.lacks_ticket})) {
    case HoldMove::done: break;
    case HoldMove::wait: return await_cluster(r);
    // Each one aborts Pacemaker's transition. But on a node that stops, no other task follows.
    case HoldMove::refresh:
      if (r.task == Task::release_hold && stale == StaleHistory::on_member) return Request::refresh;
      return r.has_refreshed ? pause_as(r, TaskEnd::not_probed) : Request::refresh;
    case HoldMove::forget_node: return Request::forget_node;
    case HoldMove::make_stay: return Request::keep_hold;
    case HoldMove::shut_down: return Request::send_shutdown;
    case HoldMove::release: return Request::release_hold;
  }
  return end_of_hold(r);
}

// Pacemaker would choose the same target each time, so a drain goes round the other nodes.
Request after_forecast(TaskRun& r, const Reply& forecast) {
  const ResourceStatus& s = r.status;
  Outlook outlook = forecast.moves ? Outlook::moves : Outlook::stays;
  if (forecast.stops && s.is_drained) outlook = Outlook::stops;
  if (forecast.shuts_down_other && r.setting.attempt > 2) outlook = Outlook::disturbs;
  const Request next = move_hold(r, outlook, Seen::unknown);
  const bool may_divert = next == Request::release_hold && r.purpose == HoldPurpose::retry &&
                          s.is_drained && s.constraint == Constraint::none && r.alternative == 0;
  if (!may_divert || outlook != Outlook::moves) return next;
  r.alternative = static_cast<std::uint8_t>(r.setting.attempt % (forecast.alternatives + 1));
  return r.alternative == 0 ? next : Request::pin_alternative;
}

RefusalMove refusal_move(const TaskRun& r) {
  const ResourceStatus& s = r.status;
  // A start may wait for a fencing, and the guest should not run with the refusal's on-fail.
  const bool may_migrate = s.is_managed && s.place != Place::nowhere;
  return judge_refusal({.has_refused = s.has_refused,
                        .place = s.place,
                        .is_quorate = s.is_quorate,
                        .is_busy = may_migrate ? s.is_under_way : s.is_busy,
                        .has_refreshed = r.has_refreshed,
                        .has_unfinished_stop = s.has_unfinished_stop});
}

Request review_hold(TaskRun& r) {
  const ResourceStatus& s = r.status;
  // At once: after a pause, another migration may have failed.
  if (std::exchange(r.verifies, false)) {
    return is_ours(s.hold) ? pause_as(r, TaskEnd::busy) : end_of_hold(r);
  }
  // The stop that comes next must not block if it fails, and the service may have ended.
  if (is_ours(s.hold) && r.purpose == HoldPurpose::let_move) {
    if (refusal_move(r) == RefusalMove::refresh) return Request::refresh;
    if (refusal_move(r) == RefusalMove::restore_on_fail) return Request::restore_on_fail;
  }
  // Active on two nodes, it has had another migration since its monitor failed.
  if (r.purpose == HoldPurpose::recover && s.is_multiple_active) r.purpose = HoldPurpose::check;
  if (is_ours(s.hold) && !s.is_busy && r.purpose != HoldPurpose::recover) {
    const bool keeps_failing = s.has_traces && r.has_refreshed;
    if (s.place == Place::left || keeps_failing) return Request::observe_home;
    if (s.place == Place::member && !s.has_traces) return Request::forecast_managed;
  }
  return move_hold(r, Outlook::moves, Seen::unknown);
}

// Without waiting for Pacemaker's probes. A node that has left would be fenced if it is listed.
Request force_release(TaskRun& r) {
  const ResourceStatus& s = r.status;
  if (!is_set_by_us(s.hold)) return end_as(r, TaskEnd::done);
  const bool may_fence = s.place == Place::left || s.is_multiple_active;
  if (std::exchange(r.verifies, false) || !s.is_quorate || may_fence) return await_cluster(r);
  return Request::release_hold;
}

Request clear_refusal(TaskRun& r) {
  const bool has_just_written = std::exchange(r.verifies, false);
  const RefusalMove move = refusal_move(r);
  if (move == RefusalMove::done) return end_as(r, TaskEnd::done);
  if (move == RefusalMove::wait || has_just_written) return await_cluster(r);
  return move == RefusalMove::refresh ? Request::refresh : Request::restore_on_fail;
}

// --- constraints ---------------------------------------------------------------------------------

Request move_constraint(TaskRun& r, bool would_go_back) {
  const ResourceStatus& s = r.status;
  const ConstraintMove move = judge_constraint({.is_ours = is_ours(s.constraint),
                                                .is_quorate = s.is_quorate,
                                                .is_under_way = s.is_under_way || s.is_restarting,
                                                .is_there = s.is_on_target,
                                                .would_go_back = would_go_back});
  const bool has_just_written = std::exchange(r.verifies, false);
  if (move == ConstraintMove::done) {
    const bool has_failed = r.task == Task::migrate && s.hold == Hold::retry;
    return has_failed ? enter_hold(r, HoldPurpose::check) : end_as(r, TaskEnd::done);
  }
  if (move == ConstraintMove::wait || has_just_written) return await_cluster(r);
  return move == ConstraintMove::keep ? Request::keep_constraint : Request::remove_constraint;
}

Request review_constraint(TaskRun& r) {
  const ResourceStatus& s = r.status;
  // The pin of HoldVerdict::hold_and_pin has not been tried yet.
  const bool awaits_try = s.constraint == Constraint::temporary && s.hold == Hold::retry &&
                          s.has_dependencies && (s.is_busy || s.has_traces || s.holds_are_outdated);
  if (awaits_try) return end_as(r, TaskEnd::done);
  const bool has_arrived = s.constraint == Constraint::ours && s.is_on_target && !s.is_under_way;
  return has_arrived && !r.verifies ? Request::forecast_unconstrained : move_constraint(r, false);
}

// The abort may have waited so long that its hold has ended, and another migration has begun.
Request clear_cancelled(TaskRun& r) {
  const bool moves_again = r.status.is_managed && r.status.is_under_way;
  return moves_again ? end_as(r, TaskEnd::too_late) : Request::clear_constraint;
}

// Of `xvm migrate`, and of a restart on another node.
Request begin_move(TaskRun& r) {
  const ResourceStatus& s = r.status;
  const bool migrates = r.task == Task::migrate;
  const bool is_held = is_ours(s.hold);
  switch (judge_migrate({.is_under_way = s.is_under_way || (migrates && is_held && s.has_traces),
                         .is_there = s.is_on_target,
                         .is_managed = s.is_managed || is_held,
                         .target_is_member = s.target_is_member,
                         .target_takes_guests = s.target_takes_guests})) {
    case MigrateMove::wait: return pause_as(r, TaskEnd::busy);
    case MigrateMove::is_there: return end_as(r, TaskEnd::already_there);
    case MigrateMove::unmanaged: return end_as(r, TaskEnd::unmanaged);
    case MigrateMove::offline: return end_as(r, TaskEnd::target_offline);
    case MigrateMove::closed: return end_as(r, TaskEnd::target_closed);
    case MigrateMove::constrain: break;
  }
  return migrates ? Request::add_constraint : Request::mark_restart;
}

// --- restarts ------------------------------------------------------------------------------------

Request begin_restart(TaskRun& r) {
  const ResourceStatus& s = r.status;
  if (s.is_restarting) return enter(r, Stage::restart);
  if (s.is_disabled) return end_as(r, TaskEnd::disabled);
  if (!s.is_quorate) return end_as(r, TaskEnd::no_quorum);
  if (r.setting.has_target) return begin_move(r);
  if (!s.is_managed && !is_set_by_us(s.hold)) return end_as(r, TaskEnd::unmanaged);
  return s.is_under_way ? pause_as(r, TaskEnd::busy) : Request::mark_restart;
}

// A stopped guest has no stickiness.
Request place_restart(TaskRun& r) {
  r.stage = Stage::restart;
  if (r.setting.has_target) return Request::add_constraint;
  return r.status.is_drained ? Request::read_status : Request::pin_here;
}

Request continue_restart(TaskRun& r) {
  const ResourceStatus& s = r.status;
  const bool has_just_written = std::exchange(r.verifies, false);
  if (!s.is_restarting) {
    return r.task == Task::restart ? Request::await_idle : end_as(r, TaskEnd::done);
  }
  const bool is_off = s.place == Place::nowhere && !s.is_busy && s.is_quorate;
  return is_off && !has_just_written ? Request::unmark_restart : await_cluster(r);
}

// Only while it runs nowhere: a refresh also erases what Pacemaker knows of a migration.
Request retry_start(TaskRun& r) {
  const ResourceStatus& s = r.status;
  const bool is_given_up = s.place == Place::nowhere && s.is_managed && !s.is_under_way;
  return is_given_up && s.is_quorate ? Request::refresh : end_as(r, TaskEnd::busy);
}

// --- replies -------------------------------------------------------------------------------------

// Before all else: a refresh is safe only once the guest's dependents are held.
bool must_revise(const TaskRun& r) {
  const bool is_of_holds =
      r.stage == Stage::hold || r.task == Task::clear_refusal || r.task == Task::revise_holds;
  // A hold hides failures, so revisions can undo each other. These two refresh nothing.
  const bool recovers = r.purpose == HoldPurpose::recover && !r.status.is_multiple_active;
  if ((r.purpose == HoldPurpose::rescue || recovers) && r.has_revised) return false;
  return is_of_holds && r.status.holds_are_outdated && r.status.is_quorate && !r.verifies;
}

Request after_status(TaskRun& r) {
  if (must_revise(r)) {
    return std::exchange(r.has_revised, true) ? pause_as(r, TaskEnd::busy) : Request::revise_holds;
  }
  if (r.task == Task::revise_holds) return end_as(r, TaskEnd::done);
  if (r.stage == Stage::hold) return review_hold(r);
  if (r.stage == Stage::constraint) return review_constraint(r);
  if (r.stage == Stage::restart) return continue_restart(r);
  if (r.stage == Stage::aborted) return clear_cancelled(r);
  if (r.task == Task::force_release) return force_release(r);
  if (r.task == Task::clear_refusal) return clear_refusal(r);
  if (!r.status.exists) return end_as(r, TaskEnd::no_resource);
  if (r.task == Task::retry_start) return retry_start(r);
  return r.task == Task::migrate ? begin_move(r) : begin_restart(r);
}

// Until a task has changed something, a failure ends it. From then on it keeps trying.
Request after_failure(TaskRun& r) {
  switch (r.request) {
    case Request::pause: return Request::none;
    case Request::forecast_managed:
    case Request::observe_home: return move_hold(r, Outlook::moves, Seen::unknown);
    case Request::forecast_unconstrained: return move_constraint(r, false);
    // It also returns when the guest becomes unmanaged in mid-migration.
    case Request::await_idle: return enter(r, Stage::constraint);
    case Request::clear_constraint: return enter_hold(r, HoldPurpose::cancel);
    case Request::revise_holds:
    case Request::pin_here:
    case Request::pin_alternative: return Request::read_status;
    // A guest that is down does not wait for it for ever. Its claim prevents a second copy.
    case Request::refresh:
      if (r.purpose != HoldPurpose::rescue || !r.setting.has_lasted) break;
      r.has_refreshed = true;
      return Request::read_status;
    default: break;
  }
  r.verifies = false;
  return r.stage == Stage::beginning ? end_as(r, TaskEnd::failed) : pause_as(r, TaskEnd::failed);
}

Request after_success(TaskRun& r, const Reply& reply) {
  switch (r.request) {
    case Request::pause: r.has_revised = false; return Request::read_status;
    case Request::read_status: r.status = reply.status; return after_status(r);
    case Request::forecast_managed: return after_forecast(r, reply);
    case Request::observe_home:
      r.has_seen_guest = r.status.place == Place::left && is_active(reply.seen);
      return move_hold(r, Outlook::moves, reply.seen, reply.stale);
    case Request::forecast_unconstrained: return move_constraint(r, reply.moves);
    case Request::add_constraint:
      if (r.stage == Stage::restart) return Request::read_status;
      return r.leaves_hold() ? enter_hold(r, HoldPurpose::let_move) : Request::await_idle;
    case Request::revise_holds:
    case Request::pin_here:
    case Request::pin_alternative: return Request::read_status;
    case Request::mark_restart: return place_restart(r);
    case Request::await_idle: return enter(r, Stage::constraint);
    // Pacemaker restarts a guest whose migrate_to fails, unless it is unmanaged.
    case Request::take_hold:
      return r.task == Task::refresh ? Request::refresh : Request::abort_migration;
    case Request::abort_migration:
      if (reply.moves) return enter_hold(r, HoldPurpose::let_move);
      if (r.task == Task::yield_migration) return enter_hold(r, HoldPurpose::check);
      return enter(r, Stage::aborted);
    case Request::clear_constraint: return enter_hold(r, HoldPurpose::cancel);
    case Request::refresh:
      if (r.task == Task::retry_start || r.task == Task::refresh) break;
      r.has_refreshed = true;
      return pause_as(r, TaskEnd::not_probed);
    case Request::forget_node:
    case Request::keep_hold: return pause_as(r, TaskEnd::busy);
    case Request::release_hold:
    case Request::unmark_restart:
    case Request::restore_on_fail:
    case Request::keep_constraint:
    case Request::remove_constraint: return verify(r);
    case Request::send_shutdown:
    case Request::clear_fail_count:
    case Request::adopt:
    case Request::reconcile:
    case Request::write_utilization:
    case Request::none: break;
  }
  return end_as(r, TaskEnd::done);
}

Request first_request(TaskRun& r) {
  switch (r.task) {
    case Task::none: break;
    case Task::clear_refusal:
    case Task::force_release:
    case Task::revise_holds:
    case Task::retry_start:
    case Task::restart:
    case Task::migrate: return Request::read_status;
    case Task::check_hold: return enter_hold(r, HoldPurpose::check);
    case Task::retry_migration: return enter_hold(r, HoldPurpose::retry);
    case Task::recover: return enter_hold(r, HoldPurpose::recover);
    case Task::finish_restart: return enter(r, Stage::restart);
    case Task::rescue: return enter_hold(r, HoldPurpose::rescue);
    case Task::release_hold: return enter_hold(r, HoldPurpose::let_move);
    case Task::review_constraint: return enter(r, Stage::constraint);
    case Task::adopt: return Request::adopt;
    case Task::allow_start: return Request::clear_fail_count;
    case Task::write_utilization: return Request::write_utilization;
    case Task::reconcile: return Request::reconcile;
    case Task::refresh:
    case Task::yield_migration:
    case Task::cancel_migration: return Request::take_hold;
  }
  return Request::none;
}

}  // namespace

TaskRun begin_task(Task task, TaskSetting setting) {
  TaskRun run{.task = task, .setting = setting};
  run.request = first_request(run);
  return run;
}

void step_task(TaskRun& run, const Reply& reply) {
  run.request = reply.ok ? after_success(run, reply) : after_failure(run);
}

}  // namespace xvm::node
