// The flawed node controller: the shipped one, told something else than what was observed.
#include "fakes/pacemaker/event.hpp"
#include "model/jobs/job_judgement.hpp"
#include "model/node/evacuation.hpp"
#include "model/node/permission.hpp"
#include "sim/flaws/flaw.hpp"

namespace xvm::node {

// The shipped ones, compiled once more under these names (CMakeLists.txt).
EvacuationStep sound_step_evacuation(EvacuationState& state, const EvacuationView& view,
                                     std::int64_t now_ms);
std::optional<Event> sound_refusal_in_adoption(const Action& action);
bool sound_may_start_with_host(bool is_protected);
void sound_begin_hold(DependencyGraph graph, std::size_t guest, HoldCause cause);
void sound_revise_holds(DependencyGraph graph);
HoldVerdict sound_judge_new_hold(const HoldRequest& request);
bool sound_may_forget_instance(CloneKind clone);

using sim::Flaw;
using sim::planted;

namespace {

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

}  // namespace xvm::node

namespace xvm::jobs {

Decision sound_decide(const Snapshot& s, Host& host);
std::optional<JobEvent> sound_judge_job(JobStep& step);
TargetReport sound_target_report(Seen there);
bool sound_needs_reservation(const Snapshot& s, Resource guest, Node n);
bool sound_has_waited_long(bool waits, std::int64_t& since_s, std::int64_t now_s);

namespace {

using sim::Flaw;

void mislead_service(ResourceState& state, LocalGuest& local, Node self) {
  const bool is_overlooked =
      (planted(Flaw::hold_never_reviewed) && state.place == node::Place::member) ||
      (planted(Flaw::only_the_holder_rescues) && !has(state.nodes, self));
  if (is_overlooked) state.hold = node::Hold::none;
  if (planted(Flaw::refusal_never_cleared)) state.has_refused = false;
  if (planted(Flaw::start_never_retried)) local.is_banned_here = false;
  if (planted(Flaw::migration_never_yields)) local.history.is_sending = false;
}

}  // namespace

Decision decide(const Snapshot& s, Host& host) {
  const bool is_service = host.self != no_node && !host.leave;
  Snapshot seen = s;
  host.guests.resize(s.resources.size());
  if (planted(Flaw::restored_job_repeated)) host.ended = {};
  if (planted(Flaw::retry_of_one_target)) seen.migration_targets = [](Resource) { return Nodes{}; };
  for (Resource r = 0; r < s.resources.size(); ++r) {
    ResourceState& state = seen.resources[r];
    if (planted(Flaw::foreign_hold_released) && state.hold == node::Hold::foreign)
      state.hold = node::Hold::retry;
    if (is_service) mislead_service(state, host.guests[r], host.self);
  }
  Decision decision = sound_decide(seen, host);
  for (Resource r = 0; r < s.resources.size() && planted(Flaw::cancel_without_hold); ++r) {
    GuestStep& step = decision.guests[r];
    if (step.call != Call::hold || step.cause != node::HoldCause::cancellation) continue;
    step.call = Call::abort_migration;
    host.guests[r].memory.review.stage = ReviewStage::aborting;
  }
  for (Resource r = 0; r < s.resources.size() && is_service; ++r) {
    const ResourceSettings& before = s.configuration.resources[r];
    const bool stays =
        (planted(Flaw::constraint_left_behind) && is_ours(before.constraint)) ||
        (planted(Flaw::restart_left_stopped) && before.role == TargetRole::restarting);
    if (!stays || before.job.exists()) continue;
    ResourceSettings& decided = decision.next.resources[r];
    const GuestRequest request = decided.request;
    decided = before;
    decided.request = request;
  }
  return decision;
}

TargetReport target_report(Seen there) {
  return sound_target_report(planted(sim::Flaw::lease_hides_crash) ? Seen::executing : there);
}

bool has_waited_long(bool waits, std::int64_t& since_s, std::int64_t now_s) {
  return sound_has_waited_long(waits && !planted(sim::Flaw::lease_hides_restart), since_s, now_s);
}

bool needs_reservation(const Snapshot& s, Resource guest, Node n) {
  return !planted(Flaw::arrival_not_watched) && sound_needs_reservation(s, guest, n);
}

std::optional<JobEvent> judge_job(JobStep& step) {
  if (planted(Flaw::drain_of_one_target) && step.local.memory.tried != 0)
    step.local.memory.tried = ~Nodes{0};
  const std::optional<JobEvent> event = sound_judge_job(step);
  if (!event) return event;
  if (planted(Flaw::told_before_work) && std::holds_alternative<NotBegun>(*event) &&
      step.settings.job.state != JobState::probing) {
    return WorkDone{};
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
