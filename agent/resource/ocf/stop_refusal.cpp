#include "agent/resource/ocf/stop_refusal.hpp"

#include "agent/cluster/ocf/configured_guests.hpp"
#include "agent/cluster/ocf/held_guest.hpp"
#include "agent/cluster/ocf/new_hold.hpp"
#include "agent/cluster/ocf/parameters.hpp"
#include "agent/cluster/ocf/running_parameters.hpp"
#include "agent/guest/control/cluster.hpp"
#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/cib_values.hpp"
#include "agent/pacemaker/guest_hold.hpp"
#include "agent/pacemaker/hold_graph.hpp"
#include "agent/pacemaker/job_mark.hpp"
#include "agent/pacemaker/resource_history.hpp"
#include "agent/resource/ocf/capacity_repair.hpp"
#include "model/node/stop_refusal.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace xvm::agent::pacemaker {
namespace {

// A stop has the parameters with which the guest runs.
bool has_changed_identity(pugi::xml_node cib, const AgentCall& call) {
  const ConfiguredGuest now = configured_guests(cib.child("configuration"))[call.resource];
  return !now.depends_on_rule && needs_restart(call.values, now.values);
}

node::Fate fate_in(const Schedule& schedule, const std::string& resource) {
  const ScheduledAction* action = schedule.action_on(resource);
  if (action == nullptr) return node::Fate::stays;
  return action->migrates() ? node::Fate::migrates : node::Fate::shuts_down;
}

bool displaces_guest(const Schedule& schedule) {
  return std::ranges::any_of(schedule.actions, [&](const ScheduledAction& stop) {
    const CrmResource* guest = schedule.status.resource(stop.subject);
    const auto takes_its_place = [&](const ScheduledAction& start) {
      return start.from.empty() && start.to == stop.from && !start.is_blocked;
    };
    return guest != nullptr && guest->is_guest() && !guest->failed && !guest->disabled &&
           stop.shuts_down() && stop.to != stop.from &&
           std::ranges::any_of(schedule.actions, takes_its_place);
  });
}

Schedule forecast_without_failures(const CrmClient& crm, pugi::xml_node cib,
                                   const RunningStop& stop) {
  pugi::xml_document copy;
  const pugi::xml_node clean = copy.append_copy(cib);
  erase_failures(clean, stop.call.resource, stop.node, stop.silent);
  lift_hold_in_place(find_primitive(clean, stop.call.resource));
  Schedule next = crm.schedule(to_raw_xml(clean));
  if (fate_in(next, stop.call.resource) == node::Fate::shuts_down &&
      lift_health_bans(clean.child("configuration")))
    next = crm.schedule(to_raw_xml(clean));
  return next;
}

bool is_held_with_other(pugi::xml_node cib, const std::string& resource) {
  const Dependencies found = read_dependencies(cib.child("configuration"));
  return node::follows_held_guest(found.all, found.position_of(resource),
                                  [&](std::size_t r) { return hold_of(found.primitives.at(r)); });
}

bool has_own_traces(const CrmClient& crm, pugi::xml_node cib, const std::string& resource) {
  const Schedule now = crm.schedule(to_raw_xml(cib));
  const CrmResource* guest = now.status.resource(resource);
  return guest == nullptr || has_traces(cib, now.status, *guest);
}

bool is_blocked_in(const Schedule& schedule, const RunningStop& stop) {
  const CrmResource* guest = schedule.status.resource(stop.call.resource);
  return guest != nullptr && guest->blocked && schedule.status.is_member(stop.node);
}

// Pacemaker logs no reason for such a stop.
void record_if_displaced(pugi::xml_node cib, const Schedule& next, const RunningStop& stop,
                         const std::string& state_folder) {
  const std::string& resource = stop.call.resource;
  HoldGraph holds(cib, next);
  holds.find_displaced(next);
  if (!holds.resource(resource).is_overfilled_if_held) return;
  record_not_held(state_folder, resource, stop.node,
                  holds.explain({node::HoldCost::overfills, holds.position_of(resource)}));
}

}  // namespace

