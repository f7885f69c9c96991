#include "agent/service/move_constraint.hpp"

#include <fmt/format.h>

#include <sstream>

namespace xvm::agent {
namespace {

constexpr std::string_view move_prefix = "cli-prefer-";
constexpr const char* our_score = "+INFINITY";

std::string constraint_xml(const std::string& resource, const std::string& node,
                           const char* score) {
  pugi::xml_document document;
  pugi::xml_node location = document.append_child("rsc_location");
  location.append_attribute("id") = fmt::format("{}{}", move_prefix, resource).c_str();
  location.append_attribute("rsc") = resource.c_str();
  location.append_attribute("role") = "Started";
  location.append_attribute("node") = node.c_str();
  location.append_attribute("score") = score;
  std::ostringstream text;
  location.print(text, "", pugi::format_raw);
  return text.str();
}

pugi::xml_node location_called(pugi::xml_node cib, const std::string& id) {
  const pugi::xml_node constraints = cib.child("configuration").child("constraints");
  return constraints.find_child_by_attribute("rsc_location", "id", id.c_str());
}

std::string path_of_location(pugi::xml_node location) {
  return fmt::format("/constraints/rsc_location[@id='{}']", location.attribute("id").value());
}

// Any change of the status may have begun a migration.
std::string path_while_unchanged(pugi::xml_node location) {
  const pugi::xml_node cib = location.root().child("cib");
  return fmt::format("/cib[@epoch='{}' and @num_updates='{}']/configuration{}",
                     cib.attribute("epoch").value(), cib.attribute("num_updates").value(),
                     path_of_location(location));
}

}  // namespace

pugi::xml_node move_constraint_of(pugi::xml_node cib, const std::string& resource) {
  return location_called(cib, fmt::format("{}{}", move_prefix, resource));
}

node::Constraint owner_of_constraint(pugi::xml_node location) {
  if (!std::string_view(location.attribute("id").value()).starts_with(move_prefix)) {
    return node::Constraint::none;
  }
  const bool is_ours = std::string_view(location.attribute("score").value()) == our_score;
  return is_ours ? node::Constraint::ours : node::Constraint::foreign;
}

std::string add_move_constraint(const Cibadmin& cibadmin, pugi::xml_node cib,
                                const std::string& resource, const std::string& target) {
  const CommandRun run =
      cibadmin.run({move_constraint_of(cib, resource) ? "--replace" : "--create", "--scope",
                    "constraints", "--xml-text", constraint_xml(resource, target, our_score)});
  // As crm_resource --move does.
  const pugi::xml_node ban =
      location_called(cib, fmt::format("cli-ban-{}-on-{}", resource, target));
  if (!run.succeeded() || !ban) return run.note;
  return cibadmin.run({"--delete", "--xpath", "/cib/configuration" + path_of_location(ban)}).note;
}

std::string remove_move_constraint(const Cibadmin& cibadmin, pugi::xml_node location) {
  return cibadmin.run({"--delete", "--xpath", path_while_unchanged(location)}).note;
}

std::string keep_move_constraint(const Cibadmin& cibadmin, pugi::xml_node location) {
  const std::string xml = constraint_xml(location.attribute("rsc").value(),
                                         location.attribute("node").value(), "INFINITY");
  return cibadmin.run({"--replace", "--xpath", path_while_unchanged(location), "--xml-text", xml})
      .note;
}

}  // namespace xvm::agent
