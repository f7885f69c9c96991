#include "agent/cluster/controller/guard_resource.hpp"

#include "agent/cluster/controller/needed_clone.hpp"
#include "agent/pacemaker/cib_edit.hpp"
#include "model/jobs/storage_guard.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace xvm::agent {
namespace {

// In these patterns {0} is guard_id and {1} the guarded clone, which comes last so that no id of
// the administrator's can make two of ours equal. No default of the cluster may apply to a guard.
// With critical=false it moves no instance of that clone, and with a priority below the default it
// does not count in the placement of guests.
constexpr const char* guard_clone = R"(
<clone id="{0}-clone.{1}">
  <meta_attributes id="{0}-meta.{1}">
    <nvpair id="{0}-role.{1}" name="target-role" value="Started"/>
    <nvpair id="{0}-managed.{1}" name="is-managed" value="true"/>
    <nvpair id="{0}-priority.{1}" name="priority" value="-1"/>
    <nvpair id="{0}-critical.{1}" name="critical" value="false"/>
    <nvpair id="{0}-interleave.{1}" name="interleave" value="true"/>
  </meta_attributes>
  <primitive id="{0}.{1}" class="ocf" provider="xvm-internal" type="guard">
    <meta_attributes id="{0}-own.{1}">
      <nvpair id="{0}-requires.{1}" name="requires" value="quorum"/>
      <nvpair id="{0}-own-priority.{1}" name="priority" value="0"/>
    </meta_attributes>
    <operations>
      <op id="{0}-start.{1}" name="start" interval="0" timeout="60s" on-fail="ignore"/>
      <op id="{0}-stop.{1}" name="stop" interval="0" timeout="900s" on-fail="ignore"/>
    </operations>
  </primitive>
</clone>)";

constexpr const char* guard_location = R"(
<rsc_location id="{0}-nodes.{1}" rsc="{0}-clone.{1}" resource-discovery="exclusive">
  <rule id="{0}-rule.{1}" score="0" boolean-op="or"/>
</rsc_location>)";

constexpr const char* guard_colocation = R"(
<rsc_colocation id="{0}-with.{1}" rsc="{0}-clone.{1}" with-rsc="{1}" score="INFINITY"/>)";

constexpr const char* guard_order = R"(
<rsc_order id="{0}-after.{1}" first="{1}" then="{0}-clone.{1}"/>)";

constexpr const char* guard_demotion = R"(
<rsc_order id="{0}-demote.{1}" first="{0}-clone.{1}" first-action="stop" then="{1}"
           then-action="demote" kind="Optional" symmetrical="false"/>)";

std::set<NeededClone> clones_to_guard(const CibSnapshot& s) {
  std::set<NeededClone> clones;
  for (const jobs::Resource r : guarded_clones(s)) clones.insert(clone_of(s, r));
  return clones;
}

// The clones and constraints that are ours.
pugi::xpath_node_set guard_elements(pugi::xml_node cib) {
  return cib.select_nodes(
      fmt::format("configuration/*/*[starts-with(@id, '{}')]", guard_id).c_str());
}

jobs::Nodes listed_nodes(const CibSnapshot& s, pugi::xml_node location) {
  jobs::Nodes nodes = 0;
  for (const pugi::xml_node one : location.child("rule").children("expression"))
    nodes |= jobs::only(s.node_called(one.attribute("value").value()));
  return nodes;
}

jobs::Nodes listed_nodes(const CibSnapshot& s) {
  jobs::Nodes nodes = 0;
  for (const pugi::xpath_node& one : guard_elements(s.cib())) nodes |= listed_nodes(s, one.node());
  return nodes;
}

// As new elements: the guard's clone first, then its location and its other constraints.
pugi::xml_document guard_of(const NeededClone& clone) {
  const std::string pattern = std::string(guard_clone) + guard_location + guard_colocation +
                              guard_order + (clone.is_promotable ? guard_demotion : "");
  pugi::xml_document guard;
  (void)guard.load_string(fmt::format(fmt::runtime(pattern), guard_id, clone.id).c_str());
  return guard;
}

pugi::xml_node section_for(pugi::xml_node cib, pugi::xml_node element) {
  const bool is_clone = std::string_view(element.name()) == "clone";
  return cib.child("configuration").child(is_clone ? "resources" : "constraints");
}

