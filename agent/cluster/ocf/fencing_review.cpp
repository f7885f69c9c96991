#include "agent/cluster/ocf/fencing_review.hpp"

#include "agent/pacemaker/attribute_sets.hpp"
#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/cib_values.hpp"
#include "agent/system/config/node_names.hpp"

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
    const auto spares_node = [&](const std::string& id) {
      const pugi::xml_node primitive = with_id(configuration.child("resources"), id);
      const CibValues device(configuration, primitive);
      return is_fence_device_for(configuration, primitive, node) && leaves_node_running(device) &&
             ::strcasecmp(device.meta("target-role").c_str(), "Stopped") != 0;
    };
    // A level succeeds only with all of its devices.
    for (const auto& [index, way] : ways_to_fence(configuration, node)) {
      if (!std::ranges::all_of(way, spares_node)) continue;
      nodes.insert(node);
      devices.insert(way.begin(), way.end());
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

}  // namespace xvm::agent::pacemaker
