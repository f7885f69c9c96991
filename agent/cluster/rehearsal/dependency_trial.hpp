// Whether a resource that a guest depends on could start on this node. Nothing is started.
#pragma once

#include "agent/pacemaker/client.hpp"

#include <pugixml.hpp>

#include <string>

namespace xvm::agent {

// Why not; empty also for a standard that offers no way to tell.
std::string try_dependency(const CrmClient& crm, pugi::xml_node primitive,
                           const std::string& init_scripts = "/etc/init.d");

}  // namespace xvm::agent
