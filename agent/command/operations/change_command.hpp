// `xvm change RESOURCE -- COMMAND`: announces a change of the guest's disks to the cluster, runs
// the command, and confirms what libvirt has then. If the node dies in between, the guest does not
// boot from a disk that it may have left. May leave threads behind: end the process by _exit.
#pragma once

#include "agent/guest/definitions/places.hpp"

#include <functional>
#include <string>
#include <vector>

namespace xvm::agent {

// Exit codes beside the command's own. 125 to 127 are those of env(1).
inline constexpr int change_not_confirmed = 124;
inline constexpr int change_not_announced = 125;

// The dry run: whether the guest runs on this node.
int check_announcement(const DefinitionPlaces& places,
                       const std::function<void(const std::string&)>& complain);

int run_announced(const DefinitionPlaces& places, const std::vector<std::string>& command,
                  const std::function<void(const std::string&)>& complain);

}  // namespace xvm::agent
