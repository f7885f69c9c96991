// A start that is over when the guest is ready (WAIT_FOR_PLUGIN): the plugin probe is run until it
// says 0. Under GDS the cluster does that by itself: it probes until the first 0. Main thread;
// blocks for as long as the start has time.
//
//   result = await_plugin(options, call_method(options), time, probe);
#pragma once

#include "agent/control/method_budget.hpp"
#include "agent/control/method_call.hpp"
#include "agent/control/options.hpp"
#include "agent/control/resource_setup.hpp"
#include "agent/control/waiting_probe.hpp"
#include "agent/driver/production_jobs.hpp"
#include "model/attendance/permission.hpp"
#include "model/attendance/pulse.hpp"
#include "model/machine/context.hpp"
#include "model/records/resource_records.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

namespace xvm::agent {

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
