// Guests that Pacemaker leaves alone when it stops or when their host goes down. One that is
// blocked would hold Pacemaker for half an hour (`xvm leave`, when the service ha-xvm stops); one
// that is unmanaged, or was left behind, would be killed with its host (`xvm shutdown`, when the
// service ha-xvm-guests stops). Main thread; both block until the guests are off, within their
// bound.
//
//   leave(options, programs, 1'800, tell);
//   return shut_down(names, options, programs, 300, tell);
#pragma once

#include "agent/cluster/node/host_programs.hpp"
#include "agent/guest/control/options.hpp"

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace xvm::agent {

// Returns once Pacemaker has stopped, or goes on. A blocked guest may first move once more; if that
// fails again it is shut down in its phases, and another node boots it. Where nobody can tell
// whether it is off, Pacemaker waits: unknown is not stopped. `ask_all` asks every guest of this
// node to shut down (HostShutdown::is_last_call).
void leave(
    const Options& common, const HostPrograms& programs, std::int64_t timeout_s, const Tell& tell,
    const std::function<void()>& ask_all = [] {});

enum class GuestsOff : std::uint8_t { cleanly, by_power_cut, not_proven };

// Shuts these guests down side by side, each in its phases. Returns the worst end.
GuestsOff shut_down(const std::vector<std::string>& resources, const Options& common,
                    const HostPrograms& programs, std::int64_t timeout_s, const Tell& tell);

}  // namespace xvm::agent
