#include "model/jobs/supervision.hpp"

#include "model/jobs/cleanup.hpp"
#include "model/jobs/guest_request.hpp"
#include "model/jobs/hold_review.hpp"
#include "model/jobs/leave.hpp"

#include <algorithm>

namespace xvm::jobs {
namespace {

using node::Hold;
using node::HoldPurpose;
using node::Place;

constexpr std::int64_t check_every_s = 60;
constexpr std::int64_t revise_every_s = 5;
constexpr std::int64_t next_node_s = 5;
constexpr std::int64_t first_retry_s = 60;
// The longest pause after a migration that fails at once. A failed copy is repeated less often,
// because Pacemaker can do nothing else meanwhile.
constexpr std::int64_t cheap_retry_s = 300;
constexpr std::int64_t pause_per_attempt = 10;
// Longer than another guest's hold keeps this one in its place between two of its attempts.
constexpr std::int64_t shortest_rest_s = 30;
constexpr std::int64_t first_adoption_s = 30;
constexpr std::int64_t longest_supervision_pause_s = 900;
constexpr std::int64_t longest_wait_for_migration_s = 20;
constexpr std::int64_t sweep_every_s = 3'600;
// In each waiting_look_s, so that many guests do not make a burst of processes.
constexpr int most_chores = 4;
// A sweep of a guest that never ran here is not urgent, and each node has one for every new guest.
constexpr int chores_per_routine_sweep = 2;

void note_since(bool is_so, std::int64_t& since_s, std::int64_t now_s) {
  if (!is_so) since_s = 0;
  if (is_so && since_s == 0) since_s = now_s;
}

class Supervisor : GuestLook {
 public:
  using GuestLook::GuestLook;

  void run(bool job_gets_ahead) {
    note_request(*this);
    note_times();
    note_senders();
    if (local.is_calling) return;
    if (local.ended.call == Call::reconcile && !local.ended.ok)
      memory.sweep_s = std::min(memory.sweep_s, now_s + 60);
    if (!memory.review.is_open() && may_be_forgotten() && !memory.has_probed) {
      // Pacemaker probes a guest before it stops the storage that the guest needs.
      call(Call::probe_here);
    } else if (look.host.leave) {
      prepare_leave(*this);
    } else if ((look.host.self != no_node && !look.supervises()) || settings.job.is_ahead() ||
               job_gets_ahead) {
      memory.review = {};
    } else if (!memory.review.is_open() && (look.supervises() || is_served())) {
      choose();
    }
    const ReviewStage stage = memory.review.stage;
    continue_review(*this);
    if (step.end != ReviewEnd::none) note_end(stage);
    local.ended = {};
  }

 private:
  bool is_held() const { return is_ours(state.hold); }
  bool is_served() const { return memory.progress.is_served; }
  template <class Is>
  bool has_node(const Is& is) const {
    for (Node n = 0; n < s.node_count(); ++n) {
      if (has(state.nodes, n) && is(n, s.nodes[n])) return true;
    }
    return false;
  }

  void note_times() {
    if (memory.nodes != state.nodes) {
      // Not while the next migration of a drain begins. A hold may be waiting for the sweep.
      const bool can_wait = memory.nodes != 0 && !is_held();
      memory.sweeps = 0;
      memory.sweep_s = can_wait ? now_s + waiting_look_s : 0;
    }
    if (memory.place != state.place) memory.rescue_s = 0;
    memory.nodes = state.nodes;
    memory.place = state.place;
    const auto has_left = [](Node, const NodeState& n) {
      return !n.is_member && !n.is_unclean && !n.is_pending;
    };
    note_since(has_node(has_left), memory.left_s, now_s);
    if (!is_held() && memory.held_s != 0) memory.freed_s = now_s;
    note_since(is_held(), memory.held_s, now_s);
    note_since(is_ours(settings.constraint), memory.marked_s, now_s);
    // The attempts belong to one move, whichever node has ended its last hold, and for what reason.
    const bool has_rested = memory.rested_s != 0 && now_s - memory.rested_s >= shortest_rest_s;
    // For a request, the attempts are counted wherever the guest is.
    const bool has_moved = look.supervises() && !is_served() && is_elsewhere() && !is_here();
    if (has_rested || has_moved) memory.forget_attempts();
    note_since(s.rests_on(r, look.host.self), memory.rested_s, now_s);
    if (!is_held()) memory.checked_in = 0;
    // A new DC may have sent a second migrate_to, which begins as the first one ends.
    if (is_held()) memory.has_yielded = false;
    if (!is_set_by_us(state.hold) || (!is_held() && !look.host.leave))
      memory.check_s = memory.rescue_s = memory.retry.next_s = 0;
    // A held guest has no cluster to restart it.
    if (is_held() || state.has_refused)
      look.decision.look_within(is_here() ? alert_look_s : waiting_look_s);
    if (local.history.needs_attention()) look.decision.look_within(waiting_look_s);
  }

