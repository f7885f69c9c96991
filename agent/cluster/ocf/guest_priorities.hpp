// Pacemaker tells no action the priority of its resource, and a failover is no time to query the
// CIB for each start. So the service notes them on its node. An old note only changes the order of
// starts.
#pragma once

#include <map>
#include <string>

namespace xvm::agent::pacemaker {

using GuestPriorities = std::map<std::string, long>;  // by resource; without those that have 0

GuestPriorities noted_priorities(const std::string& state_folder);
void note_priorities(const std::string& state_folder, const GuestPriorities& priorities);

}  // namespace xvm::agent::pacemaker
