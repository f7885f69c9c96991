#include "agent/operations/move_forecast.hpp"

#include "agent/crm/cib_values.hpp"
#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/hold_graph.hpp"
#include "agent/pacemaker/marked_attribute.hpp"
#include "agent/pacemaker/move_constraint.hpp"
#include "agent/pacemaker/resource_history.hpp"
#include "agent/pacemaker/side_effects.hpp"

#include <fmt/format.h>

namespace xvm::agent {

void move_in_place(pugi::xml_node cib, const std::string& resource, const std::string& target) {
  add_move_constraint_in_place(cib, resource, target);
  pacemaker::lift_hold_in_place(pacemaker::find_primitive(cib, resource));
}

std::string refusal_of_move(const std::string& resource, const std::string& target,
                            node::Consent consent, const CrmClient& crm) {
  const auto unknown = [&](const std::string& error) {
    return fmt::format(
        "Pacemaker does not tell whether it would reboot {}: {}; nothing was changed. Check the "
        "cluster with crm_mon -1, and try again",
        resource, error);
  };
  const CommandRun present = crm.within(30'000).cib().query();
  if (!present.succeeded()) return unknown(present.note);
  pugi::xml_document document;
  (void)document.load_string(present.output.c_str());
  const pugi::xml_node cib = document.child("cib");
  if (pacemaker::are_independent(cib.child("configuration"))) return {};
  const bool may_migrate = pacemaker::allows_migration(cib.child("configuration"), resource);
  const Schedule without = crm.schedule(present.output);
  // The task first waits for a migration to end, and has a failed one forgotten.
  if (const auto nodes = without.status.active_on(resource); nodes.size() > 1) {
    pacemaker::erase_failures(cib, resource,
                              nodes.front() == target ? nodes.back() : nodes.front());
  }
  move_in_place(cib, resource, target);
  const Schedule with = crm.schedule(pacemaker::to_raw_xml(cib));
  if (!with.trouble.empty()) return unknown(with.trouble);
  std::vector<std::string> effects;
  node::Consent missing;
  for (const ScheduledAction& a : pacemaker::added_shutdowns(without, with)) {
    const bool is_moved = a.subject == resource;
    const bool stops = a.to.empty();
    if (may_shut_down_for_move({is_moved, may_migrate, stops}, consent)) continue;
    (stops ? missing.stop : missing.reboot) = true;
    effects.push_back(fmt::format("{} {}", stops ? "stop" : "reboot", a.subject));
  }
  if (effects.empty()) return {};
  return fmt::format(
      "cannot migrate {} to {}: because of orders, colocations or capacity, Pacemaker would {}; "
      "nothing was changed. To accept that, add{}{}",
      resource, target, fmt::join(effects, ", "), missing.reboot ? " --allow-reboot" : "",
      missing.stop ? " --allow-stop" : "");
}

}  // namespace xvm::agent
