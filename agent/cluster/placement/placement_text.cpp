#include "agent/cluster/placement/placement_text.hpp"

#include "agent/cluster/placement/free_room.hpp"
#include "agent/pacemaker/cib_values.hpp"
#include "agent/pacemaker/rule_members.hpp"
#include "agent/pacemaker/rules.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace xvm::agent {

using placement::RuleKind;

std::vector<std::string> reasons_for_place(const std::string& resource,
                                           pugi::xml_node configuration, const CrmStatus& status) {
  std::vector<std::string> reasons;
  const placement::Places places = status.places();
  const RuleMembers members(configuration);
  for (const placement::Rule& rule : pacemaker::read_rules(configuration)) {
    if (rule.kind == RuleKind::after && rule.is_mandatory && rule.resource == resource &&
        status.resource(rule.partner) != nullptr && !places.contains(rule.partner))
      reasons.push_back(pacemaker::describe(rule) + ", which is off");
    if (rule.kind == RuleKind::after || std::ranges::count(members.bound_by(rule), resource) == 0)
      continue;
    reasons.push_back(members.describe(rule) +
                      (members.is_met(rule, places) == false ? " (not met)" : ""));
  }
  const std::vector<std::string> active = status.active_on(resource);
  if (active.size() != 1) return reasons;
  for (const CrmNode& node : status.nodes) {
    if (node.name == active.front() || !node.can_be_hypervisor) continue;
    const char* why = !node.is_member()                       ? " is offline"
                      : !node.takes_resources()               ? " is in standby or maintenance"
                      : status.is_banned(resource, node.name) ? " has seen it fail too often"
                                                              : nullptr;
    if (why != nullptr) reasons.push_back(node.name + why);
  }
  std::string lack = FreeRoom(configuration).lack_on(status.online_hosts(), resource, places);
  if (!lack.empty()) reasons.push_back(std::move(lack));
  const std::string stickiness =
      pacemaker::CibValues(configuration,
                           pacemaker::with_id(configuration.child("resources"), resource))
          .meta("resource-stickiness");
  if (!stickiness.empty() && stickiness != "0") {
    reasons.push_back(
        fmt::format("it stays on {}, where it last started or arrived (resource-stickiness={})",
                    active.front(), stickiness));
  }
  return reasons;
}

}  // namespace xvm::agent
