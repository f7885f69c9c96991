#include "agent/operations/node_operations.hpp"

#include "agent/crm/cib_values.hpp"
#include "agent/operations/guest_operations.hpp"
#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/configured_guests.hpp"
#include "agent/pacemaker/hold_graph.hpp"
#include "agent/pacemaker/marked_attribute.hpp"
#include "agent/pacemaker/migration_targets.hpp"
#include "agent/pacemaker/move_constraint.hpp"
#include "agent/pacemaker/other_agents.hpp"
#include "agent/pacemaker/side_effects.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace xvm::agent {
namespace {

using pacemaker::find_primitive;

constexpr const char* drained_from = "xvm-drained-from";

std::string refusal_of_plan(const DrainOrder& drain) {
  ResourceNames rebooted;
  ResourceNames stopped;
  for (const LeavingGuest& guest : drain.plan.guests) {
    // One that is shut down for a node where it cannot boot may stay off.
    const bool stops =
        guest.how == Leaving::ends || (guest.how == Leaving::boots && !guest.lacks.empty());
    if (may_drain(guest.how == Leaving::boots, stops, drain.consent)) continue;
    (stops ? stopped : rebooted).push_back(guest.resource);
  }
  if (!stopped.empty()) {
    return fmt::format(
        "no other node can run {}; nothing was changed. Make room, or add --allow-stop",
        fmt::join(stopped, ", "));
  }
  if (rebooted.empty()) return {};
  return fmt::format(
      "the drain would reboot {}; nothing was changed. To accept that, add --allow-reboot",
      fmt::join(rebooted, ", "));
}

bool is_as_planned(const DrainOrder& drain, const CrmClient& crm, pugi::xml_node cib) {
  return !drain.moves ||
         foresee_leaving(drain.plan.node, crm, pacemaker::to_raw_xml(cib)).moves == drain.moves;
}

// `cib` has the standby.
std::string refusal_for_unmanaged_guest(const ClusterOperation& operation, pugi::xml_node cib) {
  if (std::ranges::all_of(operation.cluster().resources, &CrmResource::managed)) return {};
  pacemaker::HoldGraph holds(cib, {.status = operation.cluster()});
  if (std::string error = holds.forecast_release(operation.crm()); !error.empty()) return error;
  const node::DependencyGraph graph = holds.graph();
  for (std::size_t i = 0; i < graph.resources.size(); ++i) {
    const auto guest = unmanaged_guest_on(graph, graph.resources[i]);
    if (!guest || graph.resources[i].hold == node::Hold::dependency) continue;
    return fmt::format(
        "Pacemaker would stop {0} under {1}, which is unmanaged, blocked or in maintenance; "
        "nothing was changed. See xvm status {1}",
        holds.id_at(i), holds.id_at(*guest));
  }
  return {};
}

ResourceNames resources_on(const CrmStatus& cluster, const std::string& node) {
  ResourceNames names;
  for (const CrmResource& resource : cluster.resources) {
    if (resource.is_on(node)) names.push_back(resource.id);
  }
  return names;
}

// The guests to wait for. A slow shutdown elsewhere is no concern of a drain's.
ResourceNames unless_shutting_down(const ClusterOperation& operation) {
  ResourceNames guests = operation.guests();
  std::erase_if(guests,
                [&](const std::string& guest) { return operation.job_of(guest).shuts_down(); });
  return guests;
}

using NodesByGuest = std::map<std::string, std::vector<std::string>>;

bool awaits_retry(const ClusterOperation& operation, const std::string& resource) {
  return operation.status_of(resource).hold == node::Hold::retry;
}

// Pacemaker's choice comes last, and alone not at all: it is the likeliest to have just failed.
NodesByGuest targets_of_held_guests(const ClusterOperation& operation, const std::string& node) {
  ResourceNames held = resources_on(operation.cluster(), node);
  std::erase_if(held, [&](const std::string& resource) {
    return !awaits_retry(operation, resource) ||
           operation.status_of(resource).constraint == node::Constraint::foreign;
  });
  if (held.empty()) return {};
  pugi::xml_document copy;
  const pugi::xml_node cib = copy.append_copy(operation.cib());
  for (const std::string& resource : held)
    pacemaker::lift_hold_in_place(find_primitive(cib, resource));
  const Schedule next = operation.forecast(cib, ScheduleDetail::scores);
  NodesByGuest targets;
  for (const std::string& resource : held) {
    std::vector<std::string> nodes =
        pacemaker::migration_targets(operation.crm(), cib, next, resource);
    const ScheduledAction* action = next.action_on(resource);
    if (action == nullptr || nodes.size() < 2) continue;
    if (std::erase(nodes, action->to) > 0) nodes.push_back(action->to);
    targets[resource] = std::move(nodes);
  }
  return targets;
}

// By name, since Pacemaker's choice shifts as other guests move. The service does the same, but may
// be late or in a long pause.
void try_other_nodes(ClusterOperation& operation, const std::string& node,
                     const ResourceNames& guests) {
  NodesByGuest untried;
  for (std::size_t round = 0; operation.outcome.error.empty(); ++round) {
    // A guest that is ordered after another one first fails when that has moved.
    untried.merge(targets_of_held_guests(operation, node));
    bool has_tried = false;
    for (auto& [resource, nodes] : untried) {
      if (nodes.empty() || !awaits_retry(operation, resource)) continue;
      has_tried = true;
      const TaskResult end = operation.run(begin_task(node::Task::retry_migration, {.attempt = 1}),
                                           resource, nodes.front());
      // A service may have ended the hold first, or removed the pin of a guest that was still held.
      const bool was_sent_there = end.run.alternative != 0 && is_ours(end.run.status.constraint);
      if (was_sent_there || round >= 2 * operation.cluster().nodes.size())
        nodes.erase(nodes.begin());
    }
    if (!has_tried) return;
    operation.settle(guests);
  }
}

bool has_failed_to_leave(const ClusterOperation& operation, const std::string& resource) {
  return is_ours(operation.status_of(resource).hold) ||
         operation.job_of(resource).state == jobs::JobState::failed;
}

void reboot_held_guests(ClusterOperation& operation, const DrainOrder& drain,
                        const OperationOrder& order) {
  for (const std::string& resource : resources_on(operation.cluster(), drain.plan.node)) {
    if (operation.job_of(resource).is_cancelled) continue;
    const std::string home =
        has_failed_to_leave(operation, resource) ? drain.find_home(resource) : "";
    if (home.empty()) continue;
    order.tell(fmt::format("{}: cannot migrate; rebooting it on {}", resource, home));
    const std::string error = restart_guest(resource, home, order).error;
    operation.outcome.warnings.push_back(error.empty() ? resource + " was rebooted" : error);
  }
}

// After a start by another agent it was. Ours may have found the guest running.
bool was_rebooted(const ClusterOperation& operation, const DrainOrder& drain,
                  const std::string& resource) {
  const CrmResource* seen = operation.cluster().resource(resource);
  if (seen == nullptr || !(seen->is_guest() || pacemaker::runs_guests(seen->agent))) return false;
  const pugi::xml_node last =
      operation.cib()
          .child("status")
          .find_child_by_attribute("node_state", "uname", operation.node_of(resource).c_str())
          .first_element_by_path("lrm/lrm_resources")
          .find_child_by_attribute("id", resource.c_str())
          .find_child_by_attribute("id", (resource + "_last_0").c_str());
  return std::string_view(last.attribute("operation").value()) == "start" &&
         (!seen->is_guest() || drain.has_booted(resource));
}

void report_drain(ClusterOperation& operation, const DrainOrder& drain,
                  const ResourceNames& guests) {
  const std::string& node = drain.plan.node;
  const ResourceNames left = resources_on(operation.cluster(), node);
  for (const LeavingGuest& guest : drain.plan.guests) {
    if (std::ranges::count(left, guest.resource) > 0) continue;
    if (guest.how != Leaving::ends && operation.node_of(guest.resource).empty()) {
      operation.report_trouble(guest.resource, "it has not started on another node");
    } else {
      operation.report(guest.resource);
    }
    const std::string warning = guest.resource + " was rebooted";
    if (std::ranges::count(operation.outcome.warnings, warning) == 0 &&
        was_rebooted(operation, drain, guest.resource))
      operation.outcome.warnings.push_back(warning);
  }
  for (const std::string& resource : left) {
    const bool is_guest = std::ranges::count(guests, resource) > 0;
    const node::ResourceStatus s = operation.status_of(resource);
    const bool is_last = operation.drain_of(node).exists() && s.is_managed;
    if (is_last && !is_guest) continue;
    const char* why = has_failed_to_leave(operation, resource)
                          ? "it waits for a migration that works"
                      : s.hold == node::Hold::dependency ? "it stays with a guest that is held"
                      : is_last ? "it is moved or shut down last, when nothing blocks the drain"
                      : s.is_managed ? "Pacemaker has not moved it"
                                     : "it is unmanaged, blocked or in maintenance";
    is_guest ? operation.report_trouble(resource, why) : operation.report(resource, why);
    if (!is_guest) operation.outcome.resources.back().node = node;  // a clone has several
  }
  const CrmNode* now = operation.cluster().node(node);
  const bool is_draining = operation.drain_of(node).exists();
  operation.outcome.needs_attention |= is_draining;
  if (is_draining) operation.outcome.planned.clear();
  if (now != nullptr && now->is_online() && !now->standby && !is_draining) {
    operation.outcome.needs_attention = true;
    operation.outcome.planned.clear();
    operation.outcome.summary = node + " was taken out of standby meanwhile: NOT safe to reboot.";
    return;
  }
  if (left.empty() && drain.costs_quorum) {
    operation.outcome.needs_attention = true;
    operation.outcome.summary =
        node +
        " runs no cluster resource, but is NOT safe to reboot until quorum no longer needs it.";
    return;
  }
  const bool reboot_may_help =
      !drain.consent.reboot && std::ranges::any_of(left, [&](const std::string& resource) {
        return has_failed_to_leave(operation, resource);
      });
  operation.outcome.summary =
      left.empty() && !is_draining
          ? fmt::format("{0} runs no cluster resource: safe to reboot. Afterwards: xvm undrain {0}",
                        node)
          : fmt::format(
                "{0} {2}, but NOT safe to reboot. Correct the cause and repeat "
                "xvm drain {0}, {1}or give up with xvm undrain {0}",
                node, reboot_may_help ? "add --allow-reboot, " : "",
                is_draining ? "is closed to new guests" : "is in standby");
}

// All at once, or else one by one. Returns those that cannot return without a reboot of some guest.
ResourceNames pin_live_returns(const ClusterOperation& operation, pugi::xml_node cib,
                               const ResourceNames& guests, const std::string& node) {
  if (guests.empty()) return {};
  const Schedule anyway = operation.forecast(cib);
  const auto try_pins = [&](const ResourceNames& some) {
    pugi::xml_document copy;
    const pugi::xml_node trial = copy.append_copy(cib);
    for (const std::string& resource : some) add_pin_in_place(trial, resource, node);
    const Schedule next = operation.forecast(trial);
    if (!next.trouble.empty() || !pacemaker::added_shutdowns(anyway, next).empty()) return false;
    for (const std::string& resource : some) add_pin_in_place(cib, resource, node);
    return true;
  };
  ResourceNames staying;
  ResourceNames live;
  ConfiguredGuests configured = configured_guests(cib.child("configuration"));
  for (const std::string& resource : guests) {
    (configured[resource].values["failover"] == "normal" ? staying : live).push_back(resource);
  }
  if (try_pins(live)) return staying;
  for (const std::string& resource : live) {
    if (!try_pins({resource})) staying.push_back(resource);
  }
  return staying;
}

// Returns the guests that have got a job.
ResourceNames replace_pins_by_jobs(const CibSnapshot& s, pugi::xml_node cib,
                                   const ResourceNames& guests, const std::string& node) {
  ResourceNames returning;
  jobs::Configuration next = s.configuration;
  for (const std::string& resource : guests) {
    const pugi::xml_node pin = move_constraint_of(cib, resource);
    const auto r = s.find(resource);
    if (!r || !pin || move_constraint_of(s.cib(), resource)) continue;
    const jobs::Submission verdict = submit_return(s, next, *r, s.node_called(node));
    if (verdict != jobs::Submission::by_pacemaker) pin.parent().remove_child(pin);
    if (verdict == jobs::Submission::queued) returning.push_back(resource);
  }
  s.write(cib, next);
  return returning;
}

// Its host may be booting, and this command may run on it. Returns why it is no member.
std::string await_member(const std::string& node, OperationOrder order) {
  order.timeout_s = std::min<std::int64_t>(order.timeout_s, 300);
  ClusterOperation operation(order);
  const auto is_over = [&] {
    const CrmNode* seen = operation.cluster().node(node);
    return seen == nullptr ||
           (seen->is_member() && !seen->shutdown && pacemaker::may_act(operation.cib()));
  };
  if (operation.read() && is_over()) return {};
  order.tell("waiting for " + node + " to join the cluster");
  if (operation.follow({}, is_over)) return {};
  return node + " has not joined the cluster: start Pacemaker there, or add --stay";
}

// While a clone starts on one node, the drain of another would reboot the guests that need it.
bool starts_resources_on(const ClusterOperation& operation, const std::string& node) {
  return operation.is_busy_with(resources_on(operation.cluster(), node)) ||
         std::ranges::any_of(operation.forecast(operation.cib()).actions,
                             [&](const ScheduledAction& a) {
                               return a.is_of_resource && !a.is_blocked && a.to == node;
                             });
}

// The name of the wrong node must not look like success.
std::string end_of_standby(const CrmStatus& before, const std::string& node) {
  std::vector<std::string> in_standby;
  for (const CrmNode& one : before.nodes) {
    if (one.standby) in_standby.push_back(one.name);
  }
  if (!before.is_member(node) || std::ranges::count(in_standby, node) > 0)
    return node + " is no longer in standby.";
  if (in_standby.empty()) return node + " was not in standby.";
  return fmt::format("{} was not in standby. In standby: {}.", node, fmt::join(in_standby, ", "));
}

}  // namespace

