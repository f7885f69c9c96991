// The location constraint of `xvm migrate`, as it stands in Pacemaker's configuration. It is that
// of crm_resource --move, so crm_resource --clear removes it. Its score is spelled +INFINITY, which
// another --move replaces; that of a pin is spelled +1000000. When it is removed:
// model/jobs/cleanup.hpp. The writer returns why it failed.
//
//   <rsc_location id="cli-prefer-web" rsc="web" role="Started" node="n2" score="+INFINITY"/>
#pragma once

#include "agent/pacemaker/cibadmin.hpp"
#include "model/node/constraint.hpp"

#include <pugixml.hpp>

#include <string>

namespace xvm::agent {

// Whoever set it.
pugi::xml_node move_constraint_of(pugi::xml_node cib, const std::string& resource);

node::Constraint owner_of_constraint(pugi::xml_node location);

// It replaces an earlier move.
void add_move_constraint_in_place(pugi::xml_node cib, const std::string& resource,
                                  const std::string& target, bool lifts_ban);

// A pin replaces no constraint.
std::string add_pin(const Cibadmin& cibadmin, const std::string& resource, const std::string& node);
void add_pin_in_place(pugi::xml_node cib, const std::string& resource, const std::string& node);

// It becomes an administrator's.
void keep_move_constraint_in_place(pugi::xml_node location);

}  // namespace xvm::agent
