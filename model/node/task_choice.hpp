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
  // The last failure here was a person's doing.
  constexpr bool is_blameless() const {
    return !start_failed && (was_taken_away || was_brought_back);
  }
  constexpr bool needs_attention() const {
    return was_found() || failure_may_pass || is_sending || has_utilization_note;
  }

  bool is_known = false;        // some method has ended here
  bool was_here = false;        // so its definition may have stayed behind
  bool was_seen = false;        // by the last monitor
  bool is_paused = false;       // ... which found it paused
  bool is_ill = false;          // ... or failed
  bool has_failed = false;      // ... and not only unreachable, or in the middle of a migration
  bool was_taken_away = false;  // ... or gone: a person has migrated or saved it
  bool is_sending = false;      // migrate_to runs here now
  bool was_started = false;
  bool was_brought_back = false;  // that start found it running somewhere
  bool has_arrived = false;
  bool start_failed = false;
  bool failure_may_pass = false;  // something that the start needs was away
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
  bool is_on_left_node = false;  // perhaps on a member, too
  bool is_managed = true;
  bool is_blocked = false;
  bool is_pending = false;
  bool is_failed = false;
  bool is_disabled = false;
  bool lacks_ticket = false;      // see HoldView
  bool is_restarting = false;     // it is disabled by our mark
  bool is_in_standby = false;     // this node
  bool has_failed_here = false;   // it has a fail count
  bool is_banned_here = false;    // ... that has reached the threshold
  bool others_wait = false;       // for a recovery, a fencing, or the stop after a lost ticket
  bool node_cannot_stop = false;  // Pacemaker stops on its node, but has a blocked resource there
  Hold hold = Hold::none;
  bool has_constraint = false;
  bool has_refused = false;       // see RefusalView
  bool has_dependencies = false;  // see ResourceStatus
  bool has_job = false;           // model/jobs
  bool job_is_ahead = false;      // of Pacemaker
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
  Backoff retry{};
  std::uint8_t attempts = 0;        // to migrate from this node
  std::uint64_t circumstances = 0;  // in which the hold was last checked to the end
  std::int64_t check_s = 0;         // when that is due in the same ones
  std::int64_t yield_s = 0;         // when its migration gives way; 0: nobody waits
  bool has_yielded = false;
  std::int64_t refusal_s = 0;  // when a refusal is cleared again, at the earliest
  Backoff start{};
  std::int64_t allowed_s = 0;  // when a start last was
  std::int64_t adopt_s = 0;    // not before
  std::int64_t adopt_pause_s = 0;
  std::uint64_t nodes = 0;
  int sweeps = 0;  // since it came to these nodes
  std::int64_t sweep_s = 0;
  std::int64_t left_s = 0;  // since when it is on a node that left, and unseen; 0: it is on none
  std::int64_t held_s = 0;  // the same for our hold

  void note_end(const TaskRun& run, std::int64_t now_s);
  constexpr TaskSetting task_setting(std::int64_t now_s) const {
    // ha-xvm-guests.service has 320 s.
    const auto is_long_ago = [now_s](std::int64_t s) { return s != 0 && now_s - s >= 360; };
    return {
        .is_overdue = is_long_ago(left_s), .attempt = attempts, .has_lasted = is_long_ago(held_s)};
  }
  friend constexpr bool operator==(const GuestMemory&, const GuestMemory&) = default;
};

// After so many runs of Task::retry_migration.
constexpr bool has_untried_node(std::size_t members, std::uint8_t attempts) {
  return members > 2 && attempts + 1U < members;
}

// `now_s` is above 0.
Task next_task(const GuestView& view, GuestMemory& memory, std::int64_t now_s);

// Whether Task::revise_holds comes before the guests' tasks. Every node runs it, because what is
// held for one node's guest may be needed on all. `next_s` is the service's memory of it.
bool revision_is_due(bool has_dependency_holds, std::int64_t& next_s, std::int64_t now_s);

// How often the service asks Pacemaker: while a guest is held, while something else waits, and
// otherwise.
inline constexpr std::int64_t alert_look_every_s = 2;
inline constexpr std::int64_t look_every_s = 10;
inline constexpr std::int64_t idle_look_every_s = 60;

// The service's timeout for a task. What is left to do then is taken up by a later look.
constexpr std::int64_t timeout_s(Task task) {
  if (task == Task::adopt || task == Task::reconcile) return 120;
  const bool waits = task == Task::check_hold || task == Task::retry_migration ||
                     task == Task::rescue || task == Task::yield_migration ||
                     task == Task::clear_refusal;
  return waits ? 30 : 0;
}

}  // namespace xvm::node
