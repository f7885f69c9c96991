// What the log says at its default level: what the agent does and why, without the names of tables
// and states. Pure.
//
//   step_sentence(Expired{Timer::graceful}, destroy, names)
//       == "the graceful shutdown timed out; destroying the guest on n1"
#pragma once

#include "model/machine/context.hpp"
#include "model/trace/trace.hpp"

#include <string>
#include <string_view>

namespace xvm::agent {

// Empty when the step changes nothing: questions and timers are for debugging.
std::string step_sentence(const Event& event, const Outbox& actions, const trace::NodeNames& names);

// "failed: self-unknown (n1) - the local hypervisor is not responding: <because>". It starts with
// the result and the reason code, which people and scripts search for.
std::string verdict_sentence(const Finish& finish, std::string_view because,
                             const trace::NodeNames& names);

std::string report_sentence(const Report& report, const trace::NodeNames& names);

}  // namespace xvm::agent
