#include "model/jobs/hold_review.hpp"

#include "model/jobs/capacity.hpp"
#include "model/node/stop_refusal.hpp"

#include <algorithm>
#include <bit>
#include <utility>

namespace xvm::jobs {
namespace {

using node::HoldMove;
using node::HoldPurpose;
using node::Outlook;
using node::Place;
using node::RefusalMove;

// ha-xvm-guests.service has 320 s.
constexpr std::int64_t longest_host_shutdown_s = 360;

class Reviewer {
 public:
  explicit Reviewer(GuestLook& g)
      : g_(g),
        s_(g.s),
        state_(g.state),
        ended_(g.local.ended),
        review_(g.memory.review),
        next_(g.look.decision.next) {}

  void step() {
    switch (review_.stage) {
      case ReviewStage::none: return;
      case ReviewStage::holding: return hold();
      case ReviewStage::holding_to_probe:
      case ReviewStage::probing: return probe();
      case ReviewStage::aborting: return after_abort();
      case ReviewStage::constraint: return remove_cancelled_constraint();
      case ReviewStage::forcing: return force_release();
      case ReviewStage::releasing:
        // Not by the snapshot: another migration may have failed since.
        if (g_.look.host.has_committed) return close(ReviewEnd::released);
        review_.stage = ReviewStage::hold;
        if (g_.now_s > review_.until_s) return close(ReviewEnd::busy);
        break;
      case ReviewStage::refusal:
      case ReviewStage::hold: break;
    }
    if (ended_.call != Call::none && ended_.call != Call::observe) return after_call();
    if (g_.look.has_edited() || awaits_revision()) return;
    review_.stage == ReviewStage::refusal ? clear_refusal() : review_hold();
  }

 private:
  void close(ReviewEnd end) {
    g_.step.end = end;
    review_.stage = ReviewStage::none;
  }
  void wait(ReviewEnd at_timeout) {
    if (g_.now_s >= review_.until_s) return close(at_timeout);
    g_.look.decision.wake_at(review_.until_s);
    g_.look.decision.look_within(1);
  }
  void await_cluster() { wait(s_.is_quorate ? ReviewEnd::busy : ReviewEnd::no_quorum); }
  // What it waits for may not show in the CIB.
  void repeat_soon(ReviewEnd at_timeout) {
    wait(at_timeout);
    g_.look.decision.wake_at(g_.now_s + 1);
  }
  bool is_long_ago(std::int64_t s) const {
    return s != 0 && g_.now_s - s >= longest_host_shutdown_s;
  }

  // Also if the hold was refused: nobody has monitored the guest, so it may have stopped or moved.
  void probe() {
    if (review_.stage == ReviewStage::holding_to_probe && ended_.call != Call::hold)
      return g_.call(Call::hold);
    review_.stage = ReviewStage::probing;
    if (ended_.call != Call::refresh) return g_.call(Call::refresh);
    close(ended_.ok ? ReviewEnd::done : ReviewEnd::failed);
  }

  // --- interrupting a migration ------------------------------------------------------------------

  void hold() {
    const bool cancels = review_.purpose == HoldPurpose::cancel;
    // A later command has taken its place.
    if (cancels && !g_.memory.progress.is_reviewing) return close(ReviewEnd::done);
    if (ended_.call == Call::hold && !ended_.ok) return close(ReviewEnd::failed);
    if (cancels) g_.step.on = g_.settings.request.source;
    if (ended_.call != Call::hold) {
      if (cancels) g_.step.cause = node::HoldCause::cancellation;
      return g_.call(Call::hold);
    }
    review_.stage = ReviewStage::aborting;
    g_.call(Call::abort_migration);
  }

  void after_abort() {
    if (!ended_.ok) return close(ReviewEnd::failed);
    const bool cancels = review_.purpose == HoldPurpose::cancel;
    if (RequestProgress& progress = g_.memory.progress; progress.is_reviewing)
      progress.stage = ended_.has_arrived ? RequestStage::let_move : RequestStage::stay;
    begin_review(g_, cancels && !ended_.has_arrived ? ReviewStage::constraint : ReviewStage::hold,
                 ended_.has_arrived ? HoldPurpose::let_move : review_.purpose);
    g_.look.decision.wake_at(g_.now_s + 1);
  }

  // Whoever has set it.
  void remove_cancelled_constraint() {
    // The abort may have waited so long that its hold has ended, and another migration has begun.
    if (state_.is_managed && state_.is_under_way()) return close(ReviewEnd::too_late);
    if (!g_.memory.progress.is_reviewing || g_.settings.preferred == no_node ||
        g_.settings.preferred != g_.settings.request.target) {
      review_.stage = ReviewStage::hold;
      return step();
    }
    if (s_.is_quorate && !g_.look.has_edited()) next_.resources[g_.r].remove_constraint();
    await_cluster();
  }

  // --- the steps of every review -----------------------------------------------------------------

