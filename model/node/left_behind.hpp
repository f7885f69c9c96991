// R24 for held guests on a node where Pacemaker has exited. Pacemaker starts nothing that needs
// such a guest, and the end of its hold would get the node fenced. So they run on until they keep
// another resource down. Then the service shuts them down. A guest may ignore that request, so
// nothing is stopped that could run again only if another guest obeys.
//
//   if (needs_reboot(graph, guest)) ...        // after both forecasts
#pragma once

#include "model/node/dependency_hold.hpp"

#include <cstddef>
#include <cstdint>

namespace xvm::node {

bool is_left_behind(const ClusterResource& r);

// Where such guests are. With any, the functions below need a forecast of the present holds.
std::uint64_t nodes_left_behind(DependencyGraph graph);

// Whether the forecasts call for the reboot of that guest, and allow it. It is shut down only if a
// node that may take it also has its disks and networks (R16).
bool needs_reboot(DependencyGraph graph, std::size_t guest);

// The last step of revise_holds(). Keeps holding what would get their nodes fenced.
void revise_holds_left_behind(DependencyGraph graph);

}  // namespace xvm::node
