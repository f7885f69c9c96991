// A guest's newest version in a node's libvirt, where the other nodes reach it without a shared
// directory. It is a secret ("virsh secret-list"), since definitions may hold passwords. One that
// is too large for that is cut into parts, which are stored before the secret that names them.
// Blocks as long as the hypervisor does.
#pragma once

#include "agent/guest/definitions/plain_export.hpp"
#include "agent/guest/definitions/stored_version.hpp"

#include <string>

namespace xvm::agent {

StoreReading read_version_secret(Hypervisor& node, const std::string& resource,
                                 const VersionOwner& owner);

// Unless the node has a newer one.
Called keep_version_secret(Hypervisor& node, const std::string& resource, const VersionOwner& owner,
                           const StoredVersion& stored, const ExportAuthor& author);

// ok also when there was none.
Called forget_version_secret(Hypervisor& node, const VersionOwner& owner);

}  // namespace xvm::agent
