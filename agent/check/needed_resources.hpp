// The other resources that a guest depends on, by its groups and constraints. Pure.
#pragma once

#include <map>
#include <string>
#include <vector>

namespace xvm::agent {

// By resource: the directories and addresses that other resources bring to a node before the guest
// starts there.
std::map<std::string, std::vector<std::string>> provided_by_cluster(const std::string& cib);

// By resource: the resources that move with it or start before it, guests excepted.
std::map<std::string, std::vector<std::string>> dependencies_in(const std::string& cib);

// Those of IPaddr2 resources and the like.
std::vector<std::string> floating_addresses(const std::string& cib);

}  // namespace xvm::agent
