#include "agent/pacemaker/present_cluster.hpp"

#include "agent/crm/cib_values.hpp"
#include "agent/crm/cibadmin.hpp"
#include "agent/process/command_run.hpp"

#include <algorithm>

namespace xvm::agent::pacemaker {

bool PresentCluster::has(const std::vector<std::string>& names, std::string_view name) const {
  return std::find(names.begin(), names.end(), name) != names.end();
}

bool can_fence(pugi::xml_node configuration) {
  const pugi::xml_node device = configuration.find_node([](pugi::xml_node node) {
    return std::string_view(node.attribute("class").value()) == "stonith";
  });
  if (device) return true;
  std::string wait = cluster_option(configuration, "fencing-watchdog-timeout");
  if (wait.empty()) wait = cluster_option(configuration, "stonith-watchdog-timeout");
  const bool waits = !wait.empty() && seconds_of(wait) != std::uint32_t{0};
  return waits && is_true(cluster_option(configuration, "have-watchdog"));
}

PresentCluster read_present(std::string_view xml) {
  pugi::xml_document document;
  PresentCluster present;
  if (!document.load_buffer(xml.data(), xml.size())) return present;
  const pugi::xml_node configuration = document.child("cib").child("configuration");
  const auto add_all = [&](const char* path, const char* attribute,
                           std::vector<std::string>& names) {
    for (const pugi::xpath_node& found : configuration.select_nodes(path)) {
      names.emplace_back(found.node().attribute(attribute).value());
    }
  };
  add_all("crm_config/cluster_property_set/nvpair", "name", present.options);
  add_all("nodes/node", "uname", present.nodes);
  add_all("resources//*[self::primitive or self::group or self::clone or self::bundle]", "id",
          present.resources);
  present.can_fence = can_fence(configuration);
  return present;
}

PresentCluster ask_present(std::uint32_t bound_ms) {
  const CommandRun run = Cibadmin{.bound_ms = bound_ms}.query();
  return run.succeeded() ? read_present(run.output) : PresentCluster{};
}

}  // namespace xvm::agent::pacemaker