  Nodes lost_senders() const {
    Nodes lost = 0;
    for (Node n = 0; n < s.node_count(); ++n) {
      if (has(memory.senders, n) && !s.is_member(n)) lost |= only(n);
    }
    return lost;
  }

  // Until migrate_from, only the source's history tells Pacemaker that the guest may be here. A
  // fencing erases that, and a new DC may never hear of it.
  bool may_be_forgotten() const {
    if (lost_senders() != 0) return true;
    if (memory.senders == 0) return false;
    // Under a job, senders are noted only after its migrate_to has failed.
    if (has_job()) return true;
    // A new DC would let Pacemaker exit here before any controller could react.
    if (state.is_migrating) return !is_here() && !s.is_open(look.host.self);
    const bool is_known_here =
        is_here() && (state.is_pending || local.history.has_arrived || local.history.was_started);
    return (state.nodes & memory.senders) == 0 && !state.is_unprobed && !is_known_here;
  }

  void note_senders() {
    const Node self = look.host.self;
    if (local.ended.call == Call::probe_here) memory.has_probed = local.ended.ok;
    if (memory.senders != 0) look.decision.look_within(alert_look_s);
    // While a DC is elected no node is a member: the senders count as lost, and are remembered.
    if (!s.is_member(self)) return;
    // An earlier probe may have run before the guest arrived.
    if ((lost_senders() & ~memory.lost_senders) != 0) memory.has_probed = false;
    // A job's reservation ends as soon as Pacemaker lists the guest here, even for a failure.
    const bool has_failed_job = settings.job.state == JobState::moving && state.is_failed &&
                                state.is_managed && is_here() && !local.history.has_arrived;
    const bool may_be_target = state.kind == ResourceKind::guest &&
                               (!has_job() || has_failed_job) && !local.history.was_seen &&
                               !local.history.is_sending;
    const bool is_sent_here = state.sent_to == self || has(state.unconfirmed, self) ||
                              (s.plan[r].is_live && has(s.plan[r].starts_on, self));
    const bool is_in_doubt = may_be_forgotten() || state.is_migrating || state.is_unprobed;
    if (may_be_target && is_sent_here) {
      memory.senders |= (state.nodes | state.senders) & ~only(self);
    } else if (!may_be_target || memory.has_probed || !is_in_doubt) {
      memory.senders = 0;
    }
    if (!local.is_calling) memory.lost_senders = lost_senders();
    if (!may_be_forgotten()) memory.has_probed = false;
    if (memory.senders != 0) look.decision.look_within(alert_look_s);
  }

  void note_end(ReviewStage stage) {
    const bool is_done = !is_trouble(step.end);
    const Review review = std::exchange(memory.review, {});
    // Whatever else is due for the guest has waited for this.
    look.decision.wake_at(now_s + 1);
    note_review_end(*this, stage, review.purpose);
    if (stage == ReviewStage::refusal) {
      if (!is_done) memory.refusal_s = now_s + 2 * waiting_look_s;
      return;
    }
    if (review.purpose == HoldPurpose::rescue) memory.rescue_s = now_s + waiting_look_s;
    if (review.purpose != HoldPurpose::check || stage < ReviewStage::hold) return;
    // Its refresh changes the circumstances, and a retry or a sweep must get its turn.
    if (!is_done) {
      memory.check_s = now_s + 2 * waiting_look_s;
      memory.checked_in = 0;
    }
    // It may have stayed only for another guest's hold. Then Pacemaker tries again as that ends,
    // but at a target of its own choice, which must not use up the turn of another node.
    if (step.end == ReviewEnd::released && !review.has_revised && !has_untried_node())
      count_attempt();
  }

