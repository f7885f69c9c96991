#include "agent/cluster/ocf/fencing_review.hpp"

#include "agent/pacemaker/attribute_sets.hpp"
#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/cib_values.hpp"
#include "agent/system/config/node_names.hpp"
#include "model/storage/power_off.hpp"
#include "model/text/foreign_text.hpp"

#include <fmt/format.h>
#include <strings.h>

#include <algorithm>
#include <array>
#include <set>
#include <sstream>

namespace xvm::agent::pacemaker {
namespace {

bool lists_host(std::string hosts, const std::string& node) {
  std::ranges::replace_if(
      hosts, [](char c) { return c == ',' || c == ';'; }, ' ');
  std::istringstream entries(hosts);
  for (std::string entry; entries >> entry;) {
    if (same_node(entry.substr(0, entry.find_first_of(":=")), node)) return true;
  }
  return false;
}

bool leaves_node_running(const CibValues& device) {
  // Of the package fence-agents: those that cut a node off, and one that only vetoes others.
  constexpr std::array without_reset{"fence_brocade", "fence_cisco_mds", "fence_heuristics_ping",
                                     "fence_ifmib",   "fence_mpath",     "fence_sanbox2",
                                     "fence_scsi"};
  const std::string type = device.agent().attribute("type").value();
  const auto has = [&](std::string option) {
    const bool is_set = is_true(device.parameter(option));
    std::ranges::replace(option, '_', '-');
    return is_set || is_true(device.parameter(option));
  };
  // Only a node that is still running can be unfenced.
  return std::ranges::count(without_reset, type) > 0 || device.meta("provides") == "unfencing" ||
         device.parameter("provides") == "unfencing" || has("network_fencing") ||
         (type == "fence_aws_vpc_net" && !has("onfence_poweroff"));
}

// Without levels, the fencer is content with any one device.
FencingLevels ways_to_fence(pugi::xml_node configuration, const std::string& node) {
  FencingLevels ways = fencing_levels(configuration, node);
  if (!ways.empty()) return ways;
  for (const pugi::xpath_node& found :
       configuration.select_nodes("resources//primitive[@class='stonith' or @template]"))
    ways[static_cast<int>(ways.size())] = {found.node().attribute("id").value()};
  return ways;
}

std::set<std::string> nodes_to_fence(pugi::xml_node configuration) {
  std::set<std::string> nodes;
  for (const pugi::xpath_node& name : configuration.select_nodes(
           "nodes/node[not(@type='remote')]/@uname | resources//primitive[@type='remote']/@id"))
    nodes.emplace(name.attribute().value());
  return nodes;
}

// The same, without the devices that are disabled or cannot fence the node.
std::vector<std::vector<CibValues>> usable_ways(pugi::xml_node configuration,
                                                const std::string& node) {
  std::vector<std::vector<CibValues>> usable;
  for (const auto& [index, way] : ways_to_fence(configuration, node)) {
    std::vector<CibValues> devices;
    for (const std::string& id : way) {
      const pugi::xml_node primitive = with_id(configuration.child("resources"), id);
      const CibValues device(configuration, primitive);
      if (is_fence_device_for(configuration, primitive, node) &&
          ::strcasecmp(device.meta("target-role").c_str(), "Stopped") != 0)
        devices.push_back(device);
    }
    if (devices.size() == way.size()) usable.push_back(std::move(devices));
  }
  return usable;
}

std::string type_of(const CibValues& device) { return device.agent().attribute("type").value(); }

bool is_bmc(const CibValues& device) { return storage::is_bmc(type_of(device)); }

bool is_sbd(const CibValues& device) { return storage::is_sbd(type_of(device)); }

storage::FenceDevice fence_device_of(const CibValues& device) {
  return {.id = device.id(),
          .agent = type_of(device),
          .off_action = device.parameter("pcmk_off_action"),
          .reboot_action = device.parameter("pcmk_reboot_action"),
          .cycles = device.parameter("method") == "cycle",
          .assumes_off = is_true(device.parameter("missing_as_off")),
          .leaves_running = leaves_node_running(device)};
}

// "5s", or for each target: "n1:5s;n2:0s".
std::uint32_t base_delay_s(const CibValues& device, const std::string& node) {
  std::string text = device.parameter("pcmk_delay_base");
  std::ranges::replace(text, ';', ' ');
  std::istringstream entries(text);
  for (std::string entry; entries >> entry;) {
    const std::size_t colon = entry.find(':');
    if (colon == std::string::npos) return seconds_of(entry).value_or(0);
    if (same_node(entry.substr(0, colon), node))
      return seconds_of(entry.substr(colon + 1)).value_or(0);
  }
  return 0;
}

}  // namespace

// As the fencer does: the levels for the node's name, else those of a pattern or an attribute.
FencingLevels fencing_levels(pugi::xml_node configuration, const std::string& node) {
  const pugi::xml_node entry =
      configuration.child("nodes").find_child_by_attribute("uname", node.c_str());
  FencingLevels by_name;
  FencingLevels others;
  for (const pugi::xml_node level : configuration.child("fencing-topology").children()) {
    const bool is_named = ::strcasecmp(level.attribute("target").value(), node.c_str()) == 0;
    const bool has_attribute = !entry
                                    .find_node([&](pugi::xml_node pair) {
                                      return std::string_view(pair.name()) == "nvpair" &&
                                             std::string_view(pair.attribute("name").value()) ==
                                                 level.attribute("target-attribute").value() &&
                                             std::string_view(pair.attribute("value").value()) ==
                                                 level.attribute("target-value").value();
                                    })
                                    .empty();
    if (!is_named && !has_attribute &&
        !matches_pattern(level.attribute("target-pattern").value(), node))
      continue;
    std::istringstream devices(level.attribute("devices").value());
    for (std::string device; std::getline(devices, device, ',');) {
      (is_named ? by_name : others)[level.attribute("index").as_int()].push_back(device);
    }
  }
  return by_name.empty() ? others : by_name;
}

bool is_fence_device_for(pugi::xml_node configuration, pugi::xml_node primitive,
                         const std::string& node) {
  const CibValues device(configuration, primitive);
  if (attribute_of(device.agent(), "class") != "stonith") return false;
  const std::string hosts =
      device.parameter("pcmk_host_list") + " " + device.parameter("pcmk_host_map");
  const std::string how = device.parameter("pcmk_host_check");
  const bool is_static = how.empty() ? hosts != " " : how == "static-list";
  return !is_static || lists_host(hosts, node);
}

std::optional<Deviation> review_fabric_fencing(pugi::xml_node configuration) {
  std::set<std::string> nodes;
  std::set<std::string> devices;
  for (const std::string& node : nodes_to_fence(configuration)) {
    // A level succeeds only with all of its devices.
    for (const std::vector<CibValues>& way : usable_ways(configuration, node)) {
      if (!std::ranges::all_of(way, leaves_node_running)) continue;
      nodes.insert(node);
      for (const CibValues& device : way) devices.insert(device.id());
    }
  }
  if (nodes.empty()) return std::nullopt;
  return Deviation{.is_grave = true,
                   .text = fmt::format(
                       "fencing by {} leaves {} running, so a guest could stay down or run twice. "
                       "Put each such device into one fencing level with a device that resets "
                       "the node or cuts its power",
                       fmt::join(devices, ", "), fmt::join(nodes, ", ")),
                   .prevents_failover = true};
}

std::string doubt_of_power_off(pugi::xml_node configuration, const std::string& node,
                               const std::set<std::string>& power_agents) {
  if (fences_by_watchdog(configuration)) return "a watchdog only assumes that the host is off";
  std::vector<storage::FencingWay> ways;
  for (const std::vector<CibValues>& way : usable_ways(configuration, node))
    std::ranges::transform(way, std::back_inserter(ways.emplace_back()), fence_device_of);
  if (ways.empty()) return "it has no fence device";
  const auto device = storage::doubtful_device(ways, power_agents);
  if (!device) return {};
  return fmt::format("the fence device {} is not known to confirm that the power is off{}",
                     device->id,
                     confirms_power_off(*device, {device->agent})
                         ? "; if it does: xvm lock-release on --power-agent " + device->agent
                         : "");
}

std::uint32_t fencing_delay_s(pugi::xml_node configuration, const std::string& node) {
  const auto ways = usable_ways(configuration, node);
  if (ways.empty()) return 0;
  std::uint32_t sum_s = 0;
  for (const CibValues& device : ways.front()) {
    const std::uint32_t least_s = base_delay_s(device, node);
    const std::uint32_t most_s = seconds_of(device.parameter("pcmk_delay_max")).value_or(0);
    sum_s += (most_s == 0 ? least_s : (std::min(least_s, most_s) + most_s + 1) / 2) +
             seconds_of(device.parameter("delay")).value_or(0);
  }
  return sum_s;
}

bool is_fenced_by_sbd(pugi::xml_node configuration, const std::string& node) {
  const auto ways = usable_ways(configuration, node);
  return ways.empty() ? fences_by_watchdog(configuration)
                      : std::ranges::any_of(ways.front(), is_sbd);
}

std::optional<Deviation> review_bmc_fencing(pugi::xml_node configuration) {
  if (!is_fencing_enabled(configuration) || fences_by_watchdog(configuration)) return std::nullopt;
  std::set<std::string> nodes = nodes_to_fence(configuration);
  std::erase_if(nodes, [&](const std::string& node) {
    const auto ways = usable_ways(configuration, node);
    // fence_kdump succeeds only for a node that has power.
    return ways.empty() || std::ranges::any_of(ways, [](const std::vector<CibValues>& way) {
             return std::ranges::none_of(way, is_bmc) && type_of(way.front()) != "fence_kdump";
           });
  });
  if (nodes.empty()) return std::nullopt;
  return Deviation{
      .is_grave = true,
      .text = fmt::format("only a BMC can fence {}. It loses its power with the host, whose guests "
                          "then stay down until the fencing is confirmed manually. Add a power "
                          "switch or SBD as a second fencing level",
                          fmt::join(nodes, ", "))};
}

std::optional<Deviation> review_fence_race(pugi::xml_node configuration) {
  const pugi::xpath_node_set pair = configuration.select_nodes("nodes/node[not(@type='remote')]");
  if (pair.size() != 2 || !is_fencing_enabled(configuration)) return std::nullopt;
  const std::string first = pair[0].node().attribute("uname").value();
  const std::string second = pair[1].node().attribute("uname").value();
  const auto ways = usable_ways(configuration, first);
  const auto is_random = [](const CibValues& device) {
    return seconds_of(device.parameter("pcmk_delay_max")).value_or(0) > 0;
  };
  if (ways.empty() || std::ranges::any_of(ways.front(), is_random) ||
      fencing_delay_s(configuration, first) != fencing_delay_s(configuration, second) ||
      seconds_of(cluster_option(configuration, "priority-fencing-delay")).value_or(0) > 0)
    return std::nullopt;
  return Deviation{
      .is_grave = true,
      .text = fmt::format("{0} and {1} have the same fencing delay: if they lose contact, each can "
                          "switch the other off. With the fix {0} survives that, and its guests "
                          "fail over 5 s later",
                          first, second),
      .cure = fmt::format(
          "crm_resource --resource {} --set-parameter pcmk_delay_base --parameter-value {}",
          text::shell_word(ways.front().front().id()),
          text::shell_word(fmt::format("{}:{}s;{}:{}s", first,
                                       base_delay_s(ways.front().front(), first) + 5, second,
                                       base_delay_s(ways.front().front(), second))))};
}

}  // namespace xvm::agent::pacemaker
