// Writes model/placement/edits.hpp into a configuration, and reads its capacity. Pure.
#pragma once

#include "model/placement/capacity.hpp"

#include <pugixml.hpp>

namespace xvm::agent::pacemaker {

void write_edits(pugi::xml_node configuration, const placement::Edits& edits);

placement::Capacity read_capacity(pugi::xml_node configuration);

}  // namespace xvm::agent::pacemaker
