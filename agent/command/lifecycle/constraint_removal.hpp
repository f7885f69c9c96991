// Takes a resource out of a CIB's groups, constraints, tags and ACLs, and removes what is left
// empty by that. Pure.
#pragma once

#include <pugixml.hpp>

#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent {

// Whether a constraint, tag or permission names that id.
bool refers_to(pugi::xml_node element, std::string_view id);

// Both return what they changed, for people.
std::vector<std::string> remove_references(pugi::xml_node configuration, const std::string& id);
// The primitive stays in the configuration, on its own.
std::vector<std::string> detach_resource(pugi::xml_node configuration, pugi::xml_node primitive);

}  // namespace xvm::agent
