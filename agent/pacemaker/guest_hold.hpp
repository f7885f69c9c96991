// The agent's hold on a guest, as it stands in Pacemaker's configuration: an is-managed whose id
// has a suffix of ours and whose value is spelled "Off". An administrator's is-managed=false
// replaces that value, and the attribute is then theirs. An is-managed=true that the hold replaces
// is kept in the id, and comes back. When a hold ends: model/node/hold.hpp. Any thread; each
// call of cibadmin is bounded.
//
//   <nvpair id="web-is-managed.xvm-retry" name="is-managed" value="Off"/>
#pragma once

#include "agent/crm/cibadmin.hpp"
#include "model/node/hold.hpp"

#include <pugixml.hpp>

#include <cstdint>
#include <string>
#include <vector>

namespace xvm::agent::pacemaker {

pugi::xml_node find_primitive(pugi::xml_node cib, const std::string& resource);

node::Hold hold_of(pugi::xml_node primitive);

// These return why they failed. An administrator's is-managed=false is left as it is.
std::string take_hold(const Cibadmin& cibadmin, const std::string& resource,
                      node::Hold kind = node::Hold::retry);

// Makes the primitive's is-managed a hold of that kind, or releases it (Hold::none). Without
// effect if the configuration or the members have changed since `primitive` was read.
std::string change_hold(const Cibadmin& cibadmin, pugi::xml_node primitive, node::Hold to);

// Takes the hold if model/node/hold.hpp says so. Returns a line for the log, or nothing.
std::string hold_stranded_guest(const Cibadmin& cibadmin, const std::string& resource,
                                node::MigrationEnd end,
                                const std::string& systemctl = "/usr/bin/systemctl");

}  // namespace xvm::agent::pacemaker
