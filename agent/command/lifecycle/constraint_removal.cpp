#include "agent/command/lifecycle/constraint_removal.hpp"

#include "agent/pacemaker/cib_edit.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace xvm::agent {
namespace {

using pacemaker::attribute_of;

bool names_directly(pugi::xml_node element, std::string_view id) {
  constexpr std::array attributes{"rsc", "with-rsc", "first", "then", "reference"};
  return std::ranges::any_of(attributes,
                             [&](const char* name) { return attribute_of(element, name) == id; });
}

constexpr const char* listed_members = "resource_set/resource_ref | obj_ref";

// Returns whether nothing is left of the element.
bool remove_member(pugi::xml_node element, std::string_view id) {
  for (const pugi::xpath_node& member : element.select_nodes(listed_members)) {
    if (attribute_of(member.node(), "id") == id) member.parent().remove_child(member.node());
  }
  for (const pugi::xpath_node& empty : element.select_nodes("resource_set[not(*)]")) {
    element.remove_child(empty.node());
  }
  return element.select_nodes(listed_members).empty();
}

}  // namespace

bool refers_to(pugi::xml_node element, std::string_view id) {
  const pugi::xpath_node_set members = element.select_nodes(listed_members);
  return names_directly(element, id) ||
         std::any_of(members.begin(), members.end(), [&](const pugi::xpath_node& member) {
           return attribute_of(member.node(), "id") == id;
         });
}

std::vector<std::string> remove_references(pugi::xml_node configuration, const std::string& id) {
  std::vector<std::string> changes;
  for (std::vector<std::string> gone{id}; !gone.empty();) {
    const std::string one = std::move(gone.back());
    gone.pop_back();
    for (const pugi::xpath_node& found :
         configuration.select_nodes("constraints/* | tags/tag | acls/*/acl_permission")) {
      const pugi::xml_node element = found.node();
      if (!refers_to(element, one)) continue;
      const std::string_view name = element.name();
      const std::string what = fmt::format("{} {}", name.starts_with("rsc_") ? "constraint" : name,
                                           attribute_of(element, "id"));
      if (!names_directly(element, one) && !remove_member(element, one)) {
        changes.push_back("leaves " + what);
        continue;
      }
      changes.push_back("removes " + what);
      if (name == "tag") gone.emplace_back(attribute_of(element, "id"));
      found.parent().remove_child(element);
    }
  }
  return changes;
}

std::vector<std::string> detach_resource(pugi::xml_node configuration, pugi::xml_node primitive) {
  std::vector<std::string> changes =
      remove_references(configuration, primitive.attribute("id").value());
  const pugi::xml_node group = primitive.parent();
  if (std::string_view(group.name()) != "group") return changes;
  const std::string id = group.attribute("id").value();
  pugi::xml_node resources = group.parent();
  resources.insert_move_after(primitive, group);
  if (group.child("primitive")) {
    changes.push_back(fmt::format("leaves group {}, whose members no longer follow it", id));
    return changes;
  }
  changes.push_back("removes the empty group " + id);
  resources.remove_child(group);
  for (std::string& change : remove_references(configuration, id)) {
    changes.push_back(std::move(change));
  }
  return changes;
}

}  // namespace xvm::agent
