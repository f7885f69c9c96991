// What a node's state directory says of a guest: how the last methods here have ended.
#pragma once

#include "model/vocabulary/method.hpp"

namespace xvm::node {

struct LocalHistory {
  // The last end of that method on this node.
  void note(Method method, Result result, Reason reason);

  // It runs here, and no start or migration of ours brought it.
  constexpr bool was_found() const { return was_seen && !was_started && !has_arrived; }
  // The last failure here was a person's doing.
  constexpr bool is_blameless() const {
    return !start_failed && (was_taken_away || was_brought_back);
  }
  // A full disk records no verdict of a monitor. The stop of such a guest is never refused.
  constexpr bool may_have_failed(bool is_writable) const { return has_failed || !is_writable; }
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
  bool is_stopping = false;     // a stop of Pacemaker does
  bool was_cancelled = false;   // the last migrate_to, by a person
  bool was_started = false;
  bool was_brought_back = false;  // that start found it running somewhere
  bool has_arrived = false;
  bool start_failed = false;
  bool failure_may_pass = false;  // something that the start needs was away
  bool has_utilization_note = false;

  friend constexpr bool operator==(const LocalHistory&, const LocalHistory&) = default;
};

}  // namespace xvm::node
