// B, what a method may use (R11): Start_timeout or Stop_timeout, the latter times
// 0.80 through SUNW.gds, asked of the cluster by every start and stop. What the command line gives
// is not asked. A cluster that does not answer costs 2 s; then what it told last counts, and
// without that GDS's own default (300 s, 80 % of it to a stop): a budget that is too long would end
// in a kill in the middle of the shutdown, one that is too short only shortens the graceful phase.
//
//   MethodBudget b = method_budget(options);
//   log.info(b.line);   // "budget 480 s (Stop_timeout 600 s, 80 % through SUNW.gds)"
#pragma once

#include "agent/guest/control/options.hpp"
#include "agent/guest/driver/driver.hpp"
#include "agent/guest/store/local_folder.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string>

namespace xvm::agent {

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

inline bool is_stop(Method method) { return method == Method::stop || method == Method::hand_over; }
inline bool is_start(Method method) {
  return method == Method::start || method == Method::take_over;
}

inline const std::optional<std::int64_t>& given_timeout(const Options& o) {
  return is_stop(o.method) ? o.stop_timeout_s : o.start_timeout_s;
}

struct MethodBudget {
  std::int64_t ms = 0;
  std::string line;      // for the log; empty for methods that ask nobody
  bool assumed = false;  // the cluster was asked and did not tell all of it
  KnownTimeouts known;   // what was known, and what was told now: to be kept
  bool is_news = false;  // told now, and not known so far
};

MethodBudget method_budget(const Options& options);

struct TimeoutAnswer {
  std::optional<std::int64_t> timeout_s;  // above 0
  std::string type;  // with its version, as the cluster has it; empty: not told
  std::string note;  // one line: what was asked and not told
};

// Types made from ORCL.gds leave a stop command all of Stop_timeout. Every other one counts as
// SUNW.gds: a budget that is too long ends in a kill in the middle of the shutdown.
bool stop_has_all(std::string_view type);

// The budget from what was told. Pure.
MethodBudget judge_budget(const Options& options, bool has_cluster, const TimeoutAnswer& told,
                          const KnownTimeouts& known);

}  // namespace xvm::agent
