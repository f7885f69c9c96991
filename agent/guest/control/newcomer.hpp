// Puts a protected guest on the watch list that has come to this node without a method: by a
// migration that the cluster manager does not know of yet, or by hand. Any thread; blocks as long
// as libvirt and the store of the claims do.
#pragma once

#include "agent/guest/control/resource_setup.hpp"
#include "agent/guest/definitions/libvirt_files.hpp"
#include "agent/hypervisor/hypervisor.hpp"

#include <string>

namespace xvm::agent {

// Before a migration. Pacemaker tells a changed parameter only to the node that runs the guest, so
// the target's own settings may be old, or missing.
Called send_settings(const Prepared& prepared, const std::string& target_name, Hypervisor& target);

// The secret in which they wait for the guest.
std::string uuid_of_sent_settings(const std::string& guest_uuid);

// False: it is not protected, or is not to be watched yet (model/definitions/watching.hpp).
bool list_newcomer(const std::string& state_base, const ActiveDomain& domain, Hypervisor& own);

}  // namespace xvm::agent