  // Pacemaker gets a moment to show the call's effect.
  void after_call() {
    if (ended_.call == Call::send_shutdown && ended_.ok) return close(ReviewEnd::done);
    // A guest that is down does not wait for a refresh for ever. Its claim prevents a second copy.
    const bool gives_up = review_.purpose == HoldPurpose::rescue && is_long_ago(g_.memory.held_s);
    const bool refreshes = ended_.call == Call::refresh;
    review_.has_refreshed |= refreshes && (ended_.ok || gives_up);
    if (ended_.call == Call::restore_on_fail && !state_.has_refused)
      return g_.look.decision.wake_at(g_.now_s + 1);
    if (!ended_.ok) return repeat_soon(ReviewEnd::failed);
    repeat_soon(refreshes ? ReviewEnd::not_probed : ReviewEnd::busy);
  }

  // Before all else: a refresh is safe only once the guest's dependents are held.
  bool awaits_revision() {
    if (!g_.look.holds.is_known()) {
      repeat_soon(ReviewEnd::failed);
      return true;
    }
    if (!s_.is_quorate || g_.look.holds.revision().empty()) return false;
    if (!std::exchange(review_.has_revised, true)) {
      g_.look.decision.wake_at(g_.now_s + 1);
      return true;
    }
    // A hold hides failures, so revisions can undo each other. A guest that is down cannot wait.
    const bool recovers = review_.purpose == HoldPurpose::recover && !state_.is_multiple_active();
    if (review_.purpose == HoldPurpose::rescue || recovers) return false;
    repeat_soon(ReviewEnd::busy);
    return true;
  }

  RefusalMove refusal_move() const {
    // A start may wait for a fencing, and the guest should not run with the refusal's on-fail.
    const bool may_migrate = state_.is_managed && state_.place != Place::nowhere;
    return node::judge_refusal({.has_refused = state_.has_refused,
                                .place = state_.place,
                                .is_quorate = s_.is_quorate,
                                .is_busy = may_migrate ? state_.is_under_way() : state_.is_busy,
                                .has_refreshed = review_.has_refreshed,
                                .has_unfinished_stop = state_.has_unfinished_stop});
  }

  void clear_refusal() {
    switch (refusal_move()) {
      case RefusalMove::done: return close(ReviewEnd::done);
      case RefusalMove::wait: return await_cluster();
      case RefusalMove::refresh: return g_.call(Call::refresh);
      case RefusalMove::restore_on_fail: return g_.call(Call::restore_on_fail);
    }
  }

  // Without waiting for Pacemaker's probes. A node that has left would be fenced if it is listed.
  void force_release() {
    if (!is_set_by_us(state_.hold)) return close(ReviewEnd::released);
    const bool may_fence = state_.place == Place::left || state_.is_multiple_active();
    if (s_.is_quorate && !may_fence && !g_.look.has_edited())
      next_.holds = g_.look.holds.release(g_.r);
    repeat_soon(s_.is_quorate ? ReviewEnd::busy : ReviewEnd::no_quorum);
  }

  // --- the hold ----------------------------------------------------------------------------------

  void review_hold() {
    const bool is_held = is_ours(state_.hold);
    // The stop that comes next must not block if it fails, and the service may have ended.
    if (is_held && review_.purpose == HoldPurpose::let_move && refusal_move() > RefusalMove::wait)
      return clear_refusal();
    // Active on two nodes, it has had another migration since its monitor failed.
    if (review_.purpose == HoldPurpose::recover && state_.is_multiple_active())
      review_.purpose = HoldPurpose::check;
    if (!is_held || state_.is_busy || review_.purpose == HoldPurpose::recover)
      return move(Outlook::moves);
    if (state_.place == Place::left || (state_.has_traces && review_.has_refreshed))
      return observe();
    move(state_.place == Place::member && !state_.has_traces ? outlook() : Outlook::moves);
  }

  void observe() {
    const bool is_left = state_.place == Place::left;
    const bool needs_reboot =
        is_left && g_.look.holds.needs_reboot(g_.r) && g_.look.holds.revision().empty();
    if (!g_.has_observed(Call::observe)) {
      if (ended_.call == Call::observe) return repeat_soon(ReviewEnd::busy);
      g_.step.asks_targets = needs_reboot;
      return g_.call(Call::observe);
    }
    // One lost answer, as when libvirtd restarts, must not get a node fenced that left long ago.
    if (is_left && is_active(ended_.seen)) g_.memory.left_s = g_.now_s;
    CallEnd observed = ended_;
    observed.could_boot &= needs_reboot;
    move(Outlook::moves, observed);
  }

