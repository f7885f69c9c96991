// The guests of this node that Pacemaker does not stop in time when it or the host shuts down,
// whether they are protected or not. Threads may be left behind: end the process by _exit.
#pragma once

#include "agent/cluster/node/host_programs.hpp"

#include <string>

namespace xvm::agent {

// Those whose storage Pacemaker would stop under them. Blocks until they are off, or their time is
// up.
void stop_guests_before_storage(const std::string& state_folder, const Tell& tell);

// Does not wait.
void ask_all_guests_to_shut_down();

}  // namespace xvm::agent
