// Pacemaker counts the stickiness of whatever is colocated with a guest against the partner of its
// optional anti-colocation. So once a guest and its address have arrived beside that partner, the
// next transition can send the partner away, even by a reboot. The first transition shows nothing.
#pragma once

#include "agent/pacemaker/client.hpp"

#include <pugixml.hpp>

namespace xvm::agent {

// If `first` breaks such a rule, adds what then happens to the resources that it leaves alone.
Schedule with_next_transition(const CrmClient& crm, pugi::xml_node configuration, Schedule first);

}  // namespace xvm::agent