std::string await_settled_guests(const OperationOrder& order) {
  ClusterOperation operation(order);
  if (!order.is_dry_run && !order.does_not_wait && operation.read())
    operation.settle(unless_shutting_down(operation));
  return operation.outcome.error;
}

Outcome drain_node(const DrainOrder& drain, const OperationOrder& order) {
  if (std::string refusal = refusal_of_plan(drain); !refusal.empty())
    return {.error = std::move(refusal)};
  const std::string& node = drain.plan.node;
  ClusterOperation operation(order);
  if (drain.costs_quorum)
    operation.outcome.warnings.push_back("without " + node +
                                         " the cluster loses quorum, and may stop all guests");
  ResourceNames guests;
  const auto note_homes = [&](pugi::xml_node cib) {
    // The write is conditional on this very configuration, so of two drains only one passes.
    if (!order.is_dry_run && !is_as_planned(drain, order.crm, cib))
      return std::string(outdated_plan);
    guests = unless_shutting_down(operation);
    for (const std::string& resource : guests) {
      const pugi::xml_node primitive = find_primitive(cib, resource);
      const bool has_home = !pacemaker::own_meta(primitive, drained_from).empty();
      if (operation.node_of(resource) == node && !has_home)
        pacemaker::set_meta(primitive, drained_from, node);
    }
    return std::string();
  };
  const auto set_standby = [&](pugi::xml_node cib) {
    const std::string refusal = pacemaker::set_standby(cib, node, true);
    return refusal.empty() ? refusal_for_unmanaged_guest(operation, cib) : refusal;
  };
  const bool waits = operation.change(
      note_homes, set_standby, [&](const CibSnapshot& s, jobs::Configuration& next) {
        return submit_drain(s, next, s.node_called(node), {.consent = drain.consent});
      });
  if (!operation.outcome.error.empty() || order.is_dry_run) return operation.outcome;
  // A drain that is repeated tries again at once.
  for (const LeavingGuest& guest : drain.plan.guests) {
    if (guest.how != Leaving::stays && is_ours(operation.status_of(guest.resource).hold))
      (void)operation.run(begin_task(node::Task::release_hold), guest.resource);
  }
  if (!waits) return operation.outcome;
  const auto is_idle = [&] {
    return !operation.drain_of(node).is_under_way() &&
           !operation.is_busy_with(resources_on(operation.cluster(), node)) &&
           !operation.is_busy_with(guests);
  };
  if (operation.follow(guests, is_idle)) operation.settle(guests);
  if (operation.outcome.error.empty()) try_other_nodes(operation, node, guests);
  if (operation.outcome.error.empty() && drain.consent.reboot)
    reboot_held_guests(operation, drain, order);
  if (operation.outcome.error.empty() && operation.follow(guests, is_idle))
    operation.settle(guests);
  report_drain(operation, drain, guests);
  return operation.outcome;
}