  void count_attempt() {
    memory.attempts = static_cast<std::uint8_t>(memory.attempts == 255 ? 128 : memory.attempts + 1);
  }
  void retry_migration() {
    count_attempt();
    begin_review(*this, ReviewStage::hold, HoldPurpose::retry);
  }

  void choose() {
    const bool is_astray = is_held() && state.place != Place::member;
    if (is_astray && look.is_due(memory.rescue_s))
      return begin_review(*this, ReviewStage::hold, HoldPurpose::rescue);
    if (begin_requested_review(*this) || is_astray) return;
    if (refusal_is_due()) return begin_review(*this, ReviewStage::refusal, HoldPurpose::check);
    // The service of that node has stopped, after its own attempt ran out of time.
    if (is_held() && node_cannot_stop() && look.is_due(memory.check_s)) {
      memory.check_s = now_s + 2 * waiting_look_s;
      return begin_review(*this, ReviewStage::hold, HoldPurpose::let_move, 0);
    }
    if (must_yield()) return begin_review(*this, ReviewStage::holding, HoldPurpose::check);
    if (review_hold() || !look.supervises() || allow_start()) return;
    if (state.is_pending || has_job()) return look.decision.look_within(waiting_look_s);
    // The end of a call brings the next look.
    if (look.calls >= most_calls) return;
    if (adoption_is_due()) return call(Call::adopt);
    if (local.history.has_utilization_note) {
      if (!is_here()) return call(Call::forget_utilization);
      if (takes_chore(memory.utilization_s)) {
        memory.utilization_s = now_s + check_every_s / 2;
        return call(Call::write_utilization);
      }
    }
    const bool is_routine = !local.history.was_here && !is_here() && !is_held();
    // After `xvm protect`, the adoptions go first.
    if (is_routine && look.calls != 0 &&
        std::ranges::any_of(look.host.guests, &node::LocalHistory::was_found, &LocalGuest::history))
      return;
    if (needs_sweep() && takes_chore(memory.sweep_s, is_routine ? chores_per_routine_sweep : 1))
      sweep();
  }

  // Its own node goes first, but the service there may have been stopped.
  bool refusal_is_due() {
    if (!state.has_refused) memory.refusal_s = 0;
    if (!state.has_refused || state.is_pending || state.place == Place::lost ||
        state.place == Place::left)
      return false;
    if (memory.refusal_s == 0) memory.refusal_s = now_s;
    return look.is_due(memory.refusal_s + (is_here() ? 0 : 2 * waiting_look_s));
  }

  // Pacemaker stops on the guest's node, but has a blocked resource there.
  bool node_cannot_stop() const {
    return has_node([this](Node n, const NodeState& there) {
      return there.is_stopping && std::ranges::any_of(s.resources, [&](const ResourceState& other) {
               return &other != &state && other.is_blocked && has(other.nodes, n);
             });
    });
  }

  // For a recovery, a fencing, or the stop after a lost ticket.
  bool others_wait() const {
    for (Resource i = 0; i < s.resources.size(); ++i) {
      const ResourceState& other = s.resources[i];
      if (other.lacks_ticket && other.is_managed && other.nodes != 0) return true;
      if (i != r && (other.awaits_recovery || s.configuration.resources[i].job.is_overdue))
        return true;
    }
    return std::ranges::any_of(s.nodes, &NodeState::is_unclean);
  }

  // Pacemaker recovers nothing while an action runs. Once: what waits may never be recovered.
  bool must_yield() {
    const bool delays_others = local.history.is_sending && others_wait();
    if (!delays_others) memory.has_yielded = false;
    if (!delays_others || !(state.is_managed || is_held()) || memory.has_yielded) {
      memory.yield_s = 0;
      return false;
    }
    if (memory.yield_s == 0) memory.yield_s = now_s + longest_wait_for_migration_s;
    memory.has_yielded = look.is_due(memory.yield_s);
    return memory.has_yielded;
  }

