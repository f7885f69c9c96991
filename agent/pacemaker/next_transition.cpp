#include "agent/pacemaker/next_transition.hpp"

#include "agent/pacemaker/rule_members.hpp"
#include "agent/pacemaker/rules.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>

namespace xvm::agent {
namespace {

bool breaks_optional_separation(pugi::xml_node configuration, const Schedule& plan) {
  if (plan.actions.empty() || !configuration.select_node("constraints/rsc_colocation[@score < 0]"))
    return false;
  const RuleMembers members(configuration);
  const placement::Places after = plan.places_afterwards();
  return std::ranges::any_of(
      members.expand(pacemaker::read_rules(configuration)), [&](const placement::Rule& rule) {
        return rule.kind == placement::RuleKind::apart && !rule.is_mandatory &&
               (plan.action_on(rule.resource) != nullptr ||
                plan.action_on(rule.partner) != nullptr) &&
               members.is_met(rule, after) == false;
      });
}

Schedule schedule_after(const CrmClient& crm, const std::string& cib) {
  const Descriptor input = text_as_input(cib);
  const Descriptor output = text_as_input("");
  const std::string path = fmt::format("/proc/{}/fd/{}", ::getpid(), output.get());
  const CommandRun run =
      run_command({.program = crm.directory + "/crm_simulate",
                   .words = {"--quiet", "--xml-pipe", "--simulate", "--save-output", path},
                   .timeout_ms = crm.bound_ms,
                   .environment = own_environment(),
                   .kept_bytes = std::size_t{64} * 1024 * 1024,
                   .input = input.get()});
  if (!run.succeeded()) return {.trouble = "crm_simulate: " + run.note};
  std::ifstream saved(path);
  return crm.schedule({std::istreambuf_iterator<char>(saved), {}});
}

}  // namespace

Schedule with_next_transition(const CrmClient& crm, pugi::xml_node configuration, Schedule first) {
  if (!first.trouble.empty() || !breaks_optional_separation(configuration, first)) return first;
  Schedule next = schedule_after(crm, first.cib);
  if (!next.trouble.empty()) return next;
  for (const ScheduledAction& later : next.actions) {
    if (later.is_of_resource && !later.is_blocked && first.action_on(later.subject) == nullptr)
      first.actions.push_back(later);
  }
  return first;
}

}  // namespace xvm::agent
