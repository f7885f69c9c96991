// The agent's hold on a guest, as it stands in Pacemaker's configuration: a marked is-managed. When
// a hold begins and ends: model/node/hold.hpp. Any thread; each call of cibadmin is bounded.
//
//   <nvpair id="web-is-managed.xvm-retry" name="is-managed" value="Off"/>
#pragma once

#include "agent/pacemaker/marked_attribute.hpp"
#include "model/node/hold.hpp"

#include <pugixml.hpp>

#include <cstdint>
#include <string>
#include <vector>

namespace xvm::agent::pacemaker {

node::Hold hold_of(pugi::xml_node primitive);

// Whether the id of such a hold is among these.
bool names_hold(const std::string& ids, node::Hold kind);

// For a forecast: as if our hold had ended.
void lift_hold_in_place(pugi::xml_node primitive);

// These return why they failed. An administrator's is-managed=false is left as it is.
std::string take_hold(const Cibadmin& cibadmin, const std::string& resource,
                      node::Hold kind = node::Hold::retry);

// Makes the primitive's is-managed a hold of that kind, or releases it (Hold::none). Without
// effect if the configuration or the members have changed since `primitive` was read.
std::string change_hold(const Cibadmin& cibadmin, pugi::xml_node primitive, node::Hold to);

// Takes the hold if model/node/hold.hpp says so, and keeps trying for that long. Returns a line for
// the log, or nothing.
std::string hold_after_migration(const Cibadmin& cibadmin, const std::string& resource,
                                 node::MigrationEnd end, std::int64_t timeout_ms,
                                 const std::string& systemctl = "/usr/bin/systemctl");

}  // namespace xvm::agent::pacemaker
