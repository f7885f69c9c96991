// Pacemaker stops a node's storage after the guests that it knows there. Of a guest that has just
// migrated it knows only from the source's history, which a fencing or a new DC can lose. So each
// clone that a guest needs has a guard: a clone that depends on it as a guest would, and whose stop
// asks the hypervisor. It needs no service, and no race against a fencing.
#pragma once

#include "model/jobs/look.hpp"

namespace xvm::jobs {

// Adds this node to the guards once a guest needs a clone, and removes them when none does.
void keep_guard(Look& look);

// The clones that get a guard.
std::vector<Resource> guarded_clones(const Snapshot& s);

// A protected guest, as the guard's stop finds it on its node.
struct GuardedGuest {
  Seen here = Seen::unknown;
  bool has_emulator = false;     // counts only while the hypervisor is silent
  bool is_listed = false;        // by this node's own history in Pacemaker, or a probe is due
  bool has_action = false;       // a start, stop or migrate_from runs here
  bool has_reservation = false;  // a job copies it here, and its reservation has not expired
};

enum class GuardMove : std::uint8_t { pass, wait, probe };

// A probe aborts the transition, and Pacemaker probes a guest before it stops what that needs.
constexpr GuardMove guard_move(const GuardedGuest& g) {
  const bool is_alive = g.here == Seen::unknown
                            ? g.has_emulator
                            : g.here == Seen::executing || is_paused_copy(g.here);
  if (g.has_reservation) return GuardMove::pass;
  // A new DC knows nothing of that action, and no probe overtakes it.
  if (g.has_action && (is_alive || g.here == Seen::unknown)) return GuardMove::wait;
  if (!is_alive || g.is_listed) return GuardMove::pass;
  return g.here == Seen::incomplete ? GuardMove::wait : GuardMove::probe;
}

}  // namespace xvm::jobs
