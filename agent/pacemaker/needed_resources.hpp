// The other resources that a guest depends on, by its groups and constraints. Pure.
#pragma once

#include <pugixml.hpp>

#include <map>
#include <string>
#include <vector>

namespace xvm::agent {

using NamesByResource = std::map<std::string, std::vector<std::string>>;

// By resource: the directories and addresses that other resources bring to a node before the guest
// starts there.
NamesByResource provided_by_cluster(pugi::xml_node configuration);
NamesByResource provided_by_cluster(const std::string& cib);

// By resource: the resources that move with it or start before it, guests excepted.
NamesByResource dependencies_in(const std::string& cib);

// Whether it starts after a resource that is no clone, guest, storage or address. Nobody knows what
// that one brings to a node: iface-bridge creates a bridge, for example.
bool follows_unknown_resource(pugi::xml_node configuration, const std::string& resource);

// Those of IPaddr2 resources and the like.
std::vector<std::string> floating_addresses(const std::string& cib);

}  // namespace xvm::agent
