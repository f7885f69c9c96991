// Two methods of one resource never run on one node at the same time. The lock dies with its
// holder. A probe and a validate change nothing and wait for nobody; reconcile does not wait either
// (R14). A stop ends a start or a reconcile that still holds it: under SUNW.gds a start command out
// of PMF outlives its START, and a STOP that could not get the lock counts for a good one; the next
// node would then start beside this one. A method that is killed anywhere does no harm (R12), and
// the stop decides from what it sees afterwards (R14). A start or a migration ends a reconcile,
// too. They end only a process of which the kernel says that it holds this lock. Any thread; blocks
// as long as said below.
//
//   const MethodLock lock = take_method_lock(state.folder(), Method::stop, time);
//   if (!lock.trouble.empty()) return fail(lock.trouble);
#pragma once

#include "agent/guest/control/method_budget.hpp"

#include <string>

namespace xvm::agent {

// What the method of a job signs with. Any action of Pacemaker ends it.
inline constexpr std::string_view job_signature = "job";

struct MethodLock {
  NodeLock lock;
  std::string trouble;  // why it is not held although the method needs it, one line
  std::string note;     // for the log: whom a stop ended, or that nobody can tell who holds it

  // Its signature stays, like that of a killed start, until the next start, stop or reconcile here.
  void leave_failed_start();
};

// Waits at most 5 s of a whole budget, a start only 0.2 s for a reconcile. Then 5 s more for the
// end of whom it killed, and 5 s for the lock.
MethodLock take_method_lock(const LocalFolder& folder, Method method, const CallTime& time,
                            bool is_job = false);

// Both are false if the start could not sign.
bool start_is_running(const LocalFolder& folder);
// The last method since the node has booted is a start that runs, has failed or was killed.
// SUNW.gds would take its START for good at the first probe that says 0.
bool start_has_not_succeeded(const LocalFolder& folder);

// "start (pid 1234)": the method that holds this resource's lock on this node now; empty: none, or
// nobody can tell.
std::string running_method(const LocalFolder& folder);

}  // namespace xvm::agent
