// What the status section of a CIB records of a resource's actions, and where that puts it. Pure.
//
//   if (!is_busy(cib, schedule, "web") && has_traces(cib, schedule.status, "web")) refresh();
#pragma once

#include "agent/crm/schedule.hpp"
#include "model/node/hold.hpp"

#include <pugixml.hpp>

#include <set>
#include <string>
#include <vector>

namespace xvm::agent::pacemaker {

// Of its <lrm_resource> on each node, from <cib>.
std::string path_of_histories(const std::string& resource);
std::string node_of_history(pugi::xml_node history);

// See node::ResourceStatus.
node::Place place_of(const CrmResource& guest, const CrmStatus& status);
bool is_drained(pugi::xml_node cib, const CrmResource& guest, const CrmStatus& status);
bool is_busy(pugi::xml_node cib, const Schedule& schedule, const std::string& resource);
bool has_traces(pugi::xml_node cib, const CrmStatus& status, const CrmResource& guest);

// Those whose migrate_to on a member has not been followed by a stop.
std::set<std::string> migrating_resources(pugi::xml_node cib, const CrmStatus& status);

// For a forecast: afterwards Pacemaker only knows that the guest runs at `home`. A `silent` node's
// copy stays if a probe has found it: after a failure or a migration, Pacemaker merely expects the
// worst. Migrations of other guests that lack only their stop count as finished.
void erase_failures(pugi::xml_node cib, const std::string& resource, const std::string& home,
                    const std::vector<std::string>& silent = {});

}  // namespace xvm::agent::pacemaker
