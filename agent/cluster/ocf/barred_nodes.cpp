#include "agent/cluster/ocf/barred_nodes.hpp"
#include "agent/pacemaker/client.hpp"

#include <pugixml.hpp>

#include <algorithm>
#include <set>

namespace xvm::agent::pacemaker {

std::string ask_constraints(std::uint32_t bound_ms) {
  const CommandRun run = CrmClient{}.within(bound_ms).cib().query("constraints");
  return run.succeeded() ? run.output : std::string();
}

std::vector<std::string> barred_nodes(std::string_view constraints,
                                      const std::vector<std::string>& resources,
                                      const std::vector<std::string>& nodes) {
  pugi::xml_document document;
  if (!document.load_buffer(constraints.data(), constraints.size())) return {};
  std::set<std::string> never;
  std::set<std::string> exclusive;
  for (const pugi::xpath_node& found : document.select_nodes("//rsc_location[@node]")) {
    const pugi::xml_node location = found.node();
    const auto value = [&](const char* name) {
      return std::string_view(location.attribute(name).value());
    };
    if (std::find(resources.begin(), resources.end(), value("rsc")) == resources.end()) continue;
    const std::string_view looks = value("resource-discovery");
    const bool runs_never = value("score") == "-INFINITY" || value("score") == "-infinity";
    if (looks == "never" && runs_never) never.emplace(value("node"));
    if (looks == "exclusive") exclusive.emplace(value("node"));
  }
  std::vector<std::string> barred;
  for (const std::string& node : nodes) {
    const bool is_left_out = !exclusive.empty() && exclusive.count(node) == 0;
    if (is_left_out || never.count(node) > 0) barred.push_back(node);
  }
  return barred;
}

std::vector<std::string> excluded_nodes(std::string_view constraints,
                                        const std::vector<std::string>& resources) {
  pugi::xml_document document;
  if (!document.load_buffer(constraints.data(), constraints.size())) return {};
  std::vector<std::string> excluded;
  for (const pugi::xpath_node& found :
       document.select_nodes("//rsc_location[@node][@score='-INFINITY' or @score='-infinity']"
                             "[not(starts-with(@id,'cli-') or starts-with(@id,'xvm-job-'))]")) {
    if (std::ranges::count(resources, std::string(found.node().attribute("rsc").value())) == 0)
      continue;
    excluded.emplace_back(found.node().attribute("node").value());
  }
  return excluded;
}

}  // namespace xvm::agent::pacemaker