pugi::xml_node present(pugi::xml_node cib, pugi::xml_node element) {
  return section_for(cib, element).find_child_by_attribute("id", element.attribute("id").value());
}

// What exists keeps its place: Pacemaker may reject crm_diff's patch for elements that have moved.
void list_nodes(pugi::xml_node location, const CibSnapshot& s, jobs::Nodes nodes,
                const NeededClone& clone) {
  pugi::xml_node rule = location.child("rule");
  for (jobs::Node n = 0; n < s.node_count(); ++n) {
    if (!jobs::has(nodes, n) || rule.find_child_by_attribute("value", s.name_of(n).c_str()))
      continue;
    const auto number = std::ranges::distance(rule.children()) + 1;
    pacemaker::with_attributes(rule.append_child("expression"),
                               {{"id", fmt::format("{}-node-{}.{}", guard_id, number, clone.id)},
                                {"attribute", "#uname"},
                                {"operation", "eq"},
                                {"value", s.name_of(n)}});
  }
}

// Pacemaker logs an error for a clone that is removed while it runs, so a later look removes it.
void remove_others(pugi::xml_node cib, const CibSnapshot& s, std::set<pugi::xml_node> kept) {
  const pugi::xpath_node_set all = guard_elements(cib);
  for (const pugi::xpath_node& one : all) {
    const std::string_view primitive = one.node().child("primitive").attribute("id").value();
    const auto runs = [&](const CrmResource& r) {
      return r.id.substr(0, r.id.find(':')) == primitive && r.managed && !r.nodes.empty();
    };
    if (kept.contains(one.node()) || std::ranges::none_of(s.schedule().status.internal, runs))
      continue;
    pacemaker::set_meta(one.node(), "target-role", "Stopped");
    kept.insert(one.node());
    for (const pugi::xpath_node& other : all) {
      const bool is_its_location =
          other.node().child("rule") &&
          pacemaker::attribute_of(other.node(), "rsc") == pacemaker::attribute_of(one.node(), "id");
      if (is_its_location) kept.insert(other.node());
    }
  }
  for (const pugi::xpath_node& one : all) {
    if (!kept.contains(one.node())) one.parent().remove_child(one.node());
  }
}

}  // namespace

jobs::Nodes guarded_nodes(const CibSnapshot& s) {
  jobs::Nodes nodes = listed_nodes(s);
  if (nodes == 0) return 0;
  const std::set<NeededClone> clones = clones_to_guard(s);
  // A guard that no guest needs still counts, so that it is removed.
  if (clones.empty()) return nodes;
  std::size_t count = 0;
  for (const NeededClone& clone : clones) {
    const pugi::xml_document guard = guard_of(clone);
    for (const pugi::xml_node element : guard.children()) {
      const pugi::xml_node found = present(s.cib(), element);
      if (!found) return 0;
      if (element.child("rule")) nodes &= listed_nodes(s, found);
      ++count;
    }
  }
  return count == guard_elements(s.cib()).size() ? nodes : 0;
}

void write_guard(pugi::xml_node cib, const CibSnapshot& s, const jobs::Configuration& next) {
  jobs::Nodes nodes = 0;
  bool has_changed = false;
  for (jobs::Node n = 0; n < s.node_count(); ++n) {
    has_changed |= next.nodes[n].is_guarded != s.configuration.nodes[n].is_guarded;
    if (next.nodes[n].is_guarded) nodes |= jobs::only(n);
  }
  if (!has_changed) return;
  nodes |= listed_nodes(s);
  std::set<pugi::xml_node> kept;
  for (const NeededClone& clone : clones_to_guard(s)) {
    const pugi::xml_document guard = guard_of(clone);
    for (const pugi::xml_node element : guard.children()) {
      pugi::xml_node found = present(cib, element);
      if (!found) {
        found = section_for(cib, element).append_copy(element);
        // It may have been on its way out.
        pacemaker::set_meta(present(cib, guard.first_child()), "target-role", "Started");
      }
      if (element.child("rule")) list_nodes(found, s, nodes, clone);
      kept.insert(found);
    }
  }
  remove_others(cib, s, std::move(kept));
}

}  // namespace xvm::agent
