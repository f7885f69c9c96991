// The files, devices and RBD images of a guest on this node. Other disks that QEMU reaches over the
// network by itself (iSCSI, NBD) are left out.
#pragma once

#include "agent/hypervisor/definition_facts.hpp"
#include "agent/hypervisor/hypervisor.hpp"

#include <map>
#include <string>
#include <vector>

namespace xvm::agent {

struct GuestStorage {
  std::vector<std::string> written{};
  std::vector<std::string> needed{};     // those, and what it only reads
  std::vector<PoolVolume> unresolved{};  // the pool is inactive, or its volumes have no paths
  std::vector<std::string> watched{};    // `written`, and the addresses of RBD images
  std::map<std::string, std::string> targets{};  // "vda", for each of those
};

// Asks `own` for the paths of volumes.
GuestStorage storage_of(const std::string& definition, Hypervisor& own);

}  // namespace xvm::agent
