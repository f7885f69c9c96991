#include "agent/pacemaker/cib_edit.hpp"

#include "agent/pacemaker/attribute_sets.hpp"
#include "agent/pacemaker/cib_values.hpp"
#include "agent/pacemaker/crm_mon.hpp"
#include "agent/pacemaker/marked_attribute.hpp"

#include <fmt/format.h>

#include <sstream>
#include <vector>

namespace xvm::agent::pacemaker {
namespace {

void erase_history(pugi::xml_document& cib, const Places& resources) {
  for (const pugi::xpath_node& found : cib.select_nodes("cib/status//lrm_resource")) {
    if (!resources.contains(found.node().attribute("id").value())) continue;
    found.parent().remove_child(found.node());
  }
}

pugi::xml_node history_section(pugi::xml_node parent, const char* name) {
  return parent.child(name) ? parent.child(name) : parent.append_child(name);
}

void add_probe_result(pugi::xml_node node_state, const std::string& resource, pugi::xml_node agent,
                      bool is_running) {
  constexpr const char* digest_of_no_parameters = "f2317cad3d54cec5d7d7aa7d0bf35cf8";
  const std::string code = is_running ? "0" : "7";
  const std::string key = fmt::format("1:1:{}:00000000-0000-0000-0000-000000000000", code);
  pugi::xml_node history = history_section(history_section(node_state, "lrm"), "lrm_resources")
                               .append_child("lrm_resource");
  set_attribute(history, "id", resource);
  for (const char* part : {"class", "provider", "type"}) {
    set_attribute(history, part, attribute_of(agent, part));
  }
  const pugi::xml_node probe = history.append_child("lrm_rsc_op");
  set_attribute(probe, "id", resource + "_last_0");
  set_attribute(probe, "operation_key", resource + "_monitor_0");
  set_attribute(probe, "operation", "monitor");
  set_attribute(probe, "interval", "0");
  set_attribute(probe, "transition-key", key);
  set_attribute(probe, "transition-magic", fmt::format("0:{};{}", code, key));
  set_attribute(probe, "call-id", "1");
  set_attribute(probe, "rc-code", code);
  set_attribute(probe, "op-status", "0");
  set_attribute(probe, "op-digest", digest_of_no_parameters);
}

// Those that depend on no rule.
std::vector<pugi::xml_node> pairs_called(pugi::xml_node owner, const char* sets,
                                         const std::string& name) {
  std::vector<pugi::xml_node> pairs;
  for (const pugi::xml_node set : owner.children(sets)) {
    for (const pugi::xml_node pair : set.children("nvpair")) {
      if (!set.child("rule") && attribute_of(pair, "name") == name) pairs.push_back(pair);
    }
  }
  return pairs;
}

}  // namespace

bool load_cib(pugi::xml_document& cib, std::string_view xml) {
  return cib.load_buffer(xml.data(), xml.size(), pugi::parse_default | pugi::parse_comments) &&
         configuration_of(cib).child("resources");
}

pugi::xml_node configuration_of(const pugi::xml_document& cib) {
  return cib.child("cib").child("configuration");
}

std::string to_raw_xml(const pugi::xml_node& node) {
  std::ostringstream out;
  node.print(out, "", pugi::format_raw);
  return out.str();
}

std::string next_epoch(pugi::xml_document& cib) {
  const pugi::xml_node root = cib.child("cib");
  set_attribute(root, "epoch", std::to_string(root.attribute("epoch").as_uint() + 1));
  set_attribute(root, "num_updates", "0");
  return to_raw_xml(root);
}

std::string_view attribute_of(pugi::xml_node node, const char* name) {
  return node.attribute(name).value();
}

void set_attribute(pugi::xml_node node, const char* name, std::string_view text) {
  pugi::xml_attribute attribute = node.attribute(name);
  if (!attribute) attribute = node.append_attribute(name);
  attribute.set_value(std::string(text).c_str());
}

pugi::xml_node with_attributes(pugi::xml_node element, Attributes attributes) {
  for (const auto& [name, value] : attributes) set_attribute(element, name, value);
  return element;
}

void add_pair(pugi::xml_node set_of_pairs, const std::string& name, std::string_view text) {
  const pugi::xml_node pair = set_of_pairs.append_child("nvpair");
  set_attribute(pair, "id", fmt::format("{}-{}", attribute_of(set_of_pairs, "id"), name));
  set_attribute(pair, "name", name);
  set_attribute(pair, "value", text);
}

void set_pair(pugi::xml_node owner, const char* sets, const std::string& set_id,
              const std::string& name, const std::string& value) {
  const std::vector<pugi::xml_node> pairs = pairs_called(owner, sets, name);
  for (const pugi::xml_node pair : pairs) {
    if (value.empty()) {
      pair.parent().remove_child(pair);
    } else {
      set_attribute(pair, "value", value);
    }
  }
  if (value.empty() || !pairs.empty()) return;
  pugi::xml_node set = owner.find_child_by_attribute(sets, "id", set_id.c_str());
  if (!set) set = owner.append_child(sets);
  set_attribute(set, "id", set_id);
  add_pair(set, name, value);
}

std::string own_meta(pugi::xml_node primitive, const std::string& name) {
  const std::vector<pugi::xml_node> pairs = pairs_called(primitive, "meta_attributes", name);
  return pairs.empty() ? "" : pairs.front().attribute("value").value();
}

void set_meta(pugi::xml_node primitive, const std::string& name, const std::string& value) {
  set_pair(primitive, "meta_attributes", usual_meta_set(primitive), name, value);
}

bool has_orders(pugi::xml_node configuration) {
  return !configuration.select_node("constraints/rsc_order | resources//group").node().empty();
}

bool has_standby(pugi::xml_node cib, const std::string& node) {
  const pugi::xml_node entry =
      cib.child("configuration").child("nodes").find_child_by_attribute("uname", node.c_str());
  const std::vector<pugi::xml_node> pairs = pairs_called(entry, "instance_attributes", "standby");
  return !pairs.empty() && is_true(attribute_of(pairs.front(), "value"));
}

std::string set_standby(pugi::xml_node cib, const std::string& node, bool is_on) {
  return set_node_attribute(cib, node, "standby", is_on ? "on" : "");
}

std::string set_node_attribute(pugi::xml_node cib, const std::string& node, const std::string& name,
                               const std::string& value) {
  std::vector<std::string_view> names;
  for (const pugi::xml_node entry : cib.child("configuration").child("nodes").children("node")) {
    names.push_back(attribute_of(entry, "uname"));
    if (names.back() != node) continue;
    // The set that crm_standby writes to.
    const std::string set = fmt::format("nodes-{}", attribute_of(entry, "id"));
    set_pair(entry, "instance_attributes", set, name, value);
    return {};
  }
  return fmt::format("{} is not a node of this cluster; its nodes are {}", node,
                     fmt::join(names, ", "));
}

pugi::xml_node bootstrap_options(pugi::xml_node configuration) {
  pugi::xml_node all = configuration.child("crm_config");
  if (!all) all = configuration.prepend_child("crm_config");
  pugi::xml_node options = with_id(all, bootstrap_options_id);
  if (options) return options;
  options = all.prepend_child("cluster_property_set");
  set_attribute(options, "id", bootstrap_options_id);
  return options;
}

pugi::xml_node agent_of(pugi::xml_node configuration, pugi::xml_node primitive) {
  const pugi::xml_node outline =
      with_id(configuration.child("resources"), attribute_of(primitive, "template"));
  return outline ? outline : primitive;
}

bool is_our_guest(pugi::xml_node configuration, pugi::xml_node primitive) {
  return std::string_view(primitive.name()) == "primitive" &&
         !is_reservation(attribute_of(primitive, "id")) &&
         attribute_of(agent_of(configuration, primitive), "provider") == "ha-xvm";
}

std::string without_history(std::string_view cib, const Places& resources) {
  pugi::xml_document document;
  if (!load_cib(document, cib)) return {};
  erase_history(document, resources);
  return to_raw_xml(document);
}

std::string as_probed(std::string_view cib, const Places& resources,
                      const std::set<std::string>& online) {
  pugi::xml_document document;
  if (!load_cib(document, cib)) return {};
  erase_history(document, resources);
  const pugi::xml_node configuration = configuration_of(document);
  for (const auto& [name, nodes] : resources) {
    pugi::xml_node primitive = with_id(configuration.child("resources"), name);
    // Parameters do not affect placement, and without them the digest is known.
    while (primitive.remove_child("instance_attributes")) continue;
    for (const pugi::xml_node node : document.child("cib").child("status").children("node_state")) {
      const std::string uname(attribute_of(node, "uname"));
      if (!online.contains(uname)) continue;
      add_probe_result(node, name, agent_of(configuration, primitive), nodes.contains(uname));
    }
  }
  return to_raw_xml(document);
}

}  // namespace xvm::agent::pacemaker
