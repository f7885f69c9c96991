#include "model/jobs/leave.hpp"

#include "model/jobs/hold_review.hpp"

#include <algorithm>

namespace xvm::jobs {
namespace {

// Under its on-fail=block, a later stop that fails would block the guest. Pacemaker then stops the
// storage on a node that leaves without waiting for any guest.
bool has_refusal_to_clear(const Snapshot& s, Resource r) {
  const ResourceState& state = s.resources[r];
  return state.has_refused && s.is_quorate && state.place != node::Place::lost &&
         state.place != node::Place::left;
}

// If Pacemaker forgets that migration, a controller has to be here to have the guest probed.
bool is_incoming(const Look& look, Resource r) {
  const LocalGuest& local = look.host.guests[r];
  if (local.memory.senders == 0) return false;
  if (local.is_calling || look.decision.guests[r].call == Call::probe_here) return true;
  if (!look.s.is_member(look.host.self)) return true;
  const ResourceState& state = look.s.resources[r];
  return state.is_migrating && state.is_managed && !state.is_failed && !local.memory.has_probed;
}

// No earlier action has found the guest here. A new DC knows nothing of that stop either, and would
// let Pacemaker exit before the guest is off.
bool stops_unlisted(const LocalGuest& guest) {
  const node::LocalHistory& h = guest.history;
  return h.is_stopping && !h.was_seen && !h.was_started && !h.has_arrived;
}

}  // namespace

void prepare_leave(GuestLook& g) {
  using node::HoldPurpose;
  using node::LeaveMove;
  const bool is_last_try = g.look.host.leave && g.look.host.leave->is_last_try(g.now_s);
  const Review& review = g.memory.review;
  if (is_last_try && review.stage == ReviewStage::hold && g.local.ended.call == Call::none)
    g.memory.review = {};
  if (!is_set_by_us(g.state.hold) || g.memory.observed_in != g.circumstances())
    g.memory.is_absent = false;
  if (review.is_open()) return;
  if (!is_set_by_us(g.state.hold) || g.memory.is_absent) {
    if (has_refusal_to_clear(g.s, g.r) && !g.state.is_pending && !is_last_try &&
        g.look.is_due(g.memory.refusal_s))
      begin_review(g, ReviewStage::refusal, HoldPurpose::check);
    return;
  }
  node::HeldResource guest{.hold = g.state.hold,
                           .is_here = g.is_here(),
                           .is_nowhere = g.state.place == node::Place::nowhere,
                           .is_last_try = is_last_try};
  const bool has_observed = g.has_observed(Call::observe_here);
  if (has_observed) guest.here = g.local.ended.seen;
  g.local.ended = {};
  if (!has_observed && !g.look.is_due(g.memory.check_s)) return;
  const bool is_clear = move_before_leave(guest) != LeaveMove::none && !is_last_try;
  if (!has_observed && !is_clear && g.local.history.is_known) return g.call(Call::observe_here);
  g.memory.check_s = g.now_s + 1;
  g.look.decision.wake_at(g.memory.check_s);
  // In the last try no review waits, so that libvirt is asked again.
  const std::int64_t timeout_s = is_last_try ? 0 : review_timeout_s;
  switch (move_before_leave(guest)) {
    case LeaveMove::none:
      g.memory.observed_in = g.circumstances();
      g.memory.is_absent = !delays_leave(guest);
      return;
    case LeaveMove::rescue:
      return begin_review(g, ReviewStage::hold, HoldPurpose::rescue, timeout_s);
    case LeaveMove::release:
      return begin_review(g, ReviewStage::hold, HoldPurpose::let_move, timeout_s);
    case LeaveMove::force_release:
      return begin_review(g, ReviewStage::forcing, HoldPurpose::let_move, 1);
  }
}

void judge_leave(Look& look) {
  std::optional<std::size_t>& delay = look.decision.delays_leave;
  for (Resource r = 0; r < look.s.resources.size() && !delay; ++r) {
    const ResourceState& state = look.s.resources[r];
    const GuestMemory& memory = look.host.guests[r].memory;
    const bool may_be_here =
        is_set_by_us(state.hold) && !memory.is_absent && state.kind != ResourceKind::foreign_guest;
    if (may_be_here || is_incoming(look, r) || stops_unlisted(look.host.guests[r]) ||
        memory.review.is_open() || has_refusal_to_clear(look.s, r) || !look.holds.is_known())
      delay = r;
  }
  if (!delay) delay = look.holds.dependency_left_behind();
  if (!delay || !look.host.leave) return;
  node::LeaveTimeout& timeout = *look.host.leave;
  if (has_pending_action(look.s) || std::ranges::any_of(look.host.guests, stops_unlisted))
    timeout.note_pending_action(look.host.now_s);
  look.decision.wake_at(look.host.now_s + 1);
}

}  // namespace xvm::jobs
