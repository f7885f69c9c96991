// Pacemaker Remote nodes under Pacemaker's ACLs. There, root is a user with the node's name, who
// may not even read the CIB without a role. Pure.
#pragma once

#include "agent/cluster/ocf/cib_review.hpp"

#include <pugixml.hpp>

#include <optional>
#include <string>

namespace xvm::agent::pacemaker {

// Of a node that may run guests. Nothing: it is no remote node, or may write the whole CIB.
std::optional<Deviation> review_remote_access(pugi::xml_node configuration,
                                              const std::string& node);

}  // namespace xvm::agent::pacemaker
