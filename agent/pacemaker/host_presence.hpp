// Which nodes are members and which are down, from the CIB's status alone. Pure.
#pragma once

#include "model/storage/lock_release.hpp"

#include <pugixml.hpp>

namespace xvm::agent {

std::map<std::string, storage::HostPresence> presence_of_hosts(pugi::xml_node cib);

}  // namespace xvm::agent
