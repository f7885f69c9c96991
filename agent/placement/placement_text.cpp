#include "agent/placement/placement_text.hpp"

#include "agent/crm/cib_edit.hpp"
#include "agent/crm/cib_values.hpp"
#include "agent/crm/lost_node.hpp"
#include "agent/crm/placement_edits.hpp"
#include "agent/crm/rules.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace xvm::agent {

using placement::RuleKind;

std::string lack_of_room(const std::string& resource, const placement::Capacity& capacity,
                         const CrmStatus& status, const placement::Places& places) {
  std::set<std::string> open;
  for (const CrmNode& node : status.nodes) {
    const bool has_it = places.contains(resource) && places.at(resource).contains(node.name);
    if (node.is_member() && node.takes_resources() && !has_it) open.insert(node.name);
  }
  std::vector<std::string> left;
  for (const auto& [node, mib] : nodes_without_room(resource, open, capacity, places))
    left.push_back(fmt::format("{} has {} MiB left", node, mib));
  if (left.empty()) return {};
  std::string need;
  for (const auto& [pool, mib] : capacity.needs.at(resource)) {
    if (pool == placement::memory_name) need = fmt::format("{} MiB", mib);
    if (pool.starts_with(placement::huge_pages_prefix))
      need = fmt::format("{} MiB of huge pages", mib);
  }
  return fmt::format("it needs {}, and {}", need, fmt::join(left, ", "));
}

std::vector<std::string> warnings_of_node_loss(const CrmClient& crm, const std::string& cib) {
  pugi::xml_document document;
  (void)pacemaker::load_cib(document, cib);
  const placement::Capacity capacity =
      pacemaker::read_capacity(pacemaker::configuration_of(document));
  std::vector<std::string> warnings;
  if (!capacity.settings) return warnings;
  for (const auto& [node, input] : cib_after_each_loss(cib)) {
    const Schedule loss = crm.schedule(input);
    placement::Places places = loss.places_afterwards();
    std::vector<std::string> down;
    for (const CrmResource& r : loss.status.resources) {
      if (!r.disabled && places[r.id].empty() &&
          !lack_of_room(r.id, capacity, loss.status, places).empty())
        down.push_back(r.id);
    }
    if (down.empty()) continue;
    warnings.push_back(
        fmt::format("if {} fails, there is no room for {}", node, fmt::join(down, ", ")));
  }
  return warnings;
}

std::optional<bool> is_met(const placement::Rule& rule, const placement::Places& places) {
  const auto nodes_of = [&](const std::string& id) {
    return places.contains(id) ? places.at(id) : std::set<std::string>();
  };
  const std::set<std::string> own = nodes_of(rule.resource);
  const std::set<std::string> named =
      rule.has_partner() ? nodes_of(rule.partner) : std::set(rule.nodes.begin(), rule.nodes.end());
  if (own.size() != 1 || named.empty() || rule.kind == RuleKind::after ||
      rule.kind == RuleKind::other)
    return std::nullopt;
  return named.contains(*own.begin()) !=
         (rule.kind == RuleKind::apart || rule.kind == RuleKind::avoid);
}

std::vector<std::string> reasons_for_place(const std::string& resource,
                                           pugi::xml_node configuration, const CrmStatus& status) {
  std::vector<std::string> reasons;
  const placement::Places places = status.places();
  const std::vector<std::string> names = status.with_groups(resource);
  for (const placement::Rule& rule : pacemaker::read_rules(configuration)) {
    if (rule.kind == RuleKind::after ||
        std::ranges::none_of(names, [&](const std::string& id) { return rule.is_about(id); }))
      continue;
    reasons.push_back(pacemaker::describe(rule) +
                      (is_met(rule, places) == false ? " (not met)" : ""));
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
  std::string lack =
      lack_of_room(resource, pacemaker::read_capacity(configuration), status, places);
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
