#include "agent/pacemaker/side_effects.hpp"

#include "agent/crm/cib_values.hpp"
#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/other_agents.hpp"

namespace xvm::agent::pacemaker {

bool are_independent(pugi::xml_node configuration) {
  return !has_orders(configuration) &&
         !configuration.child("constraints").child("rsc_colocation") &&
         cluster_option(configuration, "placement-strategy").empty();
}

std::vector<ScheduledAction> added_shutdowns(const Schedule& without, const Schedule& with) {
  std::vector<ScheduledAction> added;
  for (const ScheduledAction& a : with.actions) {
    const CrmResource* r = a.shuts_down() ? with.status.resource(a.subject) : nullptr;
    if (r == nullptr || !(r->is_guest() || runs_guests(r->agent))) continue;
    const ScheduledAction* anyway = without.action_on(a.subject);
    const bool is_no_worse =
        anyway != nullptr && anyway->shuts_down() && (anyway->to.empty() || !a.to.empty());
    if (!is_no_worse) added.push_back(a);
  }
  return added;
}

}  // namespace xvm::agent::pacemaker
