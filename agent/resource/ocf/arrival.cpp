#include "agent/resource/ocf/arrival.hpp"

#include "agent/cluster/ocf/new_hold.hpp"
#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/guest_hold.hpp"
#include "agent/pacemaker/move_constraint.hpp"

#include <fmt/format.h>

namespace xvm::agent::pacemaker {

bool may_plan_anew(const std::string& before, const std::string& after) {
  return node::may_plan_anew({.has_changed = after.empty() || after != before,
                              .has_held_guest = names_hold(after, node::Hold::retry)});
}

std::string secure_arrival(const CrmClient& crm, const std::string& resource,
                           const std::string& source, const std::string& target, bool stays) {
  pugi::xml_document read;
  (void)read.load_string(crm.cib().query().output.c_str());
  const pugi::xml_node cib = read.child("cib");
  const node::Hold hold = hold_of(find_primitive(cib, resource));
  if (is_ours(hold) || hold == node::Hold::foreign) return {};
  const bool has_constraint = !move_constraint_of(cib, resource).empty();
  if (cib) add_pin_in_place(cib, resource, target);
  const Schedule next = crm.schedule(to_raw_xml(cib));
  const ScheduledAction* action = next.action_on(resource);
  const CrmResource* guest = next.status.resource(resource);
  const auto stops = [&next](const std::string& name) {
    const CrmNode* found = next.status.node(name);
    return found != nullptr && found->shutdown;
  };
  const node::ArrivalMove move = node::judge_arrival(
      {.keeps_target = action != nullptr && action->action != "move" && action->to == target,
       .is_disabled = guest != nullptr && guest->disabled,
       .stays = stays,
       .node_stops = stops(source) || stops(target)});
  const bool holds = move == node::ArrivalMove::hold;
  if (move == node::ArrivalMove::none || (!holds && has_constraint)) return {};
  const std::string trouble =
      holds ? take_hold(crm, {resource, node::HoldCause::arrival, target}).error
            : add_pin(crm.cib(), resource, target);
  if (!trouble.empty()) {
    return "the cluster has changed during the migration, and Pacemaker may restart the guest: " +
           trouble;
  }
  return holds ? fmt::format(
                     "the guest runs on {}, where Pacemaker no longer wants it; it is "
                     "unmanaged until the service ha-xvm migrates it again",
                     target)
               : "";
}

}  // namespace xvm::agent::pacemaker
