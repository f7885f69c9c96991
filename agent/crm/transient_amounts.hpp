// From 2.1.6 on, Pacemaker takes a node's amount from the status section if the configuration lacks
// it. A copy there outlasts any tool that rewrites the configuration. Any thread; each call of a
// tool is bounded.
#pragma once

#include "agent/crm/client.hpp"

#include <pugixml.hpp>

#include <set>

namespace xvm::agent::pacemaker {

// For those nodes, which must be members. False: it is to be repeated.
bool update_transient_amounts(const CrmClient& crm, pugi::xml_node cib,
                              const std::set<std::string>& nodes);

}  // namespace xvm::agent::pacemaker
