#include "agent/pacemaker/next_transition.hpp"

#include "agent/pacemaker/rule_influence.hpp"
#include "agent/pacemaker/rule_members.hpp"

#include <algorithm>

namespace xvm::agent {
namespace {

bool may_move_partner(pugi::xml_node configuration, const Schedule& plan) {
  if (plan.actions.empty()) return false;
  const std::vector<placement::Rule> rules = pacemaker::rules_that_move_partners(configuration);
  if (rules.empty()) return false;
  const placement::Places after = plan.places_afterwards();
  return std::ranges::any_of(RuleMembers(configuration).expand(rules),
                             [&](const placement::Rule& rule) {
                               return (plan.action_on(rule.resource) != nullptr ||
                                       plan.action_on(rule.partner) != nullptr) &&
                                      is_met(rule, after) == false;
                             });
}

}  // namespace

Schedule with_next_transition(const CrmClient& crm, pugi::xml_node configuration, Schedule first) {
  if (!first.trouble.empty() || !may_move_partner(configuration, first)) return first;
  Schedule next = crm.schedule_after(first.cib);
  if (!next.trouble.empty()) return next;
  for (const ScheduledAction& later : next.actions) {
    if (later.is_of_resource && !later.is_blocked && first.action_on(later.subject) == nullptr)
      first.actions.push_back(later);
  }
  return first;
}

}  // namespace xvm::agent
