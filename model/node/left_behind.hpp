// R24 for held guests on a node where Pacemaker has exited. Pacemaker starts nothing that needs
// such a guest, and the end of its hold would get the node fenced. So they run on until they keep
// another resource down. Then the service shuts them down, in the order in which Pacemaker
// would have.
//
//   check_reboots(graph, ask_libvirt);        // after both forecasts
//   if (must_shut_down(graph, guest)) ...
#pragma once

#include "model/node/dependency_hold.hpp"

#include <cstddef>
#include <cstdint>

namespace xvm::node {

bool is_left_behind(const ClusterResource& r);

// Where such guests are. With any, the functions below need a forecast of the present holds.
std::uint64_t nodes_left_behind(DependencyGraph graph);

// Whether the forecasts call for the reboot of that guest, or of one that it is ordered after.
bool needs_reboot_check(DependencyGraph graph, std::size_t guest);

// What only libvirt knows of such a guest.
struct RebootCheck {
  Seen there = Seen::unknown;
  bool has_target = false;  // a node where Pacemaker may start it has its disks and networks
};

// Calls check(guest) where the answer matters. Without it, nothing is shut down (R16).
template <class Check>
void check_reboots(DependencyGraph graph, const Check& check) {
  for (std::size_t i = 0; i < graph.resources.size(); ++i) {
    if (!needs_reboot_check(graph, i)) continue;
    const RebootCheck c = check(i);
    ClusterResource& r = graph.resources[i];
    const bool can_stop = c.there == Seen::executing || !is_left_behind(r);
    r.can_reboot = has_ended(c.there) || (can_stop && c.has_target);
    if (!r.can_reboot) return;
  }
}

// Whether it is that guest's turn.
bool must_shut_down(DependencyGraph graph, std::size_t guest);

// The last step of revise_holds(). Keeps holding what would get their nodes fenced, and releases
// what Pacemaker has to stop before them.
void revise_holds_left_behind(DependencyGraph graph);

}  // namespace xvm::node