std::string drain_before_shutdown(const std::string& node, const OperationOrder& order) {
  // Pacemaker's stop must not wait for a cluster that has not formed.
  const auto status = order.crm.status();
  if (!status || !status->is_member(node) || status->is_quorate != true) return {};
  ClusterOperation operation(order);
  const bool drains = operation.submit([&](const CibSnapshot& s, jobs::Configuration& next) {
    return submit_drain(s, next, s.node_called(node),
                        {.is_for_shutdown = true, .consent = {true, true}});
  });
  const auto is_over = [&] {
    return !operation.drain_of(node).is_under_way() || !operation.snapshot().is_quorate;
  };
  if (drains) (void)operation.follow({}, is_over);
  return operation.outcome.error;
}

Outcome undrain_node(const std::string& node, bool guests_stay, const OperationOrder& order) {
  ClusterOperation operation(order);
  // First of all, or this would wait for the drain's migrations.
  const bool was_draining = operation.submit([&](const CibSnapshot& s, jobs::Configuration& next) {
    if (!s.is_draining(s.node_called(node))) return jobs::Submission::by_pacemaker;
    cancel_drain(next, s.node_called(node));
    return jobs::Submission::queued;
  });
  operation.outcome.error.clear();
  if (!guests_stay && !order.is_dry_run) {
    if (std::string absence = await_member(node, order); !absence.empty())
      return {.error = std::move(absence)};
    if (!operation.follow({},
                          [&] { return !operation.is_busy_with(unless_shutting_down(operation)); }))
      return operation.outcome;
  }
  if (!operation.read()) return operation.outcome;
  const std::string summary = was_draining ? node + " is no longer being drained."
                                           : end_of_standby(operation.cluster(), node);
  if (!order.is_dry_run && operation.cluster().is_member(node))
    (void)order.crm.clear_transient_standby(node);
  ResourceNames away;
  ResourceNames returning;
  ResourceNames staying;
  const bool waits = operation.change([&](pugi::xml_node cib) {
    away.clear();
    for (const std::string& resource : operation.guests()) {
      const pugi::xml_node primitive = find_primitive(cib, resource);
      if (pacemaker::own_meta(primitive, drained_from) != node) continue;
      pacemaker::set_meta(primitive, drained_from, "");
      const std::string place = operation.node_of(resource);
      if (!guests_stay && !place.empty() && place != node) away.push_back(resource);
    }
    std::string refusal = pacemaker::set_standby(cib, node, false);
    if (refusal.empty()) staying = pin_live_returns(operation, cib, away, node);
    returning.clear();
    if (refusal.empty() && !order.is_dry_run)
      returning = replace_pins_by_jobs(operation.snapshot_with_services(), cib, away, node);
    return refusal;
  });
  for (const std::string& resource : returning)
    operation.outcome.planned.push_back({resource, "migrate", node});
  for (const std::string& resource : staying) {
    std::erase(away, resource);
    operation.outcome.warnings.push_back(
        fmt::format("{0} stays on {1}, because its return needs a reboot: xvm migrate {0} {2}",
                    resource, operation.node_of(resource), node));
  }
  if (!waits) return operation.outcome;
  operation.settle(unless_shutting_down(operation));
  if (operation.outcome.error.empty())
    (void)operation.follow({}, [&] { return !starts_resources_on(operation, node); });
  for (const std::string& resource : away) {
    if (operation.node_of(resource) == node) {
      operation.report(resource);
    } else {
      operation.report_trouble(
          resource, fmt::format("it has not returned; try xvm migrate {} {}", resource, node));
    }
  }
  operation.outcome.summary = summary;
  return operation.outcome;
}

}  // namespace xvm::agent
