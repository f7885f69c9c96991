#include "agent/cluster/controller/reservation_resource.hpp"

#include "agent/cluster/controller/needed_clone.hpp"
#include "model/jobs/reservation.hpp"

#include <fmt/format.h>

namespace xvm::agent {
namespace {

std::string reservation_id(const std::string& node) {
  return std::string(reservation_prefix) + node;
}

pugi::xml_node child_called(pugi::xml_node parent, const std::string& id) {
  return parent.find_child_by_attribute("id", id.c_str());
}

void append_xml(pugi::xml_node parent, const std::string& xml) {
  (void)parent.append_buffer(xml.data(), xml.size());
}

// No default of the cluster may apply to it. With critical=false, it moves no instance of a clone.
constexpr const char* reservation_primitive = R"(
<primitive id="{0}" class="ocf" provider="ha-xvm" type="reservation">
  <meta_attributes id="{0}.meta">
    <nvpair id="{0}.role" name="target-role" value="Started"/>
    <nvpair id="{0}.managed" name="is-managed" value="true"/>
    <nvpair id="{0}.critical" name="critical" value="false"/>
    <nvpair id="{0}.priority" name="priority" value="0"/>
  </meta_attributes>
  <operations>
    <op id="{0}.start" name="start" interval="0" timeout="60s" on-fail="stop"/>
    <op id="{0}.stop" name="stop" interval="0" timeout="900s" on-fail="ignore"
        record-pending="true"/>
  </operations>
</primitive>)";

constexpr const char* reservation_locations = R"(
<rsc_location id="{0}.here" rsc="{0}" node="{1}" score="0" resource-discovery="exclusive"/>
<rsc_location id="{0}.only" rsc="{0}" resource-discovery="never">
  <rule id="{0}.rule" score="-INFINITY">
    <expression id="{0}.node" attribute="#uname" operation="ne" value="{1}"/>
  </rule>
</rsc_location>)";

constexpr const char* reservation_dependency = R"(
<rsc_colocation id="{0}.with-{1}" rsc="{0}" with-rsc="{1}" score="INFINITY"/>
<rsc_order id="{0}.after-{1}" first="{1}" then="{0}"/>)";

constexpr const char* reservation_demotion = R"(
<rsc_order id="{0}.demote-{1}" first="{1}" first-action="promote" then="{0}"
           then-action="start" kind="Optional"/>)";

}  // namespace

bool is_reserved(pugi::xml_node configuration, const std::string& node) {
  return !child_called(configuration.child("resources"), reservation_id(node)).empty();
}

jobs::Reservation planned_reservation(const Schedule& schedule, const std::string& node) {
  using enum jobs::Reservation;
  const std::string id = reservation_id(node);
  for (const ScheduledAction& a : schedule.internal_actions) {
    if (a.subject == id && !a.is_blocked) return a.from.empty() ? starting : to_stop;
  }
  for (const CrmResource& seen : schedule.status.internal) {
    if (seen.id == id && seen.is_on(node)) return active;
  }
  return none;
}

void write_reservation(pugi::xml_node cib, const CibSnapshot& s, const jobs::Configuration& next,
                       jobs::Node n) {
  const std::string id = reservation_id(s.name_of(n));
  const pugi::xml_node configuration = cib.child("configuration");
  pugi::xml_node resources = configuration.child("resources");
  pugi::xml_node constraints = configuration.child("constraints");
  if (!next.nodes[n].is_reserved) {
    if (!resources.remove_child(child_called(resources, id))) return;
    const std::string own = fmt::format("*[@rsc='{0}' or @then='{0}']", id);
    for (const pugi::xpath_node& found : constraints.select_nodes(own.c_str()))
      constraints.remove_child(found.node());
    return;
  }
  if (!child_called(resources, id)) {
    append_xml(resources, fmt::format(reservation_primitive, id));
    append_xml(constraints, fmt::format(reservation_locations, id, s.name_of(n)));
  }
  for (jobs::Resource guest = 0; guest < next.resources.size(); ++guest) {
    const jobs::Job& job = next.resources[guest].job;
    if (job.target != n || job.state != jobs::JobState::migrating) continue;
    for (const jobs::Resource r : clones_needed_on(s, guest, n)) {
      const auto [name, is_promotable] = clone_of(s, r);
      if (child_called(constraints, fmt::format("{}.with-{}", id, name))) continue;
      append_xml(constraints, fmt::format(reservation_dependency, id, name));
      if (is_promotable) append_xml(constraints, fmt::format(reservation_demotion, id, name));
    }
  }
}

}  // namespace xvm::agent
