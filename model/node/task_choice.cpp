#include "model/node/task_choice.hpp"

#include "model/definitions/ruling.hpp"
#include "model/storage/hindrance.hpp"

namespace xvm::node {
namespace {

constexpr std::int64_t first_review_s = 60;

// It may be over by now, and nobody has to mend anything on this node first.
bool may_pass(Reason reason) {
  return reason == Reason::admin_unreadable || reason == Reason::admin_unwritable ||
         reason == Reason::export_failed || reason == Reason::peer_not_proven ||
         reason == Reason::self_unknown || reason == Reason::method_running ||
         definitions::is_veto(reason) || storage::is_hindrance(reason);
}

// While the guest is on a member, only that node acts, and not at once: a command may be at work.
bool hold_is_due(const GuestView& v, GuestMemory& m, std::int64_t now_s) {
  if (!v.is_here) m.hold = {};
  // After a failed migration Pacemaker lists the guest on the target too, also when its node died.
  if (v.members < m.members) m.hold = {.next_s = now_s};
  if (!v.is_pending) m.members = v.members;
  if (!is_ours(v.hold) || v.is_pending) m.hold.next_s = 0;
  return is_ours(v.hold) && v.is_here && !v.is_pending && m.hold.is_due(now_s, first_review_s, 900);
}

bool start_is_due(const GuestView& v, GuestMemory& m, std::int64_t now_s) {
  if (!v.local.start_failed) m.start = {};
  const bool is_wanted =
      v.is_banned_here && v.is_managed && !v.is_pending && v.local.failure_may_pass;
  if (!is_wanted) m.start.next_s = 0;
  return is_wanted && m.start.is_due(now_s, 10, 60);
}

// A sweep leaves alone what it cannot judge, so it is repeated where something may be left. The
// hourly one finds out what this node lacks for the guest.
bool sweep_is_due(const GuestView& v, GuestMemory& m, std::int64_t now_s) {
  // Pacemaker stops no leftover copy of a held guest, and the hold does not end beside one.
  const bool hold_lasts = is_ours(v.hold) && m.hold.pause_s > first_review_s;
  if (!v.is_elsewhere || (v.is_here && !hold_lasts) || v.is_blocked) return false;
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
  if (method == Method::probe) was_seen = went_well;
  if (method == Method::take_over) has_arrived = went_well;
  if (method != Method::start) return;
  was_started = went_well;
  start_failed = result == Result::failed;
  failure_may_pass = start_failed && may_pass(reason);
}

Task next_task(const GuestView& v, GuestMemory& m, std::int64_t now_s) {
  if (m.nodes != v.nodes) m.sweeps = 0;
  m.nodes = v.nodes;
  if (v.place != Place::left) m.left_s = 0;
  if (v.place == Place::left && m.left_s == 0) m.left_s = now_s;
  if (is_ours(v.hold) && v.place != Place::member) return Task::rescue;
  if (hold_is_due(v, m, now_s)) return Task::review_hold;
  if (start_is_due(v, m, now_s)) return Task::allow_start;
  if (v.is_pending) return Task::none;
  if (v.local.has_hold_note) return Task::convert_hold;
  const bool is_ours_alone = v.is_here && !v.is_elsewhere && v.is_managed && !v.is_blocked;
  if (!v.local.was_found()) m.adopt_pause_s = 0;
  if (v.local.was_found() && is_ours_alone && now_s >= m.adopt_s) {
    // One that cannot succeed may use up its timeout, while the other guests wait.
    m.adopt_pause_s = std::clamp<std::int64_t>(2 * m.adopt_pause_s, 30, 900);
    m.adopt_s = now_s + m.adopt_pause_s;
    return Task::adopt;
  }
  if (v.has_constraint) return Task::review_constraint;
  if (!v.is_calm) return Task::none;
  if (v.local.has_utilization_note && v.is_here) return Task::write_utilization;
  return sweep_is_due(v, m, now_s) ? Task::reconcile : Task::none;
}

}  // namespace xvm::node
