// What a node does for one guest while Pacemaker runs and nobody asks for it (`xvm attend`).
//
//   const Errand errand = next_errand(view, memory, now_s);
#pragma once

#include "model/attendance/hold.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>

namespace xvm::attendance {

enum class Errand : std::uint8_t {
  none,
  convert_hold,  // one that an earlier version noted in this node's state directory
  tend_hold,
  rescue,  // a held guest that is on no member
  tend_wish,
  adopt,
  allow_start,
  write_utilization,
  sweep,
};

struct GuestView {
  // What Pacemaker says.
  Place place = Place::nowhere;
  std::uint64_t nodes = 0;  // differs with the nodes where it is active
  std::size_t members = 0;  // of the cluster
  bool is_here = false;
  bool is_elsewhere = false;
  bool is_managed = true;
  bool is_blocked = false;
  bool is_pending = false;
  bool is_banned_here = false;
  Hold hold = Hold::none;
  bool has_wish = false;
  // What this node remembers.
  bool was_found = false;  // it runs here, and no start or migration of ours brought it
  bool was_here = false;   // so its definition may have stayed behind
  bool start_failed = false;
  bool failure_may_pass = false;  // something that the start needs was away
  bool has_hold_note = false;
  bool has_utilization_note = false;
  // No guest is being started, stopped or moved, and this look has time left for chores.
  bool is_calm = true;
};

// Pauses that double while their cause lasts.
struct Backoff {
  std::int64_t pause_s = 0;
  std::int64_t next_s = 0;  // 0: no pause has begun

  constexpr bool is_due(std::int64_t now_s, std::int64_t first_s, std::int64_t longest_s) {
    if (next_s == 0) {
      pause_s = std::clamp(2 * pause_s, first_s, longest_s);
      next_s = now_s + pause_s;
    }
    if (now_s < next_s) return false;
    next_s = 0;
    return true;
  }
};

// Losing it costs time, never a guest.
struct GuestMemory {
  Backoff hold{};
  Backoff start{};
  std::size_t members = 0;   // when the hold was last judged
  std::int64_t adopt_s = 0;  // not before
  std::uint64_t nodes = 0;
  int sweeps = 0;  // since it came to these nodes
  std::int64_t sweep_s = 0;
  std::int64_t left_s = 0;  // since when it is on a node that left; 0: it is not

  // Until the next hourly one, a sweep that failed is repeated each minute.
  constexpr void sweep_failed(std::int64_t now_s) { sweep_s = now_s + 60; }
  // ha-xvm-guests.service has 320 s.
  constexpr bool is_overdue(std::int64_t now_s) const {
    return left_s != 0 && now_s - left_s >= 360;
  }
};

// While the guest is on a member, only that node acts, and not at once: a command may be at work.
constexpr bool hold_is_due(const GuestView& v, GuestMemory& m, std::int64_t now_s) {
  if (!v.is_here) m.hold = {};
  // After a failed migration Pacemaker lists the guest on the target too, also when its node died.
  if (v.members < m.members) m.hold = {.next_s = now_s};
  if (!v.is_pending) m.members = v.members;
  if (!is_ours(v.hold) || v.is_pending) m.hold.next_s = 0;
  return is_ours(v.hold) && v.is_here && !v.is_pending && m.hold.is_due(now_s, 60, 900);
}

constexpr bool start_is_due(const GuestView& v, GuestMemory& m, std::int64_t now_s) {
  if (!v.start_failed) m.start = {};
  const bool is_wanted =
      v.is_banned_here && v.is_managed && !v.is_pending && v.start_failed && v.failure_may_pass;
  if (!is_wanted) m.start.next_s = 0;
  return is_wanted && m.start.is_due(now_s, 10, 60);
}

// A sweep leaves alone what it cannot judge, so it is repeated where something may be left. The
// hourly one finds out what this node lacks for the guest.
constexpr bool sweep_is_due(const GuestView& v, GuestMemory& m, std::int64_t now_s) {
  if (!v.is_elsewhere || v.is_here || v.is_blocked) return false;
  if (m.sweeps >= (v.was_here ? 3 : 1) && now_s < m.sweep_s) return false;
  m.sweeps = std::min(m.sweeps + 1, 3);
  m.sweep_s = now_s + 3'600;
  return true;
}

// `now_s` is above 0.
constexpr Errand next_errand(const GuestView& v, GuestMemory& m, std::int64_t now_s) {
  if (m.nodes != v.nodes) m.sweeps = 0;
  m.nodes = v.nodes;
  if (v.place != Place::left) m.left_s = 0;
  if (v.place == Place::left && m.left_s == 0) m.left_s = now_s;
  if (is_ours(v.hold) && v.place != Place::member) return Errand::rescue;
  if (hold_is_due(v, m, now_s)) return Errand::tend_hold;
  if (start_is_due(v, m, now_s)) return Errand::allow_start;
  if (v.is_pending) return Errand::none;
  if (v.has_hold_note) return Errand::convert_hold;
  const bool is_ours_alone = v.is_here && !v.is_elsewhere && v.is_managed && !v.is_blocked;
  if (v.was_found && is_ours_alone && now_s >= m.adopt_s) {
    m.adopt_s = now_s + 30;
    return Errand::adopt;
  }
  if (v.has_wish) return Errand::tend_wish;
  if (!v.is_calm) return Errand::none;
  if (v.has_utilization_note && v.is_here) return Errand::write_utilization;
  return sweep_is_due(v, m, now_s) ? Errand::sweep : Errand::none;
}

}  // namespace xvm::attendance
