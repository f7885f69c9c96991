// Whether Pacemaker manages a guest. Any thread; blocks until the bound.
//
//   if (may_resume(ask_care("web", crm))) ...
#pragma once

#include "agent/pacemaker/client.hpp"
#include "model/node/permission.hpp"

#include <cstdint>
#include <string>

namespace xvm::agent {

node::Care ask_care(const std::string& resource, const CrmClient& crm);

}  // namespace xvm::agent
