#include "model/jobs/job_judgement.hpp"

#include "model/jobs/copy_turn.hpp"
#include "model/jobs/placement.hpp"
#include "model/jobs/reconnection.hpp"
#include "model/jobs/reservation.hpp"

#include <algorithm>
#include <bit>

namespace xvm::jobs {
namespace {

using Verdict = std::optional<JobEvent>;
constexpr std::nullopt_t waits = std::nullopt;

class Judgement {
 public:
  explicit Judgement(JobStep& step)
      : step_(step),
        s_(step.snapshot),
        r_(step.resource),
        state_(s_.resources[r_]),
        job_(step.settings.job),
        local_(step.local) {}

  Verdict judge() {
    switch (job_.state) {
      case JobState::queued: return job_.migrates() ? queued_migration() : queued_shutdown();
      case JobState::migrating: return is_source() ? migrating() : abandoned_migration();
      case JobState::moving: return moving();
      case JobState::probing: return probing();
      case JobState::failed:
      case JobState::deferred: return left_behind();
      case JobState::shutting_down: return shutting_down();
      case JobState::stopping: return stopping();
      case JobState::done: break;
    }
    return waits;
  }

 private:
  bool is_source() const { return step_.host.self == job_.source && s_.is_member(job_.source); }
  bool rests() const { return s_.rests_on(r_, job_.source); }
  bool is_on(Node n) const { return has(state_.nodes, n); }
  // In the middle of a refresh, Pacemaker's status and plan rest on half a history.
  bool is_being_found() const {
    return state_.is_unprobed && !state_.is_stopping && state_.sent_to == no_node && !rests() &&
           s_.is_member(job_.source);
  }
  bool has_lost_its_drain() const {
    return job_.goal == Goal::evacuate && !s_.is_draining(job_.source);
  }
  // A migrate_to that runs makes Pacemaker look at the target itself.
  bool is_unreserved() const {
    return loses_reservation(s_, job_.target) && state_.sent_to != job_.target;
  }
  bool is_target_better() const {
    return node::is_better(s_.faults_on(r_, job_.target), s_.faults_on(r_, job_.source));
  }
  Fit fit(Configuration next) const {
    next.resources[r_].job = job_;
    const Fit f = fit_among_neighbours(s_, next, r_);
    const bool gives_way =
        f == Fit::yes && job_.state == JobState::queued && is_target_contested(s_, next, r_);
    return gives_way ? Fit::later : f;
  }

  // --- before a migration ------------------------------------------------------------------------

  // A batch gets its targets in advance. Its copies then follow each other while Pacemaker is busy
  // with the earlier ones, and the configuration must not change.
  bool has_slot(Node n) const {
    constexpr unsigned advance = 32;
    unsigned load = 0;
    Nodes sharing = 0;
    for (const ResourceSettings& other : step_.next.resources) {
      const Job& job = other.job;
      if (job.state != JobState::migrating || (job.source != n && job.target != n)) continue;
      if (job.is_waiting) continue;
      if (job.source != job_.source && shares_target(job_, job)) {
        sharing |= only(job.source);
      } else {
        load += job_.is_batched() && job.source == job_.source ? 1 : advance;
      }
    }
    load += advance * static_cast<unsigned>(std::popcount(sharing));
    return load < advance * s_.migration_limit && !loses_reservation(s_, n);
  }

  bool may_begin_copy() const { return jobs::may_begin_copy(s_, step_.host, r_, job_); }

  Verdict queued_migration() {
    if (is_being_found()) return waits;
    if (!is_on(job_.source) || !state_.is_managed || has_lost_its_drain()) return Obsolete{};
    const bool evacuates = job_.goal == Goal::evacuate;
    if (job_.is_cancelled) return evacuates ? Verdict(AllTried{}) : Obsolete{};
    if (!rests()) return s_.is_busy() ? waits : evacuates ? Verdict(NoTarget{}) : Obsolete{};
    if (state_.is_unprobed || !takes_change(s_) || !has_slot(job_.source)) return waits;
    return evacuates ? choose_target() : check_target();
  }

