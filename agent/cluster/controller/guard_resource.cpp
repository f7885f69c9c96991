#include "agent/cluster/controller/guard_resource.hpp"

#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/cib_values.hpp"
#include "model/jobs/storage_guard.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace xvm::agent {
namespace {

// No default of the cluster may apply to it. With a priority below the default, it is placed after
// the guests, and does not count in their placement.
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

std::string clone_id() { return fmt::format("{}-clone", guard_id); }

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

// What exists keeps its place: Pacemaker may reject crm_diff's patch for elements that have moved.
class GuardConstraints {
 public:
  explicit GuardConstraints(pugi::xml_node cib) : cib_(cib) {}

  void add_nodes(const CibSnapshot& s, jobs::Nodes nodes, const char* score) {
    const pugi::xml_node location = element(
        all(), "rsc_location", "nodes", {{"rsc", clone_id()}, {"resource-discovery", "exclusive"}});
    const pugi::xml_node rule =
        element(location, "rule", "rule", {{"score", score}, {"boolean-op", "or"}});
    for (jobs::Node n = 0; n < s.node_count(); ++n) {
      if (!jobs::has(nodes, n)) continue;
      element(rule, "expression", fmt::format("node-{}", n + 1),
              {{"attribute", "#uname"}, {"operation", "eq"}, {"value", s.name_of(n)}});
    }
  }

  void add_orders(const GuardOrders& orders) {
    for (const auto& [then, action] : orders) {
      element(all(), "rsc_order", fmt::format("{}-{}", action, then),
              {{"first", clone_id()},
               {"first-action", "stop"},
               {"then", then},
               {"then-action", action},
               {"kind", "Optional"},
               {"symmetrical", "false"}});
    }
  }

  void remove_others() {
    for (const pugi::xpath_node& constraint : guard_constraints(cib_)) {
      for (const pugi::xpath_node& one : constraint.node().select_nodes("rule/expression")) {
        if (!kept_.contains(one.node())) one.parent().remove_child(one.node());
      }
      if (!kept_.contains(constraint.node())) all().remove_child(constraint.node());
    }
  }

 private:
  pugi::xml_node all() const { return cib_.child("configuration").child("constraints"); }

  pugi::xml_node element(pugi::xml_node parent, const char* kind, const std::string& name,
                         pacemaker::Attributes attributes) {
    const std::string id = fmt::format("{}.{}", guard_id, name);
    pugi::xml_node found = parent.find_child_by_attribute("id", id.c_str());
    if (!found) found = pacemaker::with_attributes(parent.append_child(kind), {{"id", id}});
    kept_.insert(found);
    return pacemaker::with_attributes(found, attributes);
  }

  pugi::xml_node cib_;
  std::set<pugi::xml_node> kept_;
};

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
  GuardConstraints constraints(cib);
  pugi::xml_node resources = cib.child("configuration").child("resources");
  const pugi::xml_node clone = resources.find_child_by_attribute("id", clone_id().c_str());
  const auto must_stop = [](const CrmResource& r) {
    return r.id.starts_with(guard_id) && r.managed && !r.nodes.empty();
  };
  if (nodes == 0 && std::ranges::any_of(s.schedule().status.internal, must_stop)) {
    // Pacemaker logs an error for a clone that is removed while it runs. The next look removes it.
    constraints.add_nodes(s, listed_nodes(s), "-INFINITY");
  } else if (nodes == 0) {
    resources.remove_child(clone);
  } else {
    const std::string xml = clone ? "" : fmt::format(guard_clone, guard_id);
    (void)resources.append_buffer(xml.data(), xml.size());
    constraints.add_nodes(s, nodes, "0");
    constraints.add_orders(wanted_orders(s));
  }
  constraints.remove_others();
}

}  // namespace xvm::agent
