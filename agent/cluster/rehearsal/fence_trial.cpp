#include "agent/cluster/rehearsal/fence_trial.hpp"

#include "agent/cluster/ocf/sbd_devices.hpp"
#include "agent/pacemaker/attribute_sets.hpp"
#include "agent/pacemaker/cib_values.hpp"
#include "agent/system/config/text_file.hpp"

#include <fmt/format.h>
#include <strings.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>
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
  CommandOrder order{.program = program, .timeout_ms = 60'000, .input = input.get()};
  // Pacemaker's unit reads SBD's file, and fence_sbd relies on that.
  if (const std::string devices = pacemaker::sbd_devices(); !devices.empty())
    order.environment.push_back("SBD_DEVICE=" + devices);
  return run_command(order);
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
  const auto parameters = device_parameters(configuration, primitive);
  if (std::string why = fault_of_settings(configuration, parameters, node); !why.empty())
    return why;
  const std::string type =
      pacemaker::CibValues(configuration, primitive).agent().attribute("type").value();
  const std::string program = crm.directory + "/" + type;
  const bool is_fence_agent = type.starts_with("fence_") && type.find('/') == std::string::npos;
  if (is_fence_agent && type != "fence_watchdog" && ::access(program.c_str(), X_OK) != 0)
    return fmt::format("its agent {} is not installed", program);
  const std::string metadata =
      is_fence_agent ? run_fence_agent(program, "action=metadata\n").output : "";
  if (!metadata_has(metadata, "//action[@name='status']"))
    return crm.monitor_fence_device(device).note;
  if (std::string why = unknown_action(configuration, parameters, metadata); !why.empty())
    return why;
  const CommandRun run = run_fence_agent(program, status_request(parameters, metadata, node));
  constexpr int is_off = 2;
  if (run.end != CommandEnd::exited || run.number != is_off) return run.note;
  return fmt::format("it reports that {} is off, so it would switch something else", node);
}

// "off" or "reboot"
std::string fencing_action(pugi::xml_node configuration) {
  const std::string wanted = pacemaker::cluster_option(configuration, "stonith-action") +
                             pacemaker::cluster_option(configuration, "fencing-action");
  return wanted.ends_with("off") ? "off" : "reboot";
}

std::string fault_of_plug(pugi::xml_node configuration, const std::string& host_map,
                          const std::string& node) {
  const std::string plug = plug_of(host_map, node);
  for (const pugi::xml_node entry : configuration.child("nodes").children("node")) {
    const std::string other = entry.attribute("uname").value();
    if (other == node || plug == node || (plug != other && plug != plug_of(host_map, other)))
      continue;
    return fmt::format("pcmk_host_map gives it the plug {}, which would switch {}", plug, other);
  }
  return {};
}

}  // namespace

std::vector<Trial> trials_of_levels(const pacemaker::FencingLevels& levels,
                                    const std::vector<Trial>& of_devices, const std::string& node) {
  std::vector<Trial> trials;
  for (const auto& [index, devices] : levels) {
    Trial level{TrialType::fencing, node, fmt::format("fencing level {}", index)};
    for (const std::string& device : devices) {
      const auto tried = std::ranges::find(of_devices, device, &Trial::target);
      const bool is_missing = tried == of_devices.end();
      // The name of SBD's own fencing, which needs no device.
      if (is_missing ? device == "watchdog" : tried->failure.empty()) continue;
      level.failure = fmt::format(
          "{}: {}", device, is_missing ? "no such device can fence it from there" : tried->failure);
    }
    trials.push_back(std::move(level));
  }
  return trials;
}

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

std::string unknown_action(pugi::xml_node configuration,
                           const std::map<std::string, std::string>& parameters,
                           const std::string& metadata) {
  const auto other = parameters.find("pcmk_" + fencing_action(configuration) + "_action");
  if (other == parameters.end()) return {};
  pugi::xml_document document;
  (void)document.load_string(metadata.c_str());
  const pugi::xml_node actions = document.document_element().child("actions");
  if (actions.find_child_by_attribute("action", "name", other->second.c_str())) return {};
  return fmt::format("{}={} is no action of its agent", other->first, other->second);
}

std::string fault_of_settings(pugi::xml_node configuration,
                              std::map<std::string, std::string> parameters,
                              const std::string& node) {
  if (std::string why = fault_of_plug(configuration, parameters["pcmk_host_map"], node);
      !why.empty())
    return why;
  const std::string action = "pcmk_" + fencing_action(configuration) + "_action";
  for (const char* harmless : {"on", "status", "monitor", "list", "metadata", "validate-all"}) {
    if (parameters[action] == harmless)
      return fmt::format("{}={} switches nothing off", action, harmless);
  }
  // IPMI lets these read the power state; Chassis Control needs Operator.
  for (const char* level : {"callback", "user"}) {
    if (::strcasecmp(parameters["privlvl"].c_str(), level) == 0)
      return fmt::format("privlvl={} may not switch the power; use operator", level);
  }
  const auto option = [&](const char* name) {
    return pacemaker::cluster_option(configuration, name);
  };
  const auto seconds = [](const std::string& text) {
    return pacemaker::seconds_of(text).value_or(0);
  };
  std::string timeout = parameters["pcmk_" + fencing_action(configuration) + "_timeout"];
  for (const char* name : {"fencing-timeout", "stonith-timeout"}) {
    if (timeout.empty()) timeout = option(name);
  }
  const std::uint32_t timeout_s = pacemaker::seconds_of(timeout).value_or(60);
  std::uint32_t delay_s = seconds(parameters["delay"]);
  // Later versions add their own delays to the timeout (ClusterLabs/pacemaker, pull request 3082).
  if (::strverscmp(option("dc-version").c_str(), "2.1.7") < 0) {
    const std::string& base = parameters["pcmk_delay_base"];
    const std::uint32_t most_s = seconds(parameters["pcmk_delay_max"]);
    delay_s += most_s != 0 ? most_s : std::max(seconds(base), seconds(plug_of(base, node)));
  }
  if (delay_s < timeout_s) return {};
  if (delay_s == 0) return fmt::format("the fencing timeout is only {}", timeout);
  return fmt::format("its delay of {} s uses up the fencing timeout of {} s", delay_s, timeout_s);
}

std::vector<Trial> try_fence_devices(const CrmClient& crm, pugi::xml_node configuration,
                                     const std::string& node) {
  std::vector<Trial> trials;
  for (const std::string& device : crm.fence_devices(node)) {
    trials.push_back(
        {TrialType::fencing, node, device, try_fence_device(crm, configuration, device, node)});
  }
  const pacemaker::FencingLevels levels = pacemaker::fencing_levels(configuration, node);
  if (!levels.empty()) return trials_of_levels(levels, trials, node);
  if (trials.empty() && !pacemaker::fences_by_watchdog(configuration)) {
    trials.push_back({TrialType::fencing, node, "",
                      "no fence device that the other nodes may use lists it; see pcmk_host_list, "
                      "pcmk_host_map and the devices' constraints"});
  }
  return trials;
}

}  // namespace xvm::agent
