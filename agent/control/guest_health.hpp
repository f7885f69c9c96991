// What a probe does beside its table: it judges disks and heartbeats, and waits for something to
// happen.
#pragma once

#include "agent/control/method_call.hpp"
#include "agent/control/method_limits.hpp"
#include "agent/control/options.hpp"
#include "agent/control/resource_setup.hpp"
#include "agent/driver/driver.hpp"
#include "agent/driver/production_jobs.hpp"
#include "agent/hypervisor/hypervisor.hpp"
#include "agent/store/local_folder.hpp"
#include "model/attendance/permission.hpp"
#include "model/attendance/pulse.hpp"
#include "model/machine/context.hpp"
#include "model/records/resource_records.hpp"

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

namespace xvm::agent {

// --- waiting probe -------------------------------------------------------------------------------

// A probe that found the guest well goes on listening until shortly before its timeout, and answers
// the moment something happened: a fault is seen at once, not at the next poll. Every verdict is
// the probe's own; this only says when to ask it again. It holds no lock, and whoever kills it ends
// it.
//
//   CallResult r = probe_and_wait(options, this_call(30'000), call_probe);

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

// --- guest health --------------------------------------------------------------------------------

// A start that is over when the guest is ready (WAIT_FOR_PLUGIN): the plugin probe is run until it
// says 0. Under GDS the cluster does that by itself: it probes until the first 0. Main thread;
// blocks for as long as the start has time.
//
//   result = await_plugin(options, call_method(options), time, probe);

// Asks a guest's agent, and counts what the guest does to its disks and networks (HEARTBEAT;
// model/attendance/pulse.hpp). Blocks some seconds, as the agent may.
//
//   if (std::string why = judge_heartbeat(prepared, found, make, time); !why.empty()) restart(why);

using attendance::PulseNote;  // `pulse` in the resource's node-local folder

// Why the guest is taken for dead; empty: it is not.
std::string judge_heartbeat(const Prepared& prepared, const Finish& found,
                            const Hypervisors::Make& make, const CallTime& time);

}  // namespace xvm::agent

template <>
struct xvm::records::RecordKind<xvm::agent::PulseNote> {
  static constexpr Schema schema{"pulse", 1, {}};
  static std::string fault_of(const agent::PulseNote&) { return {}; }
};

template <>
struct xvm::json::Shape<xvm::agent::PulseNote> {
  using T = agent::PulseNote;
  static constexpr std::tuple fields{
      Field{"started"sv, &T::started}, Field{"has_answered"sv, &T::has_answered},
      Field{"deeds"sv, &T::deeds}, Field{"silent_since"sv, &T::silent_since},
      Field{"silent_looks"sv, &T::silent_looks}};
};

namespace xvm::agent {

// What a probe makes of a guest that the hypervisor paused because its disk gave an error
// (ON_IO_ERROR): it is left so, set going again as soon as the disk answers, restarted, or moved.
// Main thread; waits for the hypervisor and ADMIN at most some seconds.
//
//   if (auto verdict = judge_disk_fault(options, prepared, found, make, time)) ...
//
// Resuming is the one thing that a probe ever does to a guest. It does so under the lock of the
// resource, which a stop may end it for, and only what the newest claim gives to this node alone.
struct DiskVerdict {
  Finish finish;
  std::string because;
};

// Nothing: the guest is not paused for such an error. Without `care` Pacemaker is asked: it does
// not tell a monitor that its guest became unmanaged.
std::optional<DiskVerdict> judge_disk_fault(const Prepared& prepared, const Finish& found,
                                            const Hypervisors::Make& make, const CallTime& time,
                                            std::optional<attendance::Care> care = {});

// The probe asks for another node: immediate failover, as GDS calls it.
inline constexpr std::uint8_t wants_another_node = 201;

// `started` unless it went well and there is a plugin to wait for. A guest that ends meanwhile, or
// is not ready in time, is a failed start with the probe's reason.
CallResult await_plugin(const Options& start, CallResult started, const CallTime& time,
                        const Probe& probe,
                        std::chrono::milliseconds pause = std::chrono::milliseconds(1'000));

}  // namespace xvm::agent
