// A probe that found the guest well goes on listening until shortly before its timeout, and answers
// the moment something happened: a fault is seen at once, not at the next poll. Every verdict is
// the probe's own; this only says when to ask it again. It holds no lock, and whoever kills it ends
// it.
//
//   CallResult r = probe_and_wait(options, this_call(30'000), call_probe);
#pragma once

#include "agent/guest/control/method_call.hpp"
#include "agent/guest/driver/driver.hpp"
#include "agent/guest/driver/job.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

namespace xvm::agent {

// Tells a monitor that the cluster manager repeats from the first one after a start, a move or a
// change: the first is waited for, the others may take their time. Each leaves a note for the next
// (`last-monitor` in the resource's node-local folder); whatever else the cluster asks for takes
// the note away, and so does a monitor that is killed. A note that cannot be read is none. One
// method at a time; blocks as long as the local disk does. Nothing is synced.
//
//   const std::optional<MonitorTurn> last = take_turn(folder);
//   if (last && follows(now, *last)) ...   // nobody waits for this one
struct MonitorTurn {
  std::string caller{};           // the process that calls, if it is always the same one
  std::uint64_t interval_ms = 0;  // from the end of one to the next; 0: not told
  records::Stamp at{};            // the end of the last, the beginning of the next
  Result result = Result::failed;
  Reason reason = Reason::none;

  friend bool operator==(const MonitorTurn&, const MonitorTurn&) = default;
};

// The same caller repeats, and it comes when it had to come.
bool follows(const MonitorTurn& now, const MonitorTurn& last);

// Reads the note and removes it.
std::optional<MonitorTurn> take_turn(const LocalFolder& folder);
void leave_turn(const LocalFolder& folder, const MonitorTurn& turn);

}  // namespace xvm::agent

template <>
struct xvm::records::RecordKind<xvm::agent::MonitorTurn> {
  static constexpr Schema schema{"monitor-turn", 1, {}};
  static std::string fault_of(const agent::MonitorTurn&) { return {}; }
};

template <>
struct xvm::json::Shape<xvm::agent::MonitorTurn> {
  using T = agent::MonitorTurn;
  static constexpr std::tuple fields{Field{"caller"sv, &T::caller},
                                     Field{"interval_ms"sv, &T::interval_ms}, Field{"at"sv, &T::at},
                                     Field{"result"sv, &T::result}, Field{"reason"sv, &T::reason}};
};

namespace xvm::agent {

struct MonitorCall {
  std::int64_t budget_ms = 30'000;  // the cluster manager's timeout, from `began` on
  MonitorTurn turn{};               // caller, interval, and when it began
  Clock::time_point began = Clock::now();
};

// Of this process. The cluster manager's clock runs since its birth, which on a busy node may be
// seconds ago.
MonitorCall this_call(std::int64_t budget_ms);

// How long a wait may go on and when it looks by itself: plugins and lost events are not noticed
// otherwise. Times are from the beginning of the monitor.
struct WaitPlan {
  // The interval says how often to look, as without the wait. One below 2 s, or none, says that the
  // pause between two waits is to be short.
  bool polls = false;
  std::int64_t end_ms = 0;
  std::int64_t look_every_ms = 0;
  std::int64_t plugin_ms = 0;  // what a look with the plugin needs; 0: there is none
};
WaitPlan plan_wait(const MonitorCall& call, const Config& config);

using Probe = std::function<CallResult(const Options& options)>;
// Blocks until something may have happened (true), or until then.
using Ears = std::function<bool(Clock::time_point until)>;
using MakeEars = std::function<Ears(const Resource& resource, bool executes)>;

CallResult probe_and_wait(const Options& options, const MonitorCall& call, const Probe& probe,
                          const MakeEars& make_ears = {});

}  // namespace xvm::agent
