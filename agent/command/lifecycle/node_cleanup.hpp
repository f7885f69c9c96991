// Carries out a cleanup order on this node. Main thread; every wait is bounded, and it may be
// repeated. May leave threads behind: end the process by _exit.
#pragma once

#include "agent/cluster/ocf/cleanup_order.hpp"
#include "agent/guest/definitions/firmware_file.hpp"

#include <string>
#include <vector>

namespace xvm::agent {

// Returns what is still to be done; empty: nothing of the resource is left here.
std::string clean_up_node(const pacemaker::CleanupOrder& order, const std::string& self);

// Has the nodes other than the order's home remove these. Pure.
void order_removal(pacemaker::CleanupOrder& order, const std::vector<FirmwareFile>& spare);

// The order stands in the CIB, where anybody can edit it, and its values become paths. Pure.
bool is_well_formed(const pacemaker::CleanupOrder& order);

}  // namespace xvm::agent