  Verdict check_target() const {
    const bool has_failed = has(local_.memory.tried, job_.target);
    if (!s_.is_open(job_.target) || (has_failed && state_.stays_on_failure)) return Obsolete{};
    if (!has_slot(job_.target)) return waits;
    const Fit f = fit(after_migrations(step_.next));
    if (f == Fit::later) return waits;
    if (f == Fit::no) return Obsolete{};
    const bool works = f == Fit::yes && is_source() && s_.has_service(job_.target) && !has_failed;
    // Pacemaker may answer a failed migration with a reboot.
    if (job_.goal == Goal::reconnect && !(works && is_target_better())) return Obsolete{};
    return works ? Verdict(CanMigrate{}) : CannotMigrate{};
  }

  Verdict choose_target() {
    if (!is_source()) return NoTarget{};
    const Drain& drain = s_.configuration.nodes[job_.source].drain;
    bool has_other_way = !state_.stays_on_failure || local_.memory.tried == 0;
    for (const Node target : targets_for_drain(s_, r_)) {
      if (has(local_.memory.tried, target)) continue;
      if (s_.is_worse_for(r_, target) && !drain.consent.stop && !drain.node_stops()) break;
      job_.target = target;
      const Fit f = has_slot(target) ? fit(after_migrations(step_.next)) : Fit::later;
      if (f == Fit::later) return waits;
      if (f == Fit::yes && s_.has_service(target)) return CanMigrate{};
      has_other_way = has_other_way || f == Fit::yes;
    }
    job_.target = no_node;
    return has_other_way ? Verdict(NoTarget{}) : AllTried{};
  }

  Verdict left_behind() const {
    if (has_lost_its_drain() || (!is_on(job_.source) && !is_being_found())) return Obsolete{};
    const bool retries = job_.state == JobState::failed && !job_.is_cancelled;
    if (retries && local_.memory.retry.is_due(step_.host.now_s, 60, 900)) return RetryDue{};
    return waits;
  }

  // --- during and after a migration --------------------------------------------------------------

  // Pacemaker migrates the guest to the same node.
  bool is_joined() const {
    if (state_.sent_to != no_node) return state_.sent_to == job_.target;
    return s_.plan[r_].is_live && s_.plan[r_].starts_on == only(job_.target);
  }

  // The scheduler is costly, and no job is told before Pacemaker's migrations have ended.
  Fit present_fit(const Configuration& next) const {
    if (is_being_found()) return s_.is_open(job_.target) ? Fit::later : Fit::no;
    if (!rests()) return Fit::no;
    const bool is_safe = s_.is_open(job_.target) && !stops_needed_on(s_, s_.plan, r_, job_.target);
    return s_.has_migration() && is_safe ? Fit::later : fit(next);
  }

  Objection objection() const {
    if (job_.is_cancelled) return Objection::cancelled;
    if (!s_.is_quorate) return Objection::no_quorum;
    if (state_.is_left_alone() && !is_joined()) return Objection::unmanaged;
    if (is_unreserved()) return Objection::target_closed;
    if (is_joined()) return Objection::none;
    if (!s_.is_open(job_.target)) return Objection::target_closed;
    if (has_lost_its_drain()) return Objection::cancelled;
    // One that waits for its turn is judged then.
    if (!local_.is_working && !may_begin_copy() && rests()) return Objection::none;
    const Fit f = present_fit(s_.configuration);
    if (f != Fit::yes && f != Fit::later) return Objection::other_plan;
    return is_target_contested(s_, s_.configuration, r_) ? Objection::contested : Objection::none;
  }

  // libvirt goes on without the method. If the claim is lost too, nobody resumes the copy.
  bool may_copy_unwatched() const {
    step_.objection = Objection::unwatched;
    return is_source() && local_.copy == Copy::unsettled && !local_.memory.has_aborted_orphan &&
           !is_joined();
  }

