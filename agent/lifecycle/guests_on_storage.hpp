// The guests that run on a node, whoever manages them, and the storage that they would lose. A node
// is asked for 15 seconds at most. Threads may be left behind: end the process by _exit.
#pragma once

#include "agent/hypervisor/node_probe.hpp"
#include "agent/jobs/storage_loss.hpp"

#include <string>
#include <vector>

namespace xvm::agent {

struct GuestOnNode {
  RunningGuest guest{};
  std::string resource{};  // of any agent; empty: it has none
};

// Leaves out a guest that Pacemaker has elsewhere, as during its migration. Also one without a
// resource, if a resource on `node` has a guest that cannot be identified: it may be that one.
// Blocks like identified_guests(), unless the CIB names all guests.
std::vector<GuestOnNode> with_resources(std::vector<RunningGuest> running, const std::string& node,
                                        const Schedule& cluster);

// The default address serves where no protected guest has told another. Empty: peer_uri is none.
std::string libvirt_uri_of(const std::string& node, const std::string& state_folder);

// Their names; none if the node does not answer.
std::vector<std::string> unprotected_guests_on(const std::string& node, const Schedule& cluster,
                                               const std::string& state_folder);

// It asks only the nodes where storage would stop.
FindStorageLosses storage_loss_finder(const std::string& state_folder);

}  // namespace xvm::agent
