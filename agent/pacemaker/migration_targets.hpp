// The nodes to which a pin could send a guest that has to leave its own. Any thread; bounded.
#pragma once

#include "agent/pacemaker/client.hpp"

#include <pugixml.hpp>

#include <string>
#include <vector>

namespace xvm::agent::pacemaker {

// `schedule` is that of `cib`, with scores. A pin outweighs every preference, so each node is tried
// on the scheduler: the guest must migrate there, and no other guest may have to make way.
std::vector<std::string> migration_targets(const CrmClient& crm, pugi::xml_node cib,
                                           const Schedule& schedule, const std::string& resource);

}  // namespace xvm::agent::pacemaker
