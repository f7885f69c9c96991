#include "agent/pacemaker/move_constraint.hpp"

#include "agent/pacemaker/cib_edit.hpp"

#include <fmt/format.h>

namespace xvm::agent {
namespace {

constexpr std::string_view move_prefix = "cli-prefer-";
constexpr const char* our_score = "+INFINITY";
constexpr const char* pin_score = "+1000000";

pugi::xml_node append_constraint(pugi::xml_node parent, const std::string& resource,
                                 const std::string& node, const char* score) {
  pugi::xml_node location = parent.append_child("rsc_location");
  location.append_attribute("id") = fmt::format("{}{}", move_prefix, resource).c_str();
  location.append_attribute("rsc") = resource.c_str();
  location.append_attribute("role") = "Started";
  location.append_attribute("node") = node.c_str();
  location.append_attribute("score") = score;
  return location;
}

std::string constraint_xml(const std::string& resource, const std::string& node,
                           const char* score) {
  pugi::xml_document document;
  return pacemaker::to_raw_xml(append_constraint(document, resource, node, score));
}

pugi::xml_node location_called(pugi::xml_node cib, const std::string& id) {
  const pugi::xml_node constraints = cib.child("configuration").child("constraints");
  return constraints.find_child_by_attribute("rsc_location", "id", id.c_str());
}

pugi::xml_node ban_of(pugi::xml_node cib, const std::string& resource, const std::string& node) {
  return location_called(cib, fmt::format("cli-ban-{}-on-{}", resource, node));
}

}  // namespace

pugi::xml_node move_constraint_of(pugi::xml_node cib, const std::string& resource) {
  return location_called(cib, fmt::format("{}{}", move_prefix, resource));
}

node::Constraint owner_of_constraint(pugi::xml_node location) {
  if (!std::string_view(location.attribute("id").value()).starts_with(move_prefix)) {
    return node::Constraint::none;
  }
  const std::string_view score = location.attribute("score").value();
  if (score == pin_score) return node::Constraint::temporary;
  return score == our_score ? node::Constraint::ours : node::Constraint::foreign;
}

void add_move_constraint_in_place(pugi::xml_node cib, const std::string& resource,
                                  const std::string& target, bool lifts_ban) {
  pugi::xml_node constraints = cib.child("configuration").child("constraints");
  constraints.remove_child(move_constraint_of(cib, resource));
  if (lifts_ban) constraints.remove_child(ban_of(cib, resource, target));
  append_constraint(constraints, resource, target, our_score);
}

std::string add_pin(const Cibadmin& cibadmin, const std::string& resource,
                    const std::string& node) {
  return cibadmin
      .run({"--create", "--scope", "constraints", "--xml-text",
            constraint_xml(resource, node, pin_score)})
      .note;
}

void add_pin_in_place(pugi::xml_node cib, const std::string& resource, const std::string& node) {
  if (move_constraint_of(cib, resource)) return;
  append_constraint(cib.child("configuration").child("constraints"), resource, node, pin_score);
}

void keep_move_constraint_in_place(pugi::xml_node location) {
  location.attribute("score").set_value("INFINITY");
}

}  // namespace xvm::agent
