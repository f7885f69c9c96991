#include "agent/pacemaker/migration_targets.hpp"

#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/cib_values.hpp"
#include "agent/pacemaker/move_constraint.hpp"

#include <algorithm>

namespace xvm::agent::pacemaker {
namespace {

// No order, colocation or capacity lets the move of one resource affect another.
bool are_independent(pugi::xml_node configuration) {
  return !has_orders(configuration) &&
         !configuration.child("constraints").child("rsc_colocation") &&
         cluster_option(configuration, "placement-strategy").empty();
}

bool disturbs_others(const Schedule& pinned, const Schedule& unpinned) {
  return std::ranges::any_of(pinned.actions, [&](const ScheduledAction& a) {
    const ScheduledAction* anyway = unpinned.action_on(a.subject);
    const CrmResource* resource = pinned.status.resource(a.subject);
    const bool counts = resource != nullptr && !resource->agent.starts_with("stonith:");
    return counts && !a.from.empty() && (anyway == nullptr || anyway->action != a.action);
  });
}

}  // namespace

std::vector<std::string> migration_targets(const CrmClient& crm, pugi::xml_node cib,
                                           const Schedule& schedule, const std::string& resource) {
  std::vector<std::string> nodes = schedule.nodes_open_to(resource);
  if (are_independent(cib.child("configuration"))) return nodes;
  std::erase_if(nodes, [&](const std::string& node) {
    pugi::xml_document copy;
    add_pin_in_place(copy.append_copy(cib), resource, node);
    const Schedule pinned = crm.schedule(to_raw_xml(copy));
    const ScheduledAction* action = pinned.action_on(resource);
    const bool migrates = action != nullptr && action->migrates() && action->to == node;
    return !migrates || disturbs_others(pinned, schedule);
  });
  return nodes;
}

}  // namespace xvm::agent::pacemaker
