#include "agent/pacemaker/placement_edits.hpp"

#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/cib_values.hpp"
#include "agent/pacemaker/derived_meta.hpp"
#include "agent/pacemaker/rule_influence.hpp"
#include "agent/pacemaker/rules.hpp"
#include "model/placement/fallback.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>

namespace xvm::agent::pacemaker {
namespace {

using placement::Section;

// Tells our strategy from an administrator's.
constexpr const char* strategy_id = "xvm-placement-strategy";
// crmsh warns of any option in cib-bootstrap-options that Pacemaker does not know.
constexpr const char* own_options_id = "ha-xvm-capacity";

void write_timeout(pugi::xml_node primitive, const placement::Attribute& a) {
  pugi::xml_node all = primitive.child("operations");
  if (!all) all = primitive.append_child("operations");
  if (!all.find_child_by_attribute("name", a.name.c_str()) && a.name != "monitor") {
    with_attributes(all.append_child("op"),
                    {{"id", fmt::format("{}-{}-interval-0s", a.owner, a.name)},
                     {"name", a.name},
                     {"interval", "0s"}});
  }
  for (const pugi::xml_node op : all.children("op")) {
    if (attribute_of(op, "name") == a.name) set_attribute(op, "timeout", a.value);
  }
}

void write_option(pugi::xml_node configuration, const placement::Attribute& a) {
  if (a.name == placement::strategy_option && !a.value.empty()) {
    with_attributes(bootstrap_options(configuration).append_child("nvpair"),
                    {{"id", strategy_id}, {"name", a.name}, {"value", a.value}});
    return;
  }
  pugi::xml_node all = configuration.child("crm_config");
  pugi::xml_node usual = with_id(all, bootstrap_options_id);
  usual.remove_child(usual.find_child_by_attribute("nvpair", "name", a.name.c_str()));
  set_pair(all, "cluster_property_set", own_options_id, a.name, a.value);
  if (const pugi::xml_node own = with_id(all, own_options_id); !own.first_child())
    all.remove_child(own);
}

// A remote node has no entry until it gets an attribute.
void write_capacity(pugi::xml_node nodes, const placement::Attribute& a) {
  pugi::xml_node node = nodes.find_child_by_attribute("uname", a.owner.c_str());
  if (!node) {
    node = with_attributes(nodes.append_child("node"),
                           {{"id", a.owner}, {"uname", a.owner}, {"type", "remote"}});
  }
  set_pair(node, "utilization", fmt::format("nodes-{}-utilization", attribute_of(node, "id")),
           a.name, a.value);
}

void write_fallback(pugi::xml_node constraints, const placement::Attribute& a) {
  const std::string id = placement::fallback_prefix + a.owner;
  pugi::xml_node location = constraints.find_child_by_attribute("id", id.c_str());
  if (!location) location = constraints.append_child("rsc_location");
  with_attributes(location, {{"id", id}, {"rsc", a.owner}, {"node", a.value}, {"score", "1"}});
  if (a.value.empty()) constraints.remove_child(location);
}

void write_attributes(pugi::xml_node configuration,
                      const std::vector<placement::Attribute>& attributes) {
  const pugi::xml_node constraints = configuration.child("constraints");
  if (attributes.empty()) return;
  std::map<std::string_view, pugi::xml_node> resources;
  for (const pugi::xpath_node& found :
       configuration.select_nodes("resources//primitive | resources/template | resources/group"))
    resources[attribute_of(found.node(), "id")] = found.node();
  for (const placement::Attribute& a : attributes) {
    const auto set = [&](const char* sets) {
      set_pair(resources[a.owner], sets, a.owner + "-" + sets, a.name, a.value);
    };
    switch (a.section) {
      case Section::parameter: set("instance_attributes"); break;
      case Section::need: set("utilization"); break;
      case Section::meta: set_meta(resources[a.owner], a.name, a.value); break;
      case Section::derived_priority:
        write_derived_priority(resources[a.owner], a.name, a.value);
        break;
      case Section::derived_stickiness:
        write_derived_stickiness(resources[a.owner], a.name, a.value);
        break;
      case Section::timeout: write_timeout(resources[a.owner], a); break;
      case Section::capacity: write_capacity(configuration.child("nodes"), a); break;
      case Section::fallback: write_fallback(constraints, a); break;
      case Section::influence:
        remove_influence(constraints.find_child_by_attribute("id", a.owner.c_str()));
        break;
      case Section::option: write_option(configuration, a);
    }
  }
}

}  // namespace

placement::Amounts utilization_at(pugi::xml_node configuration, pugi::xml_node owner) {
  placement::Amounts amounts;
  for (const auto& [name, value] :
       values_of(configuration, sets_of(configuration, owner, "utilization")))
    amounts[name] = std::strtoll(value.c_str(), nullptr, 10);
  return amounts;
}

void write_edits(pugi::xml_node configuration, const placement::Edits& edits) {
  pugi::xml_node constraints = configuration.child("constraints");
  std::map<std::string, pugi::xml_node> removed;
  for (const std::string& id : edits.removed_rules)
    removed[id] = constraints.find_child_by_attribute("id", id.c_str());
  for (const placement::Rule& rule : edits.added_rules) {
    write_rule(constraints, rule, edits.outweighs_stickiness);
    if (edits.outweighs_stickiness) continue;
    if (rule.must_lack_influence()) remove_influence(constraints.last_child());
    // Pacemaker may reject crm_diff's patch for an element that has moved.
    if (const pugi::xml_node old = removed[rule.id])
      constraints.insert_move_before(constraints.last_child(), old);
  }
  for (const auto& [id, old] : removed) constraints.remove_child(old);
  write_attributes(configuration, edits.attributes);
  // In the same change, since Pacemaker would act on the chain at once.
  const bool changes_chains =
      !edits.added_rules.empty() || !edits.removed_rules.empty() ||
      std::ranges::count(edits.attributes, "resource-stickiness", &placement::Attribute::name) > 0;
  if (changes_chains && !edits.outweighs_stickiness)
    write_attributes(configuration, derive_stickiness(read_stickinesses(configuration), true));
}

std::vector<placement::Attribute> misplaced_options(pugi::xml_node configuration) {
  const pugi::xml_node usual = with_id(configuration.child("crm_config"), bootstrap_options_id);
  std::vector<placement::Attribute> options;
  for (const char* name : {placement::overcommit_option, placement::reserve_option}) {
    if (usual.find_child_by_attribute("nvpair", "name", name))
      options.push_back({Section::option, "", name, cluster_option(configuration, name)});
  }
  return options;
}

placement::Capacity read_capacity(pugi::xml_node configuration) {
  placement::Capacity capacity{.strategy =
                                   cluster_option(configuration, placement::strategy_option)};
  capacity.is_strategy_ours =
      capacity.strategy == "utilization" && with_id(configuration.child("crm_config"), strategy_id);
  if (const auto text = cluster_option(configuration, placement::overcommit_option);
      !text.empty()) {
    const double factor = std::strtod(text.c_str(), nullptr);
    placement::CapacitySettings settings{factor >= 1 ? std::min(factor, 100.0) : 1};
    if (const auto mib = cluster_option(configuration, placement::reserve_option); !mib.empty())
      settings.reserve = std::max(0LL, std::strtoll(mib.c_str(), nullptr, 10));
    capacity.settings = settings;
  }
  for (const pugi::xml_node node : configuration.child("nodes").children("node"))
    capacity.nodes[node.attribute("uname").value()] = utilization_at(configuration, node);
  for (const pugi::xpath_node& found :
       configuration.select_nodes("resources//primitive | resources/template")) {
    const std::string id = found.node().attribute("id").value();
    capacity.needs[id] = utilization_at(configuration, found.node());
    if (is_our_guest(configuration, found.node())) capacity.guests.insert(id);
    if (attribute_of(found.node(), "type") == "remote") capacity.nodes.try_emplace(id);
  }
  for (const pugi::xml_node one : configuration.child("constraints").children("rsc_location")) {
    if (attribute_of(one, "id").starts_with(placement::fallback_prefix))
      capacity.fallbacks[one.attribute("rsc").value()] = one.attribute("node").value();
  }
  return capacity;
}

}  // namespace xvm::agent::pacemaker
