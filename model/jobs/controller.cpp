#include "model/jobs/controller.hpp"

#include "model/jobs/capacity.hpp"
#include "model/jobs/cleanup.hpp"
#include "model/jobs/copy_turn.hpp"
#include "model/jobs/drain.hpp"
#include "model/jobs/evacuation.hpp"
#include "model/jobs/guest_request.hpp"
#include "model/jobs/health_bans.hpp"
#include "model/jobs/job_judgement.hpp"
#include "model/jobs/reboot.hpp"
#include "model/jobs/reconnection.hpp"
#include "model/jobs/reservation.hpp"
#include "model/jobs/storage_guard.hpp"
#include "model/jobs/supervision.hpp"

#include <algorithm>
#include <cstdlib>

namespace xvm::jobs {
namespace {

// By the committed state: a decision may be lost.
void forget_ended_attempts(JobMemory& memory, const Job& job) {
  // A command may have begun the next one before this node has seen the end of the last.
  if (job.goal == Goal::migrate && job.id != memory.id) memory = {};
  if (job.state == JobState::queued)
    memory = {.id = memory.id, .tried = memory.tried, .retry = memory.retry};
  if (job.state == JobState::failed)
    memory = {.retry = memory.retry, .has_no_reboot = memory.has_no_reboot};
  if (!job.exists()) memory = {};
}

void remember(LocalJob& local, Work work) {
  JobMemory& memory = local.memory;
  if (work == Work::migrate || work == Work::shut_down) {
    memory.has_begun = true;
    memory.has_aborted = memory.has_settled = false;
  }
  memory.has_aborted |=
      work == Work::abort && local.is_working && !memory.has_settled && !memory.has_aborted_orphan;
  memory.has_aborted_orphan |= work == Work::abort && !local.is_working;
  memory.has_settled |= work == Work::settle;
  memory.has_refreshed |= work == Work::refresh;
}

bool needs_lease(const Job& job, const LocalJob& local) {
  if (job.state == JobState::probing) return !local.memory.has_refreshed;
  return job.may_have_arrived() || (job.shuts_down() && job.state != JobState::queued);
}

// Pacemaker sees no failure, although the guest is off for its restart or nobody can observe it.
bool awaits_recovery(const Snapshot& s, Resource r, const LocalJob& local) {
  const ResourceSettings& guest = s.configuration.resources[r];
  const ResourceState& state = s.resources[r];
  if (local.is_working || state.is_pending || state.is_migrating) return false;
  if (guest.job.may_have_arrived())
    return local.lease == Lease::migration && local.target == TargetReport::unknown;
  const bool is_stopped = guest.job.state == JobState::stopping && state.nodes == 0;
  return guest.job.goal == Goal::restart && guest.role != TargetRole::stopped &&
         (local.lease == Lease::shutdown || is_stopped);
}

bool runs_migration(const Snapshot& s) {
  return std::ranges::any_of(
      s.resources, [](const ResourceState& r) { return r.sent_to != no_node && r.is_managed; });
}

// Pacemaker begins a migration that it wants after the end of a transition only at the next change.
bool awaits_change(const Snapshot& s) {
  const auto is_at_work = [](const ResourceState& r) {
    return r.is_busy || (r.is_migrating && r.is_managed);
  };
  return std::ranges::any_of(s.plan, &Effect::is_live) &&
         std::ranges::none_of(s.resources, is_at_work);
}

// Anything else can wait for the end of Pacemaker's migrations.
bool is_urgent(const JobEvent& event, const Job& job, node::Hold hold, bool is_late) {
  if (is_late && job.state == JobState::shutting_down) return true;
  // A planned migration may wait for that hold, whose review waits for the job.
  if (is_ours(hold) && job.is_ahead()) return true;
  return std::holds_alternative<Diverged>(event) || std::holds_alternative<Died>(event) ||
         job.is_forced || job.state == JobState::probing ||
         (std::holds_alternative<Abandoned>(event) && job.shuts_down());
}

// The other nodes count the migrations to their targets by the CIB.
void note_waiting_jobs(const Snapshot& s, const Host& host, Configuration& next) {
  for (Resource r = 0; r < next.resources.size(); ++r) {
    Job& job = next.resources[r].job;
    if (leads(s, host, job))
      job.is_waiting = job.state == JobState::migrating && host.jobs[r].awaits_backup;
  }
}

bool has_consent_to_abort(const Configuration& c, const Job& job) {
  const bool is_of_drain = job.goal == Goal::evacuate && job.source < c.nodes.size();
  return job.aborts_backup || (is_of_drain && c.nodes[job.source].drain.consent.abort_backup);
}

// To the node whose drain had sent it away.
bool has_returned(const Snapshot& s, Resource r, const Job& job) {
  return job.migrates() && job.target == s.configuration.resources[r].drained_from &&
         has(s.resources[r].nodes, job.target);
}

LocalStep step_job(const Snapshot& s, Host& host, Configuration& next, Resource r,
                   bool may_change) {
  LocalJob& local = host.jobs[r];
  const Job job = next.resources[r].job;
  if (!leads(s, host, job) || host.ended.has_job(s, r)) {
    // Somebody has removed the job of a method that still runs.
    const bool copies = local.is_working && local.lease == Lease::migration;
    return {copies ? Work::abort : Work::none, local.is_working};
  }
  JobStep step{s, next, host, r, next.resources[r], local};
  const std::optional<JobEvent> event = judge_job(step);
  if (event && !take_event(step, *event)) std::abort();
  const bool is_late =
      has_waited_long(awaits_recovery(s, r, local), local.memory.down_s, host.now_s);
  if (!s.is_quorate) {
    return {step.work == Work::abort || step.work == Work::destroy ? step.work : Work::none,
            local.is_working || !s.resources[r].is_pending, step.objection};
  }
  if (event && (may_change || is_urgent(*event, job, s.resources[r].hold, is_late))) {
    next.resources[r] = step.settings;
    if (step.reserves_target) next.nodes[step.settings.job.target].is_reserved = true;
    if (has_returned(s, r, job) && !step.settings.job.exists())
      next.resources[r].drained_from = no_node;
  }
  if (Job& told = next.resources[r].job; told.exists() && (may_change || is_late))
    told.is_overdue = is_late && (told.is_overdue || runs_migration(s));
  remember(local, step.work);
  if (job.goal == Goal::migrate && local.memory != JobMemory{}) local.memory.id = job.id;
  local.is_working |= step.work == Work::migrate;
  return {step.work, local.is_working || needs_lease(step.settings.job, local), step.objection,
          local.awaits_backup && has_consent_to_abort(s.configuration, job)};
}

// Each second while there is work: that renews the leases, and sees how the methods get on.
void set_job_timers(const Snapshot& s, const Host& host, Decision& decision) {
  const auto wake_at = [&](std::int64_t at_s) {
    decision.wake_at(at_s > host.now_s ? at_s : host.now_s + alert_look_s);
  };
  for (Resource r = 0; r < s.resources.size(); ++r) {
    const LocalJob& local = host.jobs[r];
    const bool is_led = leads(s, host, s.configuration.resources[r].job);
    if (local.is_working || (is_led && is_under_way(s, r))) wake_at(host.now_s + 1);
    if (is_led) decision.look_within(alert_look_s);
    // The destroy follows the method, whose lease explains it to the monitor.
    if (decision.steps[r].work == Work::shut_down && s.configuration.resources[r].job.is_forced)
      decision.wake_at(host.now_s);
    if (is_led && local.memory.retry.next_s != 0) wake_at(local.memory.retry.next_s);
    if (const ReconnectionMemory& m = local.reconnection; m.better_since_s != 0)
      wake_at(std::max(m.better_since_s + node::better_for_s, m.next_s));
  }
  for (Node n = 0; n < s.node_count(); ++n) {
    if (!s.is_draining(n) || (n != host.self && s.has_service(n))) continue;
    decision.look_within(alert_look_s);
    if (s.configuration.nodes[n].drain.is_under_way()) wake_at(host.now_s + 1);
  }
}

// Returns whether there were any. Whoever knows does it: the leader may have started since.
bool remove_ended_requests(const Snapshot& s, const Host& host, Configuration& next) {
  for (Resource r = 0; r < s.resources.size(); ++r) {
    if (host.ended.has_job(s, r)) next.resources[r].job = {};
  }
  for (Node n = 0; n < s.node_count(); ++n) {
    if (!host.ended.has_drain(s, n)) continue;
    next.nodes[n].drain = {};
    for (ResourceSettings& guest : next.resources) {
      if (guest.drained_from == n) guest.drained_from = no_node;
    }
  }
  return next != s.configuration;
}

// Returns the configuration that the jobs ask for.
Configuration step_jobs(const Snapshot& s, Host& host, Decision& decision) {
  Configuration next = s.configuration;
  for (Resource r = 0; r < s.resources.size(); ++r)
    forget_ended_attempts(host.jobs[r].memory, s.configuration.resources[r].job);
  const bool is_idle = has_waited_long(awaits_change(s), host.memory.idle_s, host.now_s);
  const bool may_change = s.is_quorate && (takes_change(s) || is_idle) &&
                          !remove_ended_requests(s, host, next) && !end_reservations(s, next) &&
                          !queue_reboot(s, host, next);
  if (may_change) {
    note_waiting_jobs(s, host, next);
    step_drains(s, host, next);
  }
  measure_rates(s, host, decision);
  // Busy guests come after the quiet ones. Queued jobs come last, and take the slots that the
  // others give up.
  const Configuration before = next;
  const auto round_of = [&](Resource r) {
    return before.resources[r].job.state == JobState::queued ? 2 : is_busy_guest(host, r) ? 1 : 0;
  };
  for (const int round : {0, 1, 2}) {
    for (Resource r = 0; r < s.resources.size(); ++r) {
      if (round_of(r) == round) decision.steps[r] = step_job(s, host, next, r, may_change);
    }
  }
  queue_reconnections(s, host, next, may_change);
  if (may_change) update_health_bans(s, host, decision, next);
  set_job_timers(s, host, decision);
  number_requests(s, next);
  return next;
}

}  // namespace

bool leads(const Snapshot& s, const Host& host, const Job& job) {
  return host.runs_jobs && job.exists() && (job.source == host.self || !s.has_service(job.source));
}

Decision decide(const Snapshot& s, Host& host) {
  const std::size_t count = s.resources.size();
  Decision decision{s.configuration, std::vector<LocalStep>(count), std::vector<GuestStep>(count)};
  host.jobs.resize(count);
  host.guests.resize(count);
  host.ended.note(s);
  note_boot_checks(s, host);
  Configuration of_jobs = host.runs_jobs ? step_jobs(s, host, decision) : s.configuration;
  Look look(s, host, decision);
  supervise_guests(look, of_jobs);
  // The jobs' forecasts know nothing of a change of the holds. That may end a guest's downtime, so
  // it goes first, and the jobs decide again.
  if (!look.has_edited()) {
    decision.next = std::move(of_jobs);
    clean_up(look);
    end_requests(look);
  }
  begin_boot_checks(look);
  evacuate(look);
  keep_capacity(look);
  keep_guard(look);
  // The commit may fail.
  if (look.has_edited()) decision.wake_at(host.now_s + 1);
  host.has_committed = false;
  return decision;
}

bool is_under_way(const Snapshot& s, Resource r) {
  const Job& job = s.configuration.resources[r].job;
  if (job.state == JobState::moving && job.may_linger()) return !s.rests_on(r, job.target);
  return job.exists() && !job.is_left_behind();
}

bool is_busy(const Snapshot& s, Resource r) {
  const ResourceState& state = s.resources[r];
  return is_under_way(s, r) || (state.is_under_way() && (state.is_managed || state.is_busy));
}

bool has_pending_action(const Snapshot& s) {
  return std::ranges::any_of(s.resources, &ResourceState::is_pending);
}

bool may_retry_start(const Snapshot& s, Resource r) {
  const ResourceState& state = s.resources[r];
  return s.is_quorate && state.place == node::Place::nowhere && state.is_managed &&
         !state.is_under_way();
}

bool is_quiet(const Snapshot& s) {
  for (Resource r = 0; r < s.resources.size(); ++r) {
    if (is_under_way(s, r)) return false;
  }
  return !s.is_busy();
}

}  // namespace xvm::jobs
