#include "agent/cluster/ocf/other_agents.hpp"
#include "agent/pacemaker/client.hpp"

#include <pugixml.hpp>

#include <algorithm>
#include <array>

namespace xvm::agent::pacemaker {

namespace {

struct Agent {
  std::string_view name;       // of any provider: people copy agents to patch them
  std::string_view parameter;  // names the definition
};
constexpr std::array agents{Agent{":VirtualDomain", "config"}, Agent{":Xen", "xmfile"}};

bool names_a_file(pugi::xml_node nvpair) {
  const std::string_view name = nvpair.attribute("name").value();
  return std::string_view(nvpair.name()) == "nvpair" &&
         std::any_of(agents.begin(), agents.end(),
                     [&](const Agent& a) { return a.parameter == name; });
}

std::string file_of(pugi::xml_node resource) {
  for (const pugi::xml_node attributes : resource.children("instance_attributes")) {
    const pugi::xml_node found = attributes.find_child(names_a_file);
    if (found) return found.attribute("value").value();
  }
  return {};
}

}  // namespace

bool runs_guests(std::string_view resource_agent) {
  return std::any_of(agents.begin(), agents.end(),
                     [&](const Agent& a) { return resource_agent.ends_with(a.name); });
}

std::vector<std::string> of_other_agents(const CrmStatus& status) {
  std::vector<std::string> ids;
  for (const CrmResource& r : status.resources) {
    if (runs_guests(r.agent) && r.managed && !r.disabled) ids.push_back(r.id);
  }
  return ids;
}

std::vector<OtherGuest> definitions_in(std::string_view cib_resources,
                                       const std::vector<std::string>& resources) {
  pugi::xml_document document;
  if (!document.load_buffer(cib_resources.data(), cib_resources.size())) return {};
  const auto named = [&](const char* element, const std::string& id) {
    return document.find_node([&](pugi::xml_node n) {
      return std::string_view(n.name()) == element && n.attribute("id").value() == id;
    });
  };
  std::vector<OtherGuest> found;
  for (const std::string& resource : resources) {
    const pugi::xml_node primitive = named("primitive", resource);
    std::string file = file_of(primitive);
    if (file.empty()) file = file_of(named("template", primitive.attribute("template").value()));
    if (!file.empty()) found.push_back({resource, std::move(file)});
  }
  return found;
}

std::vector<OtherGuest> ask_other_agents(const std::vector<std::string>& resources,
                                         std::uint32_t bound_ms) {
  if (resources.empty()) return {};
  const CommandRun run = CrmClient{}.within(bound_ms).cib().query("resources");
  return run.succeeded() ? definitions_in(run.output, resources) : std::vector<OtherGuest>();
}

}  // namespace xvm::agent::pacemaker
