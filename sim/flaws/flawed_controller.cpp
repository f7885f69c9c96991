// The flawed node controller: the shipped one, told something else than what was observed.
#include "fakes/pacemaker/event.hpp"
#include "model/jobs/job_judgement.hpp"
#include "model/node/evacuation.hpp"
#include "model/node/permission.hpp"
#include "model/node/task_choice.hpp"
#include "sim/flaws/flaw.hpp"

namespace xvm::node {

// The shipped ones, compiled once more under these names (CMakeLists.txt).
EvacuationStep sound_step_evacuation(EvacuationState& state, const EvacuationView& view,
                                     std::int64_t now_ms);
std::optional<Event> sound_refusal_in_adoption(const Action& action);
bool sound_may_start_with_host(bool is_protected);
TaskRun sound_begin_task(Task task, TaskSetting setting);
void sound_step_task(TaskRun& run, const Reply& reply);
Task sound_next_task(const GuestView& view, GuestMemory& memory, std::int64_t now_s);
void sound_begin_hold(DependencyGraph graph, std::size_t guest, HoldCause cause);
void sound_revise_holds(DependencyGraph graph);
HoldVerdict sound_judge_new_hold(const HoldRequest& request);
bool sound_may_forget_instance(CloneKind clone);

using sim::Flaw;
using sim::planted;

namespace {

Hold as_seen(Hold hold) {
  return planted(Flaw::foreign_hold_released) && hold == Hold::foreign ? Hold::retry : hold;
}

void release_too_much(DependencyGraph graph) {
  for (ClusterResource& r : graph.resources) {
    const bool is_missed = planted(Flaw::guest_held_alone) ||
                           (planted(Flaw::stopped_dependents_not_held) && r.nodes == 0);
    if (is_missed && r.hold == Hold::dependency) r.hold = Hold::none;
  }
}

}  // namespace

void begin_hold(DependencyGraph graph, std::size_t guest, HoldCause cause) {
  sound_begin_hold(graph, guest, cause);
  release_too_much(graph);
}

void revise_holds(DependencyGraph graph) {
  sound_revise_holds(graph);
  release_too_much(graph);
}

HoldVerdict judge_new_hold(const HoldRequest& request) {
  return planted(Flaw::hold_at_any_cost) ? HoldVerdict::hold : sound_judge_new_hold(request);
}

bool may_forget_instance(CloneKind clone) {
  return sound_may_forget_instance(clone) && !planted(Flaw::instance_not_forgotten);
}

EvacuationStep step_evacuation(EvacuationState& state, const EvacuationView& view,
                               std::int64_t now_ms) {
  EvacuationView v = view;
  if (planted(Flaw::neighbours_stay)) v.read_hangs = false;
  if (planted(Flaw::evacuation_never_ends)) state = {};
  return sound_step_evacuation(state, v, now_ms);
}

std::optional<Event> refusal_in_adoption(const Action& action) {
  return planted(Flaw::adoption_boots) ? std::nullopt : sound_refusal_in_adoption(action);
}

bool may_start_with_host(bool is_protected) {
  return sound_may_start_with_host(is_protected && !planted(Flaw::host_autostarts));
}

TaskRun begin_task(Task task, TaskSetting setting) {
  TaskRun run = sound_begin_task(task, setting);
  if (planted(Flaw::cancel_without_hold) && run.request == Request::take_hold) {
    sound_step_task(run, {});
  }
  return run;
}

void step_task(TaskRun& run, const Reply& reply) {
  Reply heard = reply;
  heard.status.hold = as_seen(reply.status.hold);
  if (planted(Flaw::retry_of_one_target)) heard.alternatives = 0;
  sound_step_task(run, heard);
}

Task next_task(const GuestView& view, GuestMemory& memory, std::int64_t now_s) {
  GuestView v = view;
  v.hold = as_seen(v.hold);
  if (planted(Flaw::hold_never_reviewed) && v.place == Place::member) v.hold = Hold::none;
  if (planted(Flaw::only_the_holder_rescues) && !v.is_here) v.hold = Hold::none;
  if (planted(Flaw::refusal_never_cleared)) v.has_refused = false;
  if (planted(Flaw::constraint_left_behind)) v.has_constraint = false;
  if (planted(Flaw::start_never_retried)) v.is_banned_here = false;
  if (planted(Flaw::restart_left_stopped)) v.is_restarting = false;
  if (planted(Flaw::migration_never_yields)) v.others_wait = false;
  return sound_next_task(v, memory, now_s);
}

}  // namespace xvm::node

namespace xvm::jobs {

std::optional<JobEvent> sound_judge_job(JobStep& step);
TargetReport sound_target_report(Seen there);
bool sound_has_waited_long(bool waits, std::int64_t& since_s, std::int64_t now_s);

TargetReport target_report(Seen there) {
  return sound_target_report(planted(sim::Flaw::lease_hides_crash) ? Seen::executing : there);
}

bool has_waited_long(bool waits, std::int64_t& since_s, std::int64_t now_s) {
  return sound_has_waited_long(waits && !planted(sim::Flaw::lease_hides_restart), since_s, now_s);
}

std::optional<JobEvent> judge_job(JobStep& step) {
  using sim::Flaw;
  if (planted(Flaw::drain_of_one_target) && step.local.memory.tried != 0)
    step.local.memory.tried = ~Nodes{0};
  const std::optional<JobEvent> event = sound_judge_job(step);
  if (!event) return event;
  if (planted(Flaw::told_before_work) && std::holds_alternative<NotBegun>(*event) &&
      step.settings.job.state != JobState::probing) {
    return WorkDone{};
  }
  if (planted(Flaw::arrival_not_watched) && std::holds_alternative<CanMigrate>(*event)) {
    // Past the row that reserves the target.
    step.settings.job.state = JobState::migrating;
    return Unwanted{};
  }
  return event;
}

}  // namespace xvm::jobs

namespace xvm::sim {

fakes::pacemaker::OnFail sound_on_fail_of_refusal();

fakes::pacemaker::OnFail on_fail_of_refusal() {
  return planted(Flaw::refusal_without_block) ? fakes::pacemaker::OnFail::fence
                                              : sound_on_fail_of_refusal();
}

}  // namespace xvm::sim
