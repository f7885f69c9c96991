#include "agent/rehearsal/fence_trial.hpp"

#include "agent/config/text_file.hpp"
#include "agent/crm/attribute_sets.hpp"
#include "agent/crm/cib_values.hpp"

#include <fmt/format.h>
#include <strings.h>

#include <algorithm>
#include <sstream>

namespace xvm::agent {
namespace {

// "n1:1;n2=2,3"
std::string plug_of(std::string host_map, const std::string& node) {
  std::ranges::replace(host_map, ';', ' ');
  std::istringstream entries(host_map);
  for (std::string entry; entries >> entry;) {
    const std::size_t end = entry.find_first_of(":=");
    if (end != std::string::npos && ::strcasecmp(entry.substr(0, end).c_str(), node.c_str()) == 0)
      return entry.substr(end + 1);
  }
  return node;
}

bool metadata_has(const std::string& metadata, const char* query) {
  pugi::xml_document document;
  (void)document.load_string(metadata.c_str());
  return static_cast<bool>(document.select_node(query));
}

CommandRun run_fence_agent(const std::string& program, const std::string& request) {
  const Descriptor input = text_as_input(request);
  return run_command({.program = program, .timeout_ms = 60'000, .input = input.get()});
}

std::map<std::string, std::string> device_parameters(pugi::xml_node configuration,
                                                     pugi::xml_node primitive) {
  auto parameters = pacemaker::CibValues(configuration, primitive).parameters();
  for (auto& [name, value] : parameters) {
    if (value != "lrm://") continue;  // cibsecret's
    value = read_text_file(fmt::format("/var/lib/pacemaker/lrm/secrets/{}/{}",
                                       primitive.attribute("id").value(), name))
                .text;
    value.erase(value.find_last_not_of(" \t\r\n") + 1);
  }
  return parameters;
}

std::string try_fence_device(const CrmClient& crm, pugi::xml_node configuration,
                             const std::string& device, const std::string& node) {
  const pugi::xml_node primitive = pacemaker::with_id(configuration.child("resources"), device);
  const pugi::xml_attribute outline = primitive.attribute("template");
  const std::string type =
      (outline ? pacemaker::with_id(configuration, outline.value()) : primitive)
          .attribute("type")
          .value();
  const std::string program = crm.directory + "/" + type;
  const bool is_fence_agent = type.starts_with("fence_") && type.find('/') == std::string::npos;
  const std::string metadata =
      is_fence_agent ? run_fence_agent(program, "action=metadata\n").output : "";
  if (!metadata_has(metadata, "//action[@name='status']"))
    return crm.monitor_fence_device(device).note;
  const CommandRun run = run_fence_agent(
      program, status_request(device_parameters(configuration, primitive), metadata, node));
  constexpr int is_off = 2;
  if (run.end != CommandEnd::exited || run.number != is_off) return run.note;
  return fmt::format("it reports that {} is off, so it would switch something else", node);
}

}  // namespace

std::string status_request(std::map<std::string, std::string> parameters,
                           const std::string& metadata, const std::string& node) {
  std::string argument = parameters["pcmk_host_argument"];
  for (const char* usual : {"plug", "port"}) {
    const std::string query = fmt::format("//parameter[@name='{}']", usual);
    if (argument.empty() && metadata_has(metadata, query.c_str())) argument = usual;
  }
  if (!argument.empty() && argument != "none") {
    std::string& plug = parameters[argument];
    if (plug.empty() || plug == "dynamic") plug = plug_of(parameters["pcmk_host_map"], node);
  }
  parameters["nodename"] = node;
  std::string request;
  for (const auto& [name, value] : parameters) {
    // Nothing but the last line may name an action; "option" is its former name.
    const bool is_passed = name != "action" && name != "option" && name != "provides" &&
                           !name.starts_with("pcmk_") &&
                           (name + value).find('\n') == std::string::npos;
    if (is_passed) request += fmt::format("{}={}\n", name, value);
  }
  return request + "action=status\n";
}

std::vector<Trial> try_fence_devices(const CrmClient& crm, pugi::xml_node configuration,
                                     const std::string& node) {
  std::vector<Trial> trials;
  for (const std::string& device : crm.fence_devices(node)) {
    trials.push_back(
        {TrialType::fencing, node, device, try_fence_device(crm, configuration, device, node)});
  }
  const bool has_watchdog =
      pacemaker::is_true(pacemaker::cluster_option(configuration, "have-watchdog"));
  if (trials.empty() && !has_watchdog) {
    trials.push_back({TrialType::fencing, node, "",
                      "no fence device lists it; set pcmk_host_list or pcmk_host_map"});
  }
  return trials;
}

}  // namespace xvm::agent
