// How long a method may take, and that only one of a resource runs on a node at a time.
#pragma once

#include "agent/control/options.hpp"
#include "agent/driver/driver.hpp"
#include "agent/gds/gds_facts.hpp"
#include "agent/process/background_call.hpp"
#include "agent/store/local_folder.hpp"
#include "model/methods/time_plan.hpp"
#include "model/records/record_text.hpp"
#include "model/vocabulary/method.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <future>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <utility>

namespace xvm::agent {

// --- method budget -------------------------------------------------------------------------------

// B, what a method may use (architecture, R11): Start_timeout or Stop_timeout, the latter times
// 0.80 through SUNW.gds, asked of the cluster by every start and stop. What the command line gives
// is not asked. A cluster that does not answer costs 2 s; then what it told last counts, and
// without that GDS's own default (300 s, 80 % of it to a stop): a budget that is too long would end
// in a kill in the middle of the shutdown, one that is too short only shortens the graceful phase.
//
//   MethodBudget b = method_budget(options);
//   log.info(b.line);   // "budget 480 s (Stop_timeout 600 s, 80 % through SUNW.gds)"

// How long a call may take that is made outside of the driver's loop: who is this domain, the lock
// of the node, questions to the cluster. They come out of the same B as all others.
//
//   CallTime time(/*budget_ms=*/20'000, began);
//   bounded(time.bound_ms(10'000), [] { ... });   // 2 s, and less when B is nearly over
class CallTime {
 public:
  static constexpr std::int64_t usual_whole_from_ms = 100'000;

  // Bounds are whole for a budget of `whole_from_ms` and more.
  explicit CallTime(std::int64_t budget_ms = 600'000, Clock::time_point began = Clock::now(),
                    std::int64_t whole_from_ms = usual_whole_from_ms)
      : budget_ms_(budget_ms), began_(began), whole_from_ms_(whole_from_ms) {}

  // In proportion to B, for calls that the driver bounds by what is left of it.
  std::int64_t share_ms(std::int64_t usual_ms) const {
    return scaled_bound_ms(usual_ms, budget_ms_, whole_from_ms_);
  }
  // The same, and no more than may be used of what is left now; 0: nothing is left.
  std::int64_t bound_ms(std::int64_t usual_ms) const {
    return std::min(share_ms(usual_ms), left_ms());
  }
  // Those of the driver's calls.
  CallBounds call_bounds() const {
    return xvm::call_bounds(budget_ms_, spent_ms(), whole_from_ms_);
  }
  // What one call may use of what is left now; 0: nothing is left.
  std::int64_t left_ms() const { return longest_call_ms(budget_ms_, spent_ms()); }

 private:
  std::int64_t spent_ms() const {
    using std::chrono::milliseconds;
    return std::chrono::duration_cast<milliseconds>(Clock::now() - began_).count();
  }

  std::int64_t budget_ms_;
  Clock::time_point began_;
  std::int64_t whole_from_ms_;
};

// What the cluster last told of a resource's timeouts, kept in its node-local folder for a method
// that is called when the cluster does not answer (file `timeouts`). Any thread; blocks as long as
// the local disk does.
//
//   KnownTimeouts known = read_timeouts(folder);
//   known.stop_timeout_s = 600;
//   write_timeouts(folder, known);
struct KnownTimeouts {
  std::uint32_t start_timeout_s = 0;  // 0: never told
  std::uint32_t stop_timeout_s = 0;
  std::string type{};  // of the resource; empty: never told

  friend bool operator==(const KnownTimeouts&, const KnownTimeouts&) = default;
};

// Nothing known when there is no such file, or one that cannot be understood: the next good answer
// replaces it.
KnownTimeouts read_timeouts(const LocalFolder& folder);

// A line for the log when it could not be done, else nothing.
std::string write_timeouts(const LocalFolder& folder, const KnownTimeouts& known);

}  // namespace xvm::agent

template <>
struct xvm::records::RecordKind<xvm::agent::KnownTimeouts> {
  static constexpr Schema schema{"timeouts", 1, {}};
  static std::string fault_of(const agent::KnownTimeouts&) { return {}; }
};

template <>
struct xvm::json::Shape<xvm::agent::KnownTimeouts> {
  using T = agent::KnownTimeouts;
  static constexpr std::tuple fields{Field{"start_timeout_s"sv, &T::start_timeout_s},
                                     Field{"stop_timeout_s"sv, &T::stop_timeout_s},
                                     Field{"type"sv, &T::type}};
};

namespace xvm::agent {

struct MethodBudget {
  std::int64_t ms = 0;
  std::string line;      // for the log; empty for methods that ask nobody
  bool assumed = false;  // the cluster was asked and did not tell all of it
  KnownTimeouts known;   // what was known, and what was told now: to be kept
  bool is_news = false;  // told now, and not known so far
};

MethodBudget method_budget(const Options& options);

// As the Resource Group Manager tells, or told before.
MethodBudget ask_budget(const Options& options);

// The same from what was told. Pure.
MethodBudget judge_budget(const Options& options, bool has_cluster, const TimeoutAnswer& told,
                          const KnownTimeouts& known);

// --- method lock ---------------------------------------------------------------------------------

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

struct MethodLock {
  NodeLock lock;
  std::string trouble;  // why it is not held although the method needs it, one line
  std::string note;     // for the log: whom a stop ended, or that nobody can tell who holds it

  // A start that failed says so to the probes that come, until the next start, stop or reconcile
  // here. A start that was killed leaves nothing: what is here decides (R12).
  void leave_failed_start();
};

// Waits at most 5 s of a whole budget; a stop 5 s more for the end of whom it killed, and 5 s for
// the lock then.
MethodLock take_method_lock(const LocalFolder& folder, Method method, const CallTime& time);

// Whether a start of this resource holds the lock now, or left it as a failure since the node has
// booted. SUNW.gds would take its START for good at the first probe that says 0. False also when
// it could not sign.
bool start_is_not_over(const LocalFolder& folder);

// "start (pid 1234)": the method that holds this resource's lock on this node now; empty: none, or
// nobody can tell.
std::string running_method(const LocalFolder& folder);

}  // namespace xvm::agent
