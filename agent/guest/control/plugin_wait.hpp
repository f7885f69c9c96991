// A start that is over when the guest is ready (WAIT_FOR_PLUGIN): the plugin probe is run until it
// says 0. Under GDS the cluster does that by itself: it probes until the first 0. Main thread;
// blocks for as long as the start has time.
//
//   result = await_plugin(options, call_method(options), time, probe);
#pragma once

#include "agent/guest/control/method_budget.hpp"
#include "agent/guest/control/method_call.hpp"
#include "agent/guest/control/options.hpp"
#include "agent/guest/control/waiting_probe.hpp"

#include <chrono>

namespace xvm::agent {

// `started` unless it went well and there is a plugin to wait for. A guest that ends meanwhile, or
// is not ready in time, is a failed start with the probe's reason.
CallResult await_plugin(const Options& start, CallResult started, const CallTime& time,
                        const Probe& probe,
                        std::chrono::milliseconds pause = std::chrono::milliseconds(1'000));

}  // namespace xvm::agent
