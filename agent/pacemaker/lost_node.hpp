// For the scheduler: the CIB as it would be after the loss of a node. Pure.
#pragma once

#include <map>
#include <string>

namespace xvm::agent {

std::map<std::string, std::string> cib_after_each_loss(const std::string& present);  // by node

}  // namespace xvm::agent
