// Why a guest is on its node.
#pragma once

#include "agent/pacemaker/client.hpp"
#include "model/placement/capacity.hpp"

#include <pugixml.hpp>

namespace xvm::agent {

// Pure.
std::vector<std::string> reasons_for_place(const std::string& resource,
                                           pugi::xml_node configuration, const CrmStatus& status);

}  // namespace xvm::agent
