// Why a guest is on its node.
#pragma once

#include "agent/pacemaker/client.hpp"
#include "model/placement/capacity.hpp"

#include <pugixml.hpp>

namespace xvm::agent {

// None: that cannot be seen, or one of the resources does not run. Pure.
std::optional<bool> is_met(const placement::Rule& rule, const placement::Places& places);

// Pure.
std::vector<std::string> reasons_for_place(const std::string& resource,
                                           pugi::xml_node configuration, const CrmStatus& status);

}  // namespace xvm::agent
