// Tries the nodes' disk locks on a scratch disk: whether a guest gets its lock there, and whether a
// second start is barred meanwhile. libvirt's lock manager acts only when a domain runs, so these
// stand-ins do, with nothing to boot. They end with this process at the latest.
#pragma once

#include "agent/cluster/rehearsal/trial.hpp"

#include <map>
#include <string>
#include <vector>

namespace xvm::agent {

// The subjects of the trials, each before a directory.
inline constexpr std::string_view first_lock = "lock in ";
inline constexpr std::string_view second_lock = "second lock in ";

// By node, as are `uris`. `like`: a disk whose domain shows how to run QEMU. Blocks as long as
// libvirt does.
std::map<std::string, std::vector<Trial>> try_locks(const std::map<std::string, std::string>& uris,
                                                    const TriedDisk& like,
                                                    const StorageMarker& scratch);

}  // namespace xvm::agent
