// The agent's hold on a guest, as it stands in Pacemaker's configuration: an is-managed whose id
// has a suffix of ours and whose value is spelled "Off". An administrator's is-managed=false
// replaces that value, and the attribute is then theirs. An is-managed=true that the hold replaces
// is kept in the id, and comes back. When a hold ends: model/attendance/hold.hpp. Any thread; each
// call of cibadmin is bounded.
//
//   <nvpair id="web-is-managed.xvm-retry" name="is-managed" value="Off"/>
#pragma once

#include "agent/crm/cibadmin.hpp"
#include "model/attendance/hold.hpp"

#include <pugixml.hpp>

#include <cstdint>
#include <string>
#include <vector>

namespace xvm::agent::pacemaker {

pugi::xml_node find_primitive(pugi::xml_node cib, const std::string& resource);

attendance::Hold hold_of(pugi::xml_node primitive);

// These return why they failed. An administrator's is-managed=false is left as it is.
std::string take_hold(const Cibadmin& cibadmin, const std::string& resource);

// Makes the primitive's is-managed a hold of that kind, or releases it (Hold::none). Without
// effect if the configuration has changed since `primitive` was read.
std::string change_hold(const Cibadmin& cibadmin, pugi::xml_node primitive, attendance::Hold to);

// An XPath below the configuration that matches only while that is as in `read`.
std::string while_unchanged(pugi::xml_node read, const std::string& path);

// For a sound guest whose migration failed, and that no other node could boot (R16); returns a
// line for the log. Not while Pacemaker or the host stops: the guest would be left running.
std::string hold_stranded_guest(const Cibadmin& cibadmin, const std::string& resource,
                                const std::string& systemctl = "/usr/bin/systemctl");

}  // namespace xvm::agent::pacemaker
