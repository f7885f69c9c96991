// Where a guest's paths lead, on this node and on another. Blocks as long as the storage does.
#pragma once

#include "agent/hypervisor/node_lacks.hpp"

#include <string>
#include <vector>

namespace xvm::agent {

// By the links of this node, including those into storage that is not mounted here.
std::string with_links_resolved(const std::string& path);

// Whether `paths` lead on that node where they lead here. Devices are not compared, since their
// links exist only where they are active.
There resolves_as_here(virConnectPtr node, const std::vector<std::string>& paths);

}  // namespace xvm::agent
