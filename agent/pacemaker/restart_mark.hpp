// How `xvm restart` stops a guest: by a target-role that the service recognises, and takes back if
// the command is killed.
//
//   <nvpair id="web-target-role.xvm-restart" name="target-role" value="STOPPED"/>
#pragma once

#include "agent/pacemaker/marked_attribute.hpp"

namespace xvm::agent::pacemaker {

MarkedAttribute target_role_of(pugi::xml_node primitive);

bool is_restarting(pugi::xml_node primitive);

}  // namespace xvm::agent::pacemaker
