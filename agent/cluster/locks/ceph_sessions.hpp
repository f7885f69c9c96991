// A session in Ceph is the address and nonce of one QEMU process. Once that is on the blocklist,
// its watch is gone, and the next QEMU breaks its lock at once. QEMU does the same by itself after
// the watch has timed out, so the guest's own key has that right, and no other key is needed.
#pragma once

#include "agent/cluster/locks/session_answer.hpp"

namespace xvm::agent {

// The watchers of that image which have an address of this host.
SessionAnswer own_ceph_sessions(const std::string& image_address);

// `cluster`: see ceph_cluster_of(). All three return what went wrong.
std::string release_ceph_sessions(const std::string& cluster,
                                  const std::set<std::string>& sessions);
// Blocks an address that is reserved for documentation, for a second.
std::string rehearse_ceph_release(const std::string& cluster);
// Does not ask Ceph.
std::string lack_for_ceph_release(const std::string& cluster);

}  // namespace xvm::agent