  // Each telling costs all nodes a change of the CIB and a transition. But a guest's address
  // follows it only then.
  bool awaits_batch() const {
    if (!job_.is_batched() || s_.has_followers(r_)) return false;
    const Host& host = step_.host;
    if (local_.memory.arrived_s == 0) local_.memory.arrived_s = host.now_s;
    bool has_more = false;
    for (Resource r = 0; r < host.jobs.size(); ++r) {
      const Job& job = s_.configuration.resources[r].job;
      const LocalJob& other = host.jobs[r];
      if (job.state != JobState::migrating || job.source != job_.source) continue;
      if (other.memory.arrived_s != 0 && host.now_s - other.memory.arrived_s > batch_s)
        return false;
      has_more |= other.is_working || other.copy == Copy::at_source;
    }
    return has_more;
  }

  // Pacemaker's own migration of the guest finds that out by itself.
  bool has_died() const {
    return local_.target == TargetReport::down && local_.memory.has_begun && !local_.is_working &&
           local_.copy == Copy::at_target && !state_.is_migrating;
  }

  Verdict migrating() const {
    if (has_died()) return Died{};
    const JobMemory& memory = local_.memory;
    // Nobody watches the progress of a copy whose method was killed.
    if (local_.is_working) {
      step_.objection = memory.has_settled ? Objection::unwatched : objection();
      return step_.objection == Objection::none ? waits : Verdict(Unwanted{});
    }
    // From here on, the claim may be that of Pacemaker's own migration.
    if (is_joined()) return Abandoned{};
    if (memory.has_stayed) return Stayed{};
    if (may_copy_unwatched()) return Unwanted{};
    if (local_.copy == Copy::unsettled) {
      if (!memory.has_settled) return Interrupted{};
      // A node remembers a claim that the cluster has lost, until a migration writes a new one.
      const bool may_try = !memory.has_begun && objection() == Objection::none && rests();
      return may_try && may_begin_copy() ? Verdict(NotBegun{}) : Diverged{};
    }
    if (local_.copy == Copy::at_target) {
      const Verdict verdict = arrived(WorkDone{});
      return verdict && std::holds_alternative<WorkDone>(*verdict) && awaits_batch() ? waits
                                                                                     : verdict;
    }
    if (memory.has_begun || objection() != Objection::none) return Stayed{};
    return rests() && may_begin_copy() ? Verdict(NotBegun{}) : waits;
  }

  Verdict arrived(const JobEvent& tell) const {
    if ((is_on(job_.target) && !is_being_found()) || is_joined()) return tell;
    const Fit f = is_unreserved() ? Fit::no : present_fit(step_.next);
    if (f == Fit::no) return Diverged{};
    return f == Fit::later || state_.is_unprobed ? waits : Verdict(tell);
  }

  // If the source is lost, the start on the target finds the guest there, or boots it.
  Verdict abandoned_migration() const {
    if (!s_.is_member(job_.source)) {
      // A start on a third node asks the target, and the guest must not be moved again.
      const Node third = s_.node_of(r_);
      if (third == job_.target || !s_.is_member(third)) return Abandoned{};
      if (s_.rests_on(r_, third)) return Obsolete{};
      return state_.is_pending ? waits : Verdict(Diverged{});
    }
    return job_.is_cancelled ? Diverged{} : arrived(Abandoned{});
  }

  Verdict moving() const {
    if (has_died()) return Died{};
    const bool goes_there = (s_.destination_of(r_) == only(job_.target) || is_joined()) &&
                            (is_on(job_.target) || !is_unreserved());
    if (local_.is_working) return goes_there && !job_.is_cancelled ? waits : Verdict(Unwanted{});
    if (is_on(job_.target)) {
      // Pacemaker does not finish the migration of a held guest, and forgets it with the source.
      if (state_.is_migrating && !state_.is_pending && !state_.is_managed) return Diverged{};
      // Without the job's constraints, the guest might return to a node that is still drained.
      const bool is_kept = (job_.goal == Goal::evacuate && s_.is_draining(job_.source)) ||
                           would_be_cut_off_again(s_, r_);
      const bool stays = goes_there && state_.is_managed && s_.is_open(job_.target);
      // After a failed migrate_to only the source's history tells of the target, and a fencing
      // erases that.
      const bool may_be_forgotten = is_on(job_.source) && !state_.is_left_alone();
      if (state_.is_pending || s_.plan[r_].is_live || may_be_forgotten || (is_kept && stays))
        return waits;
      return CaughtUp{};
    }
    const bool is_restarted = is_on(job_.source) && s_.is_member(job_.source) && !is_joined();
    if (goes_there && !is_restarted) return waits;
    // A start on a third node has asked the target.
    if (!is_on(job_.source) && s_.rests_on(r_, s_.node_of(r_))) return CaughtUp{};
    return Diverged{};
  }

