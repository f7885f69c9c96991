#include "agent/cluster/ocf/placement_trial.hpp"

#include <fmt/format.h>
#include <pugixml.hpp>

#include <algorithm>
#include <array>
#include <sstream>
#include <vector>

namespace xvm::agent::pacemaker {
namespace {

bool is_temporary(std::string_view name) {
  constexpr std::array<std::string_view, 9> names{
      "standby",     "maintenance",        "maintenance-mode",   "is-managed",          "shutdown",
      "target-role", "stop-all-resources", "placement-strategy", "node-health-strategy"};
  return std::ranges::count(names, name) > 0 || name.starts_with("fail-count-");
}

void leave_only_locations(pugi::xml_node cib) {
  // Others may refer to a pair, so it stays, under a name that means nothing.
  for (const pugi::xpath_node& pair : cib.select_nodes(".//nvpair/@name")) {
    const std::string name = pair.attribute().value();
    if (is_temporary(name)) pair.attribute().set_value(("was-" + name).c_str());
  }
  for (const pugi::xpath_node& found : cib.select_nodes("configuration/constraints/*")) {
    const bool stays = std::string_view(found.node().name()) == "rsc_location" &&
                       !std::string_view(found.node().attribute("id").value()).starts_with("cli-");
    if (!stays) found.parent().remove_child(found.node());
  }
}

}  // namespace

std::string confined_to(std::string_view cib, const std::set<std::string>& resources,
                        const std::string& node) {
  pugi::xml_document document;
  if (!document.load_buffer(cib.data(), cib.size())) return {};
  const pugi::xml_node root = document.child("cib");
  leave_only_locations(root);
  const auto is_wanted = [&](const pugi::xpath_node& found) {
    return resources.contains(found.node().attribute("id").value());
  };
  for (const pugi::xpath_node& found : root.select_nodes("status//lrm_resource")) {
    if (is_wanted(found)) found.parent().remove_child(found.node());
  }
  pugi::xml_node constraints = root.child("configuration").child("constraints");
  for (const pugi::xpath_node& found : root.select_nodes("configuration/resources//primitive")) {
    if (!is_wanted(found)) continue;
    const bool is_member = std::string_view(found.parent().name()) == "group";
    const std::string id = fmt::format("xvm-trial-{}", found.node().attribute("id").value());
    pugi::xml_node ban = constraints.append_child("rsc_location");
    ban.append_attribute("id") = id.c_str();
    ban.append_attribute("rsc") =
        (is_member ? found.parent() : found.node()).attribute("id").value();
    pugi::xml_node rule = ban.append_child("rule");
    rule.append_attribute("id") = (id + ".rule").c_str();
    rule.append_attribute("score") = "-INFINITY";
    pugi::xml_node others = rule.append_child("expression");
    others.append_attribute("id") = (id + ".others").c_str();
    others.append_attribute("attribute") = "#uname";
    others.append_attribute("operation") = "ne";
    others.append_attribute("value") = node.c_str();
  }
  std::ostringstream out;
  root.print(out, "", pugi::format_raw);
  return out.str();
}

}  // namespace xvm::agent::pacemaker
