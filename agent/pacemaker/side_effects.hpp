// Which guests a change of the configuration costs their memory, whether it names them or not.
// Pure.
#pragma once

#include "agent/crm/schedule.hpp"

#include <pugixml.hpp>

#include <vector>

namespace xvm::agent::pacemaker {

// No order, colocation or capacity lets the move of one resource affect another.
bool are_independent(pugi::xml_node configuration);

// Of the guests of any agent. Without those that would fare no better without the change.
std::vector<ScheduledAction> added_shutdowns(const Schedule& without, const Schedule& with);

}  // namespace xvm::agent::pacemaker
