// What Pacemaker would make of `xvm migrate`, for its consent flags and its --dry-run.
#pragma once

#include "agent/crm/client.hpp"
#include "model/node/permission.hpp"

#include <pugixml.hpp>

#include <string>

namespace xvm::agent {

// Makes the changes of node::Task::migrate in the document.
void move_in_place(pugi::xml_node cib, const std::string& resource, const std::string& target);

// The error if the move would shut a guest down without consent, or if nobody can tell. A guest
// without allow-migrate needs no consent to its own reboot. Blocks for some seconds at most.
std::string refusal_of_move(const std::string& resource, const std::string& target,
                            node::Consent consent, const CrmClient& crm);

}  // namespace xvm::agent
