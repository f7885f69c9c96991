// Why a guest is on its node, or on none.
#pragma once

#include "agent/crm/client.hpp"
#include "model/placement/capacity.hpp"

#include <pugixml.hpp>

namespace xvm::agent {

// "it needs 384 MiB, and 216 are left on n2". Empty: no open node lacks room for it. Pure.
std::string lack_of_room(const std::string& resource, const placement::Capacity& capacity,
                         const CrmStatus& status, const placement::Places& places);

// One line for each node whose failure would leave guests without room. Asks the scheduler.
std::vector<std::string> warnings_of_node_loss(const CrmClient& crm, const std::string& cib);

// None: that cannot be seen, or one of the resources does not run. Pure.
std::optional<bool> is_met(const placement::Rule& rule, const placement::Places& places);

// Pure.
std::vector<std::string> reasons_for_place(const std::string& resource,
                                           pugi::xml_node configuration, const CrmStatus& status);

}  // namespace xvm::agent
