// Starts stand-ins on this node, paused, and migrates them by the calls that migrate guests. It
// touches no domain whose name is not that of a stand-in. Blocks as long as libvirt does.
#pragma once

#include "agent/cluster/rehearsal/trial.hpp"
#include "agent/hypervisor/hypervisor.hpp"

#include <string>
#include <vector>

namespace xvm::agent {

std::vector<Trial> try_stand_in(const std::string& uri, const StandIn& stand_in);

DomainKey new_instance();
// Its name changes with each run, and means nothing to the reader.
std::string without_name(std::string failure, const DomainKey& key);

// Removes the stand-ins of rehearsals that were killed, and the logs and NVRAM files of those that
// are gone. Returns whether any stand-in is left, which may still be in use.
bool sweep_stand_ins(const std::string& uri);

}  // namespace xvm::agent
