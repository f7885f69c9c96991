#include "agent/cluster/controller/guard_resource.hpp"

#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/cib_values.hpp"
#include "model/jobs/storage_guard.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace xvm::agent {
namespace {

// No default of the cluster may apply to it. With the lowest priority it is placed last, and
// counts in no guest's placement.
constexpr const char* guard_clone = R"(
<clone id="{0}-clone">
  <meta_attributes id="{0}.meta">
    <nvpair id="{0}.role" name="target-role" value="Started"/>
    <nvpair id="{0}.managed" name="is-managed" value="true"/>
    <nvpair id="{0}.priority" name="priority" value="-1"/>
  </meta_attributes>
  <primitive id="{0}" class="ocf" provider="xvm-internal" type="guard">
    <meta_attributes id="{0}.own">
      <nvpair id="{0}.requires" name="requires" value="quorum"/>
      <nvpair id="{0}.own-priority" name="priority" value="0"/>
    </meta_attributes>
    <operations>
      <op id="{0}.start" name="start" interval="0" timeout="60s" on-fail="ignore"/>
      <op id="{0}.stop" name="stop" interval="0" timeout="900s" on-fail="ignore"/>
    </operations>
  </primitive>
</clone>)";

// A clone, and its action that waits for the guard's stop.
using GuardOrders = std::set<std::pair<std::string, std::string>>;

GuardOrders wanted_orders(const CibSnapshot& s) {
  GuardOrders orders;
  for (const jobs::Resource r : guarded_clones(s)) {
    const pugi::xml_node clone =
        s.primitive(r).select_node("ancestor::*[parent::resources]").node();
    orders.emplace(clone.attribute("id").value(), "stop");
    const pacemaker::CibValues values(s.cib().child("configuration"), s.primitive(r));
    if (pacemaker::is_true(values.meta("promotable")) || std::string_view(clone.name()) == "master")
      orders.emplace(clone.attribute("id").value(), "demote");
  }
  return orders;
}

pugi::xpath_node_set guard_constraints(pugi::xml_node cib) {
  const std::string path =
      fmt::format("configuration/constraints/*[starts-with(@id, '{}.')]", guard_id);
  return cib.select_nodes(path.c_str());
}

jobs::Nodes listed_nodes(const CibSnapshot& s) {
  jobs::Nodes nodes = 0;
  for (const pugi::xpath_node& constraint : guard_constraints(s.cib())) {
    for (const pugi::xml_node one : constraint.node().child("rule").children("expression"))
      nodes |= jobs::only(s.node_called(one.attribute("value").value()));
  }
  return nodes;
}

void append_location(pugi::xml_node constraints, const CibSnapshot& s, jobs::Nodes nodes) {
  using pacemaker::with_attributes;
  const std::string id = fmt::format("{}.nodes", guard_id);
  const pugi::xml_node location = with_attributes(constraints.append_child("rsc_location"),
                                                  {{"id", id},
                                                   {"rsc", fmt::format("{}-clone", guard_id)},
                                                   {"resource-discovery", "exclusive"}});
  pugi::xml_node rule =
      with_attributes(pugi::xml_node(location).append_child("rule"),
                      {{"id", id + ".rule"}, {"score", "0"}, {"boolean-op", "or"}});
  for (jobs::Node n = 0; n < s.node_count(); ++n) {
    if (!jobs::has(nodes, n)) continue;
    with_attributes(rule.append_child("expression"), {{"id", fmt::format("{}.{}", id, n + 1)},
                                                      {"attribute", "#uname"},
                                                      {"operation", "eq"},
                                                      {"value", s.name_of(n)}});
  }
}

}  // namespace

jobs::Nodes guarded_nodes(const CibSnapshot& s) {
  const jobs::Nodes listed = listed_nodes(s);
  if (listed == 0) return 0;
  GuardOrders present;
  for (const pugi::xpath_node& found : guard_constraints(s.cib())) {
    if (const pugi::xml_attribute then = found.node().attribute("then"))
      present.emplace(then.value(), found.node().attribute("then-action").value());
  }
  // A guard that no guest needs still counts, so that it is removed.
  const GuardOrders wanted = wanted_orders(s);
  return wanted.empty() || wanted == present ? listed : 0;
}

void write_guard(pugi::xml_node cib, const CibSnapshot& s, const jobs::Configuration& next) {
  jobs::Nodes added = 0;
  jobs::Nodes removed = 0;
  for (jobs::Node n = 0; n < s.node_count(); ++n) {
    if (next.nodes[n].is_guarded != s.configuration.nodes[n].is_guarded)
      (next.nodes[n].is_guarded ? added : removed) |= jobs::only(n);
  }
  if ((added | removed) == 0) return;
  const jobs::Nodes nodes = (listed_nodes(s) | added) & ~removed;
  pugi::xml_node resources = cib.child("configuration").child("resources");
  pugi::xml_node constraints = cib.child("configuration").child("constraints");
  for (const pugi::xpath_node& found : guard_constraints(cib))
    constraints.remove_child(found.node());
  const std::string clone = fmt::format("{}-clone", guard_id);
  const pugi::xml_node present = resources.find_child_by_attribute("id", clone.c_str());
  if (nodes == 0) return void(resources.remove_child(present));
  if (!present) {
    const std::string xml = fmt::format(guard_clone, guard_id);
    (void)resources.append_buffer(xml.data(), xml.size());
  }
  append_location(constraints, s, nodes);
  for (const auto& [then, action] : wanted_orders(s)) {
    pacemaker::with_attributes(constraints.append_child("rsc_order"),
                               {{"id", fmt::format("{}.{}-{}", guard_id, action, then)},
                                {"first", clone},
                                {"first-action", "stop"},
                                {"then", then},
                                {"then-action", action},
                                {"kind", "Optional"},
                                {"symmetrical", "false"}});
  }
}

}  // namespace xvm::agent