  // While the guest is on a member, only that node acts, or one that serves its request. Returns
  // whether it does.
  bool review_hold() {
    if (!is_held() || !(is_here() || is_served()) || state.is_pending) return false;
    // Whoever ends a maintenance holds the guest first, and is about to have it probed. A release
    // in between would stop what is ordered after it.
    const bool is_awaited = is_served() && !settings.request.is_urgent();
    if (settings.is_in_maintenance && !is_awaited && !look.is_due(memory.held_s + check_every_s))
      return false;
    const bool has_changed = memory.checked_in != 0 && memory.checked_in != circumstances();
    if (state.is_failed && local.history.is_ill && !is_elsewhere()) {
      begin_review(*this, ReviewStage::hold, HoldPurpose::recover, 0);
    } else if (has_changed || look.is_due(memory.check_s)) {
      memory.checked_in = circumstances();
      memory.check_s = now_s + check_every_s;
      begin_review(*this, ReviewStage::hold, HoldPurpose::check);
    } else if (is_retry_requested(*this)) {
      if (!has_pending_action(s) && !is_busy(s, r) && !needs_cleanup(*this)) retry_migration();
    } else if (state.hold == Hold::retry && is_here() && retry_is_due()) {
      retry_migration();
    }
    return memory.review.is_open();
  }

  bool is_due(node::Backoff& pause, std::int64_t first_s, std::int64_t longest_s) {
    if (pause.is_due(now_s, first_s, longest_s)) return true;
    look.decision.wake_at(pause.next_s);
    return false;
  }

  // Each other node gets its turn at once; after that the pauses double, as far as the cost of an
  // attempt warrants: the guest stays unmanaged for that long after the cause has gone.
  bool retry_is_due() {
    if (has_untried_node() && memory.retry.next_s == 0) memory.retry.next_s = now_s + next_node_s;
    const std::int64_t longest_s = std::clamp(pause_per_attempt * (memory.held_s - memory.freed_s),
                                              cheap_retry_s, longest_supervision_pause_s);
    return !has_pending_action(s) && is_due(memory.retry, first_retry_s, longest_s);
  }

  // No guest is given up, and what was no fault of this node does not count against it.
  bool allow_start() {
    const bool is_excused =
        (local.is_banned_here && local.history.failure_may_pass) ||
        (local.has_failed_here && local.history.is_blameless() && !state.is_failed);
    const bool is_given_up =
        local.is_banned_here && state.place == Place::nowhere && !is_disabled();
    if ((!is_excused && !is_given_up) || !state.is_managed || state.is_pending) {
      memory.start.next_s = 0;
      if (!local.has_failed_here && now_s - memory.allowed_s > longest_supervision_pause_s)
        memory.start = {};
      return false;
    }
    look.decision.look_within(waiting_look_s);
    if (!is_due(memory.start, 10, is_excused ? 60 : longest_supervision_pause_s)) return false;
    memory.allowed_s = now_s;
    // Its probes find a guest that a person has started meanwhile, which then stays where it is.
    if (!is_given_up || may_retry_start(s, r))
      call(is_given_up ? Call::refresh : Call::clear_fail_count);
    look.decision.wake_at(now_s + 1);
    return true;
  }

  // A guest that was found needs a claim. So may one whose hold does not end: without a claim it
  // does not migrate, and nothing sweeps a copy beside it.
  bool adoption_is_due() {
    const bool was_found = local.history.was_found();
    const bool is_stuck = is_held() && is_here() && (is_elsewhere() || memory.attempts > 1);
    if (!was_found && !is_held() && memory.attempts == 0) memory.adopt_pause_s = memory.adopt_s = 0;
    // A refresh ends most of these.
    if (is_stuck && memory.adopt_s == 0) memory.adopt_s = now_s + check_every_s;
    const bool is_ours_alone = is_here() && !is_elsewhere() && state.is_managed;
    if (!(is_stuck || (was_found && is_ours_alone)) || !look.is_due(memory.adopt_s)) return false;
    memory.adopt_pause_s =
        std::clamp(2 * memory.adopt_pause_s, first_adoption_s, longest_supervision_pause_s);
    memory.adopt_s = now_s + memory.adopt_pause_s;
    return true;
  }

