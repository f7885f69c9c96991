// Which task the node controller (`xvm attend`, the service ha-xvm) takes up next for one guest.
//
//   const Task task = next_task(view, memory, now_s);
#pragma once

#include "model/node/task.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>

namespace xvm::node {

// What a node's state directory says of a guest.
struct LocalHistory {
  // The last end of that method on this node.
  void note(Method method, Result result, Reason reason);

  // It runs here, and no start or migration of ours brought it.
  constexpr bool was_found() const { return was_seen && !was_started && !has_arrived; }
  constexpr bool needs_attention() const {
    return was_found() || failure_may_pass || has_hold_note || has_utilization_note;
  }

  bool is_known = false;  // some method has ended here
  bool was_here = false;  // so its definition may have stayed behind
  bool was_seen = false;  // by the last monitor
  bool was_started = false;
  bool has_arrived = false;
  bool start_failed = false;
  bool failure_may_pass = false;  // something that the start needs was away
  bool has_hold_note = false;     // of an earlier version, which set is-managed=false
  bool has_utilization_note = false;

  friend constexpr bool operator==(const LocalHistory&, const LocalHistory&) = default;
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
  bool has_constraint = false;
  LocalHistory local{};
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
  friend constexpr bool operator==(const Backoff&, const Backoff&) = default;
};

// Losing it costs time, never a guest.
struct GuestMemory {
  Backoff hold{};
  Backoff start{};
  std::size_t members = 0;   // when the hold was last judged
  std::int64_t adopt_s = 0;  // not before
  std::int64_t adopt_pause_s = 0;
  std::uint64_t nodes = 0;
  int sweeps = 0;  // since it came to these nodes
  std::int64_t sweep_s = 0;
  std::int64_t left_s = 0;  // since when it is on a node that left; 0: it is not

  // Until the next hourly one, a sweep that failed is repeated each minute.
  constexpr void note_end(const TaskRun& run, std::int64_t now_s) {
    if (run.task == Task::reconcile && run.end == TaskEnd::failed) sweep_s = now_s + 60;
  }
  // ha-xvm-guests.service has 320 s.
  constexpr bool is_overdue(std::int64_t now_s) const {
    return left_s != 0 && now_s - left_s >= 360;
  }
  friend constexpr bool operator==(const GuestMemory&, const GuestMemory&) = default;
};

// `now_s` is above 0.
Task next_task(const GuestView& view, GuestMemory& memory, std::int64_t now_s);

// How often the service asks Pacemaker: while something waits, and otherwise.
inline constexpr std::int64_t look_every_s = 10;
inline constexpr std::int64_t idle_look_every_s = 60;

// The service's timeout for a task. What is left to do then is taken up by a later look.
constexpr std::int64_t timeout_s(Task task) {
  if (task == Task::adopt || task == Task::reconcile) return 120;
  return task == Task::review_hold || task == Task::rescue ? 30 : 0;
}

}  // namespace xvm::node