  Verdict probing() const {
    if (local_.is_working || may_copy_unwatched()) return Unwanted{};
    // A refresh misses a lost node, which may return unfenced and with its old history.
    if (job_.target != no_node && s_.nodes[job_.target].is_unclean) {
      local_.memory.has_refreshed = false;
      return waits;
    }
    if (!local_.memory.has_refreshed) return NotBegun{};
    // A node is probed only when its stop has ended.
    const bool may_be_hidden = state_.is_unprobed || (state_.is_stopping && state_.nodes == 0);
    return may_be_hidden ? waits : Verdict(CaughtUp{});
  }

  // --- shutdowns ---------------------------------------------------------------------------------

  // The jobs of this decision count: a drain queues them in the same one that judges them.
  bool may_be_going_down(Resource other) const {
    const ResourceState& state = s_.resources[other];
    if (!state.is_managed) return false;
    // In the middle of a refresh, Pacemaker lists it nowhere.
    if (state.nodes == 0) return state.is_unprobed;
    return state.is_stopping || step_.next.resources[other].job.shuts_down();
  }

  // In a circle of orders and colocations, nobody waits.
  bool awaits_dependent() const {
    const std::vector<bool> needed = s_.needed_by(r_);
    for (Resource other = 0; other < needed.size(); ++other) {
      if (!needed[other] && may_be_going_down(other) && s_.needed_by(other)[r_]) return true;
    }
    return false;
  }

  bool awaits_needed() const {
    const std::vector<bool> needed = s_.needed_by(r_);
    for (Resource other = 0; other < needed.size(); ++other) {
      if (needed[other] && may_be_going_down(other)) return true;
    }
    return false;
  }

  Verdict queued_shutdown() const {
    if (is_being_found() || (rests() && awaits_dependent())) return waits;
    const bool can_begin =
        rests() && state_.takes_jobs && is_source() && !stops_after_other(s_, step_.next, r_);
    return can_begin ? Verdict(CanShutDown{}) : CannotShutDown{};
  }

  Verdict shutting_down() const {
    if (!is_source() || (!rests() && !is_being_found())) return Abandoned{};
    if (local_.is_working) return job_.is_forced ? Verdict(Forced{}) : waits;
    return local_.memory.has_begun ? Verdict(WorkDone{}) : NotBegun{};
  }

  Verdict stopping() const {
    const bool is_sent_in_vain = job_.goal == Goal::stop && state_.sent_to != no_node &&
                                 step_.settings.role == TargetRole::stopped;
    if (is_sent_in_vain && is_on(step_.host.self) && step_.host.self != state_.sent_to)
      return Unwanted{};
    // The lease must not hide a guest that is wanted again, however long a stop elsewhere takes.
    if (step_.settings.role == TargetRole::started && !local_.is_working) return Obsolete{};
    const bool is_shutting_down = state_.is_stopping || local_.is_working;
    if (is_shutting_down) return job_.is_forced && is_on(job_.source) ? Verdict(Forced{}) : waits;
    if (state_.nodes != 0) return state_.is_left_alone() ? Verdict(Obsolete{}) : waits;
    const bool restarts = step_.settings.role == TargetRole::restarting;
    if (restarts && (state_.is_unprobed || awaits_needed())) return waits;
    return CaughtUp{};
  }

  JobStep& step_;
  const Snapshot& s_;
  Resource r_;
  const ResourceState& state_;
  Job& job_;
  LocalJob& local_;
};

}  // namespace

std::optional<JobEvent> judge_job(JobStep& step) { return Judgement(step).judge(); }

}  // namespace xvm::jobs
