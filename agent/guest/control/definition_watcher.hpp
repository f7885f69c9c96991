// `xvm watch`: saves the definition of a protected guest that is active here as soon as libvirt has
// rewritten one of its files. One process for all guests of a node.
#pragma once

#include <string>

namespace xvm::agent {

// Returns when no guest is listed or awaited, or at once if another watcher runs. False: it cannot
// watch, and the log says why. Leaves threads behind: end the process by _exit.
bool watch_definitions(const std::string& state_base);

}  // namespace xvm::agent
