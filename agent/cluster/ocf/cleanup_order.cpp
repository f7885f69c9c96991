#include "agent/cluster/ocf/cleanup_order.hpp"

#include "agent/pacemaker/attribute_sets.hpp"
#include "agent/pacemaker/cib_edit.hpp"

#include <fmt/format.h>

#include <array>
#include <sstream>
#include <utility>

namespace xvm::agent::pacemaker {
namespace {

constexpr std::array cleanup_fields{std::pair{"uuid", &CleanupOrder::uuid},
                                    std::pair{"state", &CleanupOrder::state_directory},
                                    std::pair{"admin", &CleanupOrder::admin},
                                    std::pair{"uri", &CleanupOrder::uri},
                                    std::pair{"home", &CleanupOrder::home},
                                    std::pair{"peer", &CleanupOrder::home_uri},
                                    std::pair{"tpm", &CleanupOrder::tpm},
                                    std::pair{"nvram", &CleanupOrder::nvram},
                                    std::pair{"varstore", &CleanupOrder::varstore}};

std::string cleanup_property(const char* field, const std::string& resource) {
  return fmt::format("ha-xvm-cleanup-{}.{}", field, resource);
}

}  // namespace

std::vector<CleanupOrder> cleanup_orders(pugi::xml_node configuration) {
  std::vector<CleanupOrder> orders;
  for (const pugi::xml_node properties : configuration.child("crm_config").children()) {
    const std::string_view id = attribute_of(properties, "id");
    if (!id.starts_with(cleanup_order_prefix)) continue;
    CleanupOrder order{.resource = std::string(id.substr(cleanup_order_prefix.size()))};
    const auto read = [&](const char* field) -> std::string {
      const std::string name = cleanup_property(field, order.resource);
      return properties.find_child_by_attribute("name", name.c_str()).attribute("value").value();
    };
    for (const auto& [field, member] : cleanup_fields) order.*member = read(field);
    std::istringstream nodes(read("nodes"));
    for (std::string node; nodes >> node;) order.nodes.insert(node);
    orders.push_back(std::move(order));
  }
  return orders;
}

void put_cleanup_order(pugi::xml_node configuration, const CleanupOrder& order) {
  const std::string id = std::string(cleanup_order_prefix) + order.resource;
  pugi::xml_node all = configuration.child("crm_config");
  if (!all) all = configuration.prepend_child("crm_config");
  pugi::xml_node properties = with_id(all, id);
  if (order.nodes.empty()) {
    all.remove_child(properties);
    return;
  }
  if (!properties) properties = all.append_child("cluster_property_set");
  set_attribute(properties, "id", id);
  properties.remove_children();
  const auto add = [&](const char* field, const std::string& text) {
    if (text.empty()) return;
    const pugi::xml_node pair = properties.append_child("nvpair");
    set_attribute(pair, "id", cleanup_property(field, order.resource));
    set_attribute(pair, "name", cleanup_property(field, order.resource));
    set_attribute(pair, "value", text);
  };
  for (const auto& [field, member] : cleanup_fields) add(field, order.*member);
  add("nodes", fmt::format("{}", fmt::join(order.nodes, " ")));
}

}  // namespace xvm::agent::pacemaker
