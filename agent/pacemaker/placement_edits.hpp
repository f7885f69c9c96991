// Writes model/placement/edits.hpp into a configuration, and reads its capacity. Pure.
#pragma once

#include "model/placement/capacity.hpp"

#include <pugixml.hpp>

namespace xvm::agent::pacemaker {

void write_edits(pugi::xml_node configuration, const placement::Edits& edits);

placement::Capacity read_capacity(pugi::xml_node configuration);
placement::Amounts utilization_at(pugi::xml_node configuration, pugi::xml_node owner);

// Ours in cib-bootstrap-options, where 1.2.0 and pcs put them. To write them moves them out.
std::vector<placement::Attribute> misplaced_options(pugi::xml_node configuration);

}  // namespace xvm::agent::pacemaker
