// The clones that guests start after, such as their storage, and that have failed on a node for
// good. Those guests cannot run there until the failure is cleared. Pure.
#pragma once

#include "agent/pacemaker/crm_mon.hpp"

#include <pugixml.hpp>

#include <set>
#include <string>
#include <vector>

namespace xvm::agent {

struct FailedClone {
  std::string resource{};  // its primitive
  std::string node{};
  std::set<std::string> guests{};
};

// False: there are none, whatever the configuration is.
bool may_have_failed_clones(const CrmStatus& status);
std::vector<FailedClone> failed_clones(const CrmStatus& status, pugi::xml_node configuration);

}  // namespace xvm::agent
