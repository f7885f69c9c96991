// Pacemaker stops the guests of a node that has lost its amounts, sooner than the service can write
// them again. So a stop restores them itself, and can then be refused like any needless one
// (model/node/stop_refusal.hpp). Any thread; each call of a tool is bounded.
#pragma once

#include "agent/pacemaker/client.hpp"
#include "model/placement/rule.hpp"

#include <pugixml.hpp>

namespace xvm::agent::pacemaker {

// In `cib`, and in the cluster; if that fails, the service does it later. False: nothing was lost.
bool repair_capacity(const CrmClient& crm, pugi::xml_node cib, placement::Places places);

}  // namespace xvm::agent::pacemaker
