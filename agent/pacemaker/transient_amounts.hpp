// From 2.1.6 on, Pacemaker takes a node's amount from the status section if the configuration lacks
// it. A copy there outlasts any tool that rewrites the configuration. Any thread; each call of a
// tool is bounded.
#pragma once

#include "agent/pacemaker/client.hpp"
#include "model/placement/capacity.hpp"

#include <pugixml.hpp>

#include <set>

namespace xvm::agent::pacemaker {

// By node. Nothing: this version does not read them.
std::optional<std::map<std::string, placement::Amounts>> read_transient_amounts(
    pugi::xml_node cib, const std::set<std::string>& nodes);
// Of members.
bool write_transient_amounts(const CrmClient& crm, const placement::Edits& edits);

}  // namespace xvm::agent::pacemaker
