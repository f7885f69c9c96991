// A broken optional colocation that still has its influence can move its partner, even by a reboot
// (model/placement/rule.hpp). That happens only once the guest and its followers have
// arrived, so the first transition shows nothing of it.
#pragma once

#include "agent/pacemaker/client.hpp"

#include <pugixml.hpp>

namespace xvm::agent {

// If `first` breaks such a rule, adds what then happens to the resources that it leaves alone.
Schedule with_next_transition(const CrmClient& crm, pugi::xml_node configuration, Schedule first);

}  // namespace xvm::agent