bool may_refuse_stop(const CrmStatus& status, const std::string& resource) {
  const CrmResource* guest = status.resource(resource);
  return node::refuses_stop(
      {.without_failures = node::Fate::stays,
       .is_requested = guest == nullptr || guest->disabled || guest->deleted});
}

Refusal refuse_stop(const CrmClient& crm, const RunningStop& stop) {
  const std::string& resource = stop.call.resource;
  const CommandRun read = crm.cib().query();
  pugi::xml_document document;
  if (!read.succeeded() || !document.load_string(read.output.c_str())) {
    return {CallOutcome::unknown, "Pacemaker does not answer: " + read.note};
  }
  const pugi::xml_node cib = document.child("cib");
  const pugi::xml_node primitive = find_primitive(cib, resource);
  const pugi::xml_node record = pending_stop(cib, resource, stop.node);
  if (!primitive) return {};
  Schedule next = forecast_without_failures(crm, cib, stop);
  if (fate_in(next, resource) == node::Fate::shuts_down &&
      repair_capacity(crm, cib, next.status.places()))
    next = forecast_without_failures(crm, cib, stop);
  if (!next.trouble.empty()) return {CallOutcome::unknown, next.trouble};
  const Settings settings = take_parameters(stop.call.values).settings;
  const Config& config = settings.config;
  const CrmNode* self = next.status.node(stop.node);
  node::StopOrder order{.without_failures = fate_in(next, resource),
                        .is_requested = !may_refuse_stop(next.status, resource) ||
                                        resources_without_ticket(cib).contains(resource),
                        .is_quorate = may_act(cib),
                        .node_stops = self == nullptr || self->shutdown ||
                                      host_goes_down(stop.systemctl) ||
                                      pacemaker_stops(stop.systemctl),
                        .stays = node::stays_on_failure(config.failover, config.on_migrate_fail),
                        .has_failed_migration = has_failed_migration(cib, resource),
                        .was_failed_by_hand = was_failed_by_hand(record.parent()),
                        .needs_restart = has_changed_identity(cib, stop.call),
                        .is_recorded = !record.empty(),
                        .is_held_with_other = is_held_with_other(cib, resource),
                        .displaces_other = displaces_guest(next)};
  if (order.displaces_other) order.has_traces = has_own_traces(crm, cib, resource);
  if (!node::refuses_stop(order)) {
    if (!order.is_requested) record_if_displaced(cib, next, stop, settings.state_folder);
    return {.note = order.is_recorded
                        ? "the stop is not only due to the guest's own failed actions"
                        : "Pacemaker has no record of this stop, so it cannot be refused"};
  }
  std::string cause = failed_action(cib, resource);
  if (cause.empty())
    cause = "Pacemaker wanted to restart it, although none of its actions had failed";
  const pugi::xml_node operation = block_in_place(primitive, stop.call.timeout_ms.value_or(0));
  with_attributes(record, {{"op-status", "0"}, {"rc-code", "1"}, {"call-id", "1000000000"}});
  const Schedule failed = crm.schedule(to_raw_xml(cib));
  if (!failed.trouble.empty()) return {CallOutcome::unknown, failed.trouble};
  order.can_block = is_blocked_in(failed, stop);
  if (!node::refuses_stop(order)) return {.note = "the stop's own on-fail does not let it refuse"};
  HoldResult hold = take_hold(crm, {resource, node::HoldCause::refused_stop, stop.node});
  if (hold.is_unsafe) {
    record_not_held(settings.state_folder, resource, stop.node, hold.error);
    return {.note = std::move(hold.error)};
  }
  std::string trouble = hold.error.empty() ? write_refusal(crm.cib(), operation) : hold.error;
  if (!trouble.empty()) return {CallOutcome::unknown, std::move(trouble)};
  // A tool such as pcs may write back a configuration that it read without our on-fail. Pacemaker
  // records no result of an action during which it was told to refresh, and replies only after it.
  (void)crm.within(std::min(crm.bound_ms, 3'000U)).refresh_on(resource, stop.node);
  return {CallOutcome::ok, std::move(cause)};
}

}  // namespace xvm::agent::pacemaker
