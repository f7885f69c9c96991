// The service ha-xvm, which `xvm attend` runs: the controller's loop, and the duties that observe
// and report beside it. They start, stop and hold no guest.
#pragma once

#include "agent/guest/control/options.hpp"

#include <cstdint>

namespace xvm::agent {

// Without `rounds`, until a signal ends the process. With them, it has no jobs and no duties.
void attend(const Options& locations, std::int64_t rounds);

}  // namespace xvm::agent
