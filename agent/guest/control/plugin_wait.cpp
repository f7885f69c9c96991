#include "agent/guest/control/plugin_wait.hpp"

#include "model/node/heartbeat.hpp"

#include <algorithm>
#include <thread>

namespace xvm::agent {

CallResult await_plugin(const Options& start, CallResult started, const CallTime& time,
                        const Probe& probe, std::chrono::milliseconds pause) {
  const bool went_well = started.errors.empty() && started.finish.result == Result::success;
  if (!went_well || !started.resource) return started;
  const Config& config = started.resource->config;
  if (!config.wait_for_plugin || config.plugin_probe.empty()) return started;
  const std::int64_t look_ms = std::int64_t{config.plugin_timeout_s} * 1'000 + 5'000;
  Options look = start;
  look.method = Method::probe;
  for (;;) {
    const std::int64_t left_ms = time.left_ms();
    if (look.budget_ms) look.budget_ms = std::min(look_ms, left_ms);
    CallResult found = probe(look);
    using node::Readiness;
    const Readiness now = found.errors.empty()
                              ? node::judge_readiness(found.finish.result, found.finish.reason)
                              : Readiness::not_yet;
    if (now == Readiness::ready) return started;
    const bool goes_on = now == Readiness::not_yet && time.left_ms() > pause.count() + 2'000;
    if (!goes_on) {
      found.finish.result = Result::failed;
      return found;
    }
    std::this_thread::sleep_for(pause);
  }
}

}  // namespace xvm::agent