  // Chores wait while a guest is started, stopped or moved. They would slow a drain or a return
  // down, too.
  bool takes_chore(std::int64_t at_s, int count = 1) {
    if (!look.is_due(at_s)) return false;
    const auto is_drained = [](const NodeSettings& n) { return n.drain.is_under_way(); };
    const auto returns = [](const ResourceSettings& guest) {
      return guest.job.goal == Goal::move_back && guest.job.state == JobState::migrating &&
             !guest.job.is_waiting;
    };
    const bool has_batch = std::ranges::any_of(s.configuration.nodes, is_drained) ||
                           std::ranges::any_of(s.configuration.resources, returns);
    if (has_pending_action(s) || (!is_held() && has_batch)) {
      look.decision.look_within(waiting_look_s);
      return false;
    }
    NodeMemory& node = look.host.memory;
    if (node.chores >= most_chores && !look.is_due(node.chores_until_s)) return false;
    if (now_s >= node.chores_until_s) {
      node.chores = 0;
      node.chores_until_s = now_s + waiting_look_s;
    }
    node.chores += count;
    return true;
  }

  bool needs_sweep() const {
    // Pacemaker stops no leftover copy of a held guest, and the hold does not end beside one.
    const bool is_away = is_elsewhere() && (!is_here() || (is_held() && state.is_failed));
    // What cannot be adopted may be a condemned copy, which the monitor takes for a paused guest.
    const bool is_unadopted = local.history.was_found() && memory.adopt_pause_s > first_adoption_s;
    // A paused one may be a stale copy: the monitor's claim may be from before a fencing.
    const bool is_doubtful = is_here() && (is_unadopted || local.history.is_paused);
    return local.history.is_known && !state.is_blocked && (is_away || is_doubtful);
  }

  // A sweep leaves alone what it cannot judge, so it is repeated where something may be left. The
  // hourly one finds out what this node lacks for the guest.
  void sweep() {
    memory.sweeps = std::min(memory.sweeps + 1, 3);
    const bool is_last = memory.sweeps >= (local.history.was_here ? 3 : 1);
    memory.sweep_s = now_s + (is_last ? sweep_every_s : waiting_look_s);
    call(Call::reconcile);
  }
};

// Every node does it, because what is held for one node's guest may be needed on all.
void revise_holds_if_due(Look& look) {
  NodeMemory& memory = look.host.memory;
  if (!look.s.has_dependency_holds) {
    memory.revision_s = memory.revised_s = 0;
    return;
  }
  look.decision.look_within(waiting_look_s);
  const bool is_awaited =
      look.host.leave || std::ranges::any_of(look.host.guests, [](const LocalGuest& guest) {
        return guest.memory.review.is_open() || guest.memory.progress.is_served;
      });
  if (look.has_edited() || !look.s.is_quorate) return;
  if (!is_awaited && !(look.supervises() && look.is_due(memory.revision_s))) return;
  // Revisions can undo each other, and must leave room for other changes.
  if (!look.is_due(memory.revised_s + 1)) return;
  memory.revision_s = look.host.now_s + revise_every_s;
  if (!look.holds.is_known()) return look.decision.wake_at(memory.revision_s);
  look.decision.next.holds = look.holds.revision();
  if (look.has_edited()) memory.revised_s = look.host.now_s;
}

}  // namespace

void supervise_guests(Look& look, const Configuration& of_jobs) {
  for (Resource r = 0; r < look.s.resources.size(); ++r) {
    // `xvm release` may have given it back to another agent.
    if (look.s.resources[r].kind == ResourceKind::foreign_guest) continue;
    // A job holds its guest before it has the guest probed. That hold must not end in between.
    Supervisor(look, r).run(of_jobs.resources[r].job.is_ahead());
  }
  revise_holds_if_due(look);
  if (look.host.leave) judge_leave(look);
}

}  // namespace xvm::jobs
