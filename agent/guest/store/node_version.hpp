// Which version of ha-xvm a node has: a private node attribute, which its service and Pacemaker's
// probes publish. Only 0.1.0 publishes none. Any thread; blocks as PrivateAttribute does.
#pragma once

#include "agent/pacemaker/private_attribute.hpp"

namespace xvm::agent {

// False: Pacemaker did not take it.
bool publish_own_version(const std::string& program = attrd_updater);

NodeValues published_versions(const std::string& program = attrd_updater);

}  // namespace xvm::agent