  Outlook outlook() {
    Configuration released = s_.configuration;
    released.resources[g_.r].released_on = s_.node_of(g_.r);
    if (s_.has_capacity) released.edits = capacity_after(s_, g_.look.holds.release(g_.r));
    const std::optional<Plan> plan = s_.try_forecast(released);
    if (!plan) return Outlook::moves;
    const Effect& own = (*plan)[g_.r];
    if (!own.exists()) return moves_without_pins(released) ? Outlook::moves : Outlook::stays;
    chosen_ = own.starts_on;
    for (Resource r = 0; r < plan->size() && g_.memory.attempts > 2; ++r) {
      const ResourceState& other = s_.resources[r];
      if (other.kind == ResourceKind::guest && other.is_managed && (*plan)[r].shuts_down())
        return Outlook::disturbs;
    }
    return own.starts_on == 0 && state_.is_drained ? Outlook::stops : Outlook::moves;
  }

  // Those of the other guests last only for seconds.
  bool moves_without_pins(const Configuration& released) const {
    Configuration unpinned = released;
    for (Resource r = 0; r < s_.resources.size(); ++r) {
      ResourceSettings& other = unpinned.resources[r];
      if (s_.resources[r].is_managed && other.constraint == node::Constraint::temporary)
        other.remove_constraint();
    }
    if (unpinned == released) return false;
    const std::optional<Plan> plan = s_.try_forecast(unpinned);
    return !plan || (*plan)[g_.r].exists();
  }

  void move(Outlook outlook, const CallEnd& observed = {}) {
    switch (node::judge_hold({.hold = state_.hold,
                              .purpose = review_.purpose,
                              .place = state_.place,
                              .is_quorate = s_.is_quorate,
                              .is_busy = state_.is_busy,
                              .has_traces = state_.has_traces,
                              .is_disabled = g_.is_disabled(),
                              .outlook = outlook,
                              .there = observed.seen,
                              .is_overdue = is_long_ago(g_.memory.left_s),
                              .has_lasted = is_long_ago(g_.memory.held_s),
                              .is_multiple_active = state_.is_multiple_active(),
                              .has_refreshed = review_.has_refreshed,
                              .stale = observed.stale,
                              .must_shut_down = observed.could_boot,
                              .lacks_ticket = state_.lacks_ticket})) {
      case HoldMove::done:
        return close(is_set_by_us(state_.hold) ? ReviewEnd::done : ReviewEnd::released);
      case HoldMove::wait: return await_cluster();
      case HoldMove::refresh: return refresh(observed.stale);
      case HoldMove::forget_node: return g_.call(Call::forget_node);
      case HoldMove::shut_down: return g_.call(Call::send_shutdown);
      case HoldMove::make_stay: next_.holds = {{g_.r, node::Hold::stay}}; return await_cluster();
      case HoldMove::release: return release(outlook);
    }
  }

  // A node that stops cannot wait for a later review. None follows there, and the dependents on it
  // cannot be held, so Pacemaker repeats invalid transitions for as long as it sees two copies.
  void refresh(node::StaleHistory stale) {
    const bool node_stops = review_.purpose == HoldPurpose::let_move ||
                            std::ranges::any_of(s_.nodes, &NodeState::is_stopping);
    const bool is_last = node_stops && stale == node::StaleHistory::on_member;
    review_.has_refreshed && !is_last ? repeat_soon(ReviewEnd::not_probed) : g_.call(Call::refresh);
  }

  void release(Outlook outlook) {
    next_.holds = g_.look.holds.release(g_.r);
    if (next_.holds.empty()) return repeat_soon(ReviewEnd::busy);
    next_.edits = capacity_after(s_, next_.holds);
    review_.stage = ReviewStage::releasing;
    if (review_.purpose == HoldPurpose::retry && outlook == Outlook::moves && state_.is_drained)
      pin_alternative();
  }

  // Pacemaker would choose the same target each time, so a drain goes round the other nodes. It
  // goes by their order, since Pacemaker's choice shifts as other guests move, and from the last,
  // since Pacemaker prefers the first.
  void pin_alternative() {
    if (chosen_ == 0 || g_.settings.constraint != node::Constraint::none) return;
    Nodes targets = s_.migration_targets(g_.r);
    if (targets == chosen_) return;
    Node target = no_node;
    for (int turn = g_.memory.attempts % (std::popcount(targets) + 1); turn > 0; --turn) {
      target = static_cast<Node>(std::bit_width(targets) - 1);
      targets &= ~only(target);
    }
    if (target != no_node) next_.resources[g_.r].pin_to(target);
  }

  GuestLook& g_;
  const Snapshot& s_;
  const ResourceState& state_;
  const CallEnd& ended_;
  Review& review_;
  Configuration& next_;
  Nodes chosen_ = 0;  // by Pacemaker, without the hold
};

}  // namespace

void begin_review(GuestLook& g, ReviewStage stage, HoldPurpose purpose, std::int64_t timeout_s) {
  g.memory.review = {.stage = stage, .purpose = purpose, .until_s = g.now_s + timeout_s};
}

void continue_review(GuestLook& g) { Reviewer(g).step(); }

}  // namespace xvm::jobs
