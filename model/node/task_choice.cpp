#include "model/node/task_choice.hpp"

#include "model/definitions/ruling.hpp"
#include "model/storage/hindrance.hpp"

#include <utility>

namespace xvm::node {
namespace {

constexpr std::int64_t check_every_s = 60;
constexpr std::int64_t first_retry_s = 60;
constexpr std::int64_t first_adoption_s = 30;
constexpr std::int64_t longest_pause_s = 900;
constexpr std::int64_t longest_wait_for_migration_s = 20;

// It may be over by now, and nobody has to mend anything on this node first.
bool may_pass(Reason reason) {
  return reason == Reason::admin_unreadable || reason == Reason::admin_unwritable ||
         reason == Reason::export_failed || reason == Reason::peer_not_proven ||
         reason == Reason::self_unknown || reason == Reason::method_running ||
         reason == Reason::managed_save || reason == Reason::online_elsewhere ||
         reason == Reason::overlap || reason == Reason::unsettled || definitions::is_veto(reason) ||
         storage::is_hindrance(reason);
}

// After a failed migration Pacemaker lists the guest on the target too, also when its node died.
std::uint64_t circumstances_of(const GuestView& v) {
  std::uint64_t all = v.nodes * 64 + v.members;
  for (const bool is :
       {v.is_failed, v.is_disabled, v.lacks_ticket, v.is_in_standby, v.has_constraint}) {
    all = 2 * all + (is ? 1 : 0);
  }
  return all;
}

// Each other node gets its turn at once; after that the pauses double.
bool retry_is_due(const GuestView& v, GuestMemory& m, std::int64_t now_s) {
  if (has_untried_node(v.members, m.attempts) && m.retry.next_s == 0) m.retry.next_s = now_s + 5;
  if (!v.is_calm || !m.retry.is_due(now_s, first_retry_s, longest_pause_s)) return false;
  m.attempts = static_cast<std::uint8_t>(m.attempts == 255 ? 128 : m.attempts + 1);
  return true;
}

// While the guest is on a member, only that node acts.
Task task_of_hold(const GuestView& v, GuestMemory& m, std::int64_t now_s) {
  if (v.is_elsewhere && !v.is_here) {
    m.retry = {};
    m.attempts = 0;
  }
  if (!is_ours(v.hold)) m.check_s = m.retry.next_s = 0;
  if (!is_ours(v.hold) || !v.is_here || v.is_pending) return Task::none;
  if (v.is_failed && v.local.is_ill && !v.is_elsewhere) return Task::recover;
  const bool has_changed = m.circumstances != 0 && m.circumstances != circumstances_of(v);
  if (has_changed || now_s >= m.check_s) {
    m.circumstances = circumstances_of(v);
    m.check_s = now_s + check_every_s;
    return Task::check_hold;
  }
  return v.hold == Hold::retry && retry_is_due(v, m, now_s) ? Task::retry_migration : Task::none;
}

// Its own node goes first, but the service there may have been stopped.
bool refusal_is_due(const GuestView& v, GuestMemory& m, std::int64_t now_s) {
  if (!v.has_refused) m.refusal_s = 0;
  if (!v.has_refused || v.is_pending || v.place == Place::lost || v.place == Place::left)
    return false;
  if (m.refusal_s == 0) m.refusal_s = now_s;
  return now_s >= m.refusal_s + (v.is_here ? 0 : 2 * look_every_s);
}

// Pacemaker recovers nothing while an action runs. Once: what waits may never be recovered.
bool must_yield(const GuestView& v, GuestMemory& m, std::int64_t now_s) {
  if (!v.others_wait) m.has_yielded = false;
  if (!v.others_wait || !v.local.is_sending || !v.is_managed || m.has_yielded) {
    m.yield_s = 0;
    return false;
  }
  if (m.yield_s == 0) m.yield_s = now_s + longest_wait_for_migration_s;
  m.has_yielded = now_s >= m.yield_s;
  return m.has_yielded;
}

// No guest is given up, and what was no fault of this node does not count against it.
Task task_of_failures(const GuestView& v, GuestMemory& m, std::int64_t now_s) {
  const bool is_excused = (v.is_banned_here && v.local.failure_may_pass) ||
                          (v.has_failed_here && v.local.is_blameless() && !v.is_failed);
  const bool is_given_up = v.is_banned_here && v.place == Place::nowhere && !v.is_disabled;
  if ((!is_excused && !is_given_up) || !v.is_managed || v.is_pending) {
    m.start.next_s = 0;
    if (!v.has_failed_here && now_s - m.allowed_s > longest_pause_s) m.start = {};
    return Task::none;
  }
  if (!m.start.is_due(now_s, 10, is_excused ? 60 : longest_pause_s)) return Task::none;
  m.allowed_s = now_s;
  // Its probes find a guest that a person has started meanwhile, which then stays where it is.
  return is_given_up ? Task::retry_start : Task::allow_start;
}

// A guest that was found needs a claim. So may one whose hold does not end: without a claim it does
// not migrate, and nothing sweeps a copy beside it.
bool adoption_is_due(const GuestView& v, GuestMemory& m, std::int64_t now_s) {
  const bool is_stuck = is_ours(v.hold) && v.is_here && (v.is_elsewhere || m.attempts > 1);
  if (!v.local.was_found() && !is_ours(v.hold) && m.attempts == 0) m.adopt_pause_s = m.adopt_s = 0;
  // A refresh ends most of these.
  if (is_stuck && m.adopt_s == 0) m.adopt_s = now_s + check_every_s;
  const bool is_ours_alone = v.is_here && !v.is_elsewhere && v.is_managed && !v.is_blocked;
  if (!(is_stuck || (v.local.was_found() && is_ours_alone)) || now_s < m.adopt_s) return false;
  // One that cannot succeed may use up its timeout, while the other guests wait.
  m.adopt_pause_s =
      std::clamp<std::int64_t>(2 * m.adopt_pause_s, first_adoption_s, longest_pause_s);
  m.adopt_s = now_s + m.adopt_pause_s;
  return true;
}

// A sweep leaves alone what it cannot judge, so it is repeated where something may be left. The
// hourly one finds out what this node lacks for the guest.
bool sweep_is_due(const GuestView& v, GuestMemory& m, std::int64_t now_s) {
  // Pacemaker stops no leftover copy of a held guest, and the hold does not end beside one.
  const bool hold_lasts = is_ours(v.hold) && v.is_failed;
  // What cannot be adopted may be a condemned copy, which the monitor takes for a paused guest.
  const bool is_unadopted = v.is_here && v.local.was_found() && m.adopt_pause_s > first_adoption_s;
  const bool is_away = v.is_elsewhere && (!v.is_here || hold_lasts);
  // A paused one may be a stale copy: the monitor's claim may be from before a fencing.
  const bool is_paused = v.is_here && v.local.is_paused;
  if (!(is_away || is_unadopted || is_paused) || v.is_blocked) return false;
  if (m.sweeps >= (v.local.was_here ? 3 : 1) && now_s < m.sweep_s) return false;
  m.sweeps = std::min(m.sweeps + 1, 3);
  m.sweep_s = now_s + 3'600;
  return true;
}

}  // namespace

void LocalHistory::note(Method method, Result result, Reason reason) {
  const bool went_well = result == Result::success || result == Result::degraded;
  is_known = true;
  was_here |= method == Method::start || method == Method::take_over || method == Method::stop;
  if (method == Method::probe) {
    was_seen = went_well;
    is_paused = reason == Reason::healthy_paused;
    is_ill = result == Result::unhealthy || result == Result::plugin;
    has_failed = is_ill && reason != Reason::unknown_too_long && reason != Reason::unsettled &&
                 reason != Reason::claimed_elsewhere;
    was_brought_back = was_brought_back && went_well;
    was_taken_away = reason == Reason::absent_here || reason == Reason::migrated_away ||
                     reason == Reason::managed_save;
  }
  if (method == Method::start || method == Method::take_over || method == Method::stop)
    is_ill = has_failed = is_paused = false;
  // Whatever is seen here after a stop has come in another way, and needs an adoption.
  if (method == Method::stop && went_well) was_seen = was_started = has_arrived = false;
  if (method == Method::take_over) has_arrived = went_well;
  if (method != Method::start) return;
  was_started = went_well;
  start_failed = result == Result::failed;
  failure_may_pass = start_failed && may_pass(reason);
  was_brought_back = went_well && reason != Reason::started;
}

void GuestMemory::note_end(const TaskRun& run, std::int64_t now_s) {
  const bool is_done = run.end == TaskEnd::done;
  if (run.task == Task::reconcile && !is_done) sweep_s = now_s + 60;
  if (run.task == Task::clear_refusal && !is_done) refusal_s = now_s + 2 * look_every_s;
  // One lost answer, as when libvirtd restarts, must not get a node fenced that left long ago.
  if (run.has_seen_guest) left_s = now_s;
  if (run.task != Task::check_hold) return;
  // Its refresh changes the circumstances, and other tasks must get their turn.
  if (!is_done) {
    check_s = now_s + 2 * look_every_s;
    circumstances = 0;
  }
  // A revision releases it only for another attempt.
  if (is_done && !run.leaves_hold() && !run.has_revised) {
    retry = {};
    attempts = 0;
  }
}

bool revision_is_due(bool has_dependency_holds, std::int64_t& next_s, std::int64_t now_s) {
  if (!has_dependency_holds) next_s = 0;
  if (!has_dependency_holds || now_s < next_s) return false;
  next_s = now_s + look_every_s / 2;
  return true;
}

Task next_task(const GuestView& v, GuestMemory& m, std::int64_t now_s) {
  if (m.nodes != v.nodes) m.sweeps = 0;
  m.nodes = v.nodes;
  if (!v.is_on_left_node) m.left_s = 0;
  if (v.is_on_left_node && m.left_s == 0) m.left_s = now_s;
  if (!is_ours(v.hold)) m.held_s = 0;
  if (is_ours(v.hold) && m.held_s == 0) m.held_s = now_s;
  if (v.job_is_ahead) return Task::none;
  if (is_ours(v.hold) && v.place != Place::member) return Task::rescue;
  if (refusal_is_due(v, m, now_s)) return Task::clear_refusal;
  // The service of that node has stopped, after its own attempt ran out of time.
  if (is_ours(v.hold) && v.node_cannot_stop && now_s >= m.check_s) {
    m.check_s = now_s + 2 * look_every_s;
    return Task::release_hold;
  }
  if (must_yield(v, m, now_s)) return Task::yield_migration;
  if (const Task task = task_of_hold(v, m, now_s); task != Task::none) return task;
  if (const Task task = task_of_failures(v, m, now_s); task != Task::none) return task;
  if (v.is_pending || v.has_job) return Task::none;
  if (v.is_restarting && v.place == Place::nowhere) return Task::finish_restart;
  if (adoption_is_due(v, m, now_s)) return Task::adopt;
  // Its pin stays until it is settled, and that may take a sweep.
  const bool keeps_pin = v.has_dependencies && v.is_failed;
  // Another node would remove the pin of a retry before that has ended the hold.
  const bool may_review = is_ours(v.hold) ? v.is_here : v.is_calm;
  if (v.has_constraint && !v.is_restarting && !keeps_pin && may_review) {
    return Task::review_constraint;
  }
  if (!v.is_calm) return Task::none;
  if (v.local.has_utilization_note && v.is_here) return Task::write_utilization;
  return sweep_is_due(v, m, now_s) ? Task::reconcile : Task::none;
}

}  // namespace xvm::node
