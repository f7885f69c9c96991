// Asks a guest's agent, and counts what the guest does to its disks and networks (HEARTBEAT;
// model/node/heartbeat.hpp). Blocks some seconds, as the agent may.
//
//   if (std::string why = judge_heartbeat(prepared, make, time); !why.empty()) ...
#pragma once

#include "agent/guest/control/method_budget.hpp"
#include "agent/guest/control/resource_setup.hpp"
#include "agent/guest/driver/production_jobs.hpp"
#include "model/node/heartbeat.hpp"
#include "model/records/resource_records.hpp"

#include <string>

namespace xvm::agent {

using node::HeartbeatNote;  // `pulse` in the resource's node-local folder

// Why the guest is taken for dead; empty: it is not.
std::string judge_heartbeat(const Prepared& prepared, const Hypervisors::Make& make,
                            const CallTime& time);

// By the last monitor; nobody is asked.
bool was_found_lifeless(const Prepared& prepared);

}  // namespace xvm::agent

template <>
struct xvm::records::RecordKind<xvm::agent::HeartbeatNote> {
  static constexpr Schema schema{"pulse", 1, {}};
  static std::string fault_of(const agent::HeartbeatNote&) { return {}; }
};

template <>
struct xvm::json::Shape<xvm::agent::HeartbeatNote> {
  using T = agent::HeartbeatNote;
  static constexpr std::tuple fields{
      Field{"started"sv, &T::started}, Field{"has_answered"sv, &T::has_answered},
      Field{"deeds"sv, &T::deeds}, Field{"silent_since"sv, &T::silent_since},
      Field{"silent_looks"sv, &T::silent_looks}};
};
