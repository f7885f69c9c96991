#include "agent/command/operations/guest_operations.hpp"

#include "agent/cluster/controller/capacity_view.hpp"
#include "agent/cluster/ocf/other_agents.hpp"
#include "agent/cluster/placement/free_room.hpp"
#include "agent/command/operations/plan_text.hpp"
#include "agent/pacemaker/guest_flag.hpp"
#include "agent/pacemaker/marked_attribute.hpp"
#include "agent/pacemaker/placement_edits.hpp"
#include "agent/pacemaker/release_mark.hpp"
#include "model/placement/overfill.hpp"
#include "model/text/foreign_text.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace xvm::agent {
namespace {

using jobs::Command;

std::string unmanaged_problem(const std::string& resource) {
  return fmt::format("it is unmanaged, blocked or in maintenance; see xvm status {}", resource);
}

bool is_left_alone(const GuestStatus& s) { return !s.is_managed && !is_set_by_us(s.hold); }

void clear_failures(const CibSnapshot& s, const CrmStatus& now, const std::string& resource,
                    const CrmClient& crm) {
  const auto r = s.find(resource);
  for (const CrmHistory& h : now.history) {
    if (!r || h.resource != resource || !h.is_banned) continue;
    if (s.resources[*r].nodes != 0) {
      (void)crm.within(20'000).clear_fail_count(resource, h.node);
      continue;
    }
    if (may_retry_start(s, *r)) (void)crm.refresh(resource);
    return;
  }
}

void report_running(ClusterOperation& operation, const std::string& resource) {
  const CrmResource* seen = operation.cluster().resource(resource);
  if (seen != nullptr && !seen->nodes.empty() && !seen->failed) {
    return is_flagged(operation.snapshot().cib(), resource) ? operation.report_trouble(resource, "")
                                                            : operation.report(resource);
  }
  if (operation.status_of(resource).is_disabled && !operation.status_of(resource).is_restarting)
    return operation.report(resource, "its resource is disabled; see xvm history");
  operation.report_trouble(resource, "Pacemaker does not start it; see xvm check " + resource);
}

bool change_maintenance(ClusterOperation& operation, const ResourceNames& guests, bool is_on,
                        node::Consent consent) {
  operation.set_editor([guests, is_on](const CibSnapshot& s) {
    placement::MemoryFacts facts = memory_facts(s, {});
    for (const std::string& guest : guests) facts.unmanaged_guests.erase(guest);
    if (is_on) facts.unmanaged_guests.insert(guests.begin(), guests.end());
    return reserve_unmanaged(pacemaker::read_capacity(s.cib().child("configuration")), facts);
  });
  const Command command = is_on ? Command::begin_maintenance : Command::end_maintenance;
  return operation.apply({.command = command, .consent = consent}, guests);
}

// Nobody has monitored them, so they may have been stopped, started or moved.
GuestLocations locate_unmonitored(const ClusterOperation& operation, ResourceNames guests,
                                  const OperationOrder& order) {
  std::erase_if(guests, [&](const auto& id) { return !is_left_alone(operation.status_of(id)); });
  GuestLocations locations = guests.empty() ? GuestLocations{} : order.locate(guests);
  const std::vector<std::string> all = operation.cluster().node_names();
  for (const std::string& guest : guests)
    locations.try_emplace(guest, GuestLocation{.maybe_on = {all.begin(), all.end()}});
  return locations;
}

// Pacemaker still takes the guests for running where their maintenance began.
Outcome plan_end_of_maintenance(const ResourceNames& guests, const GuestLocations& locations,
                                OperationOrder order) {
  order.is_dry_run = true;
  ClusterOperation operation(order);
  operation.set_locations(locations);
  (void)change_maintenance(operation, guests, false, order.consent);
  Outcome& outcome = operation.outcome;
  for (const auto& one : locations) {
    const std::string& resource = one.first;
    const std::string known = operation.node_of(resource);
    if (known.empty()) continue;
    if (!one.second.node.empty() && one.second.node != known) {
      outcome.warnings.push_back(
          fmt::format("{} has been moved from {} to {} by hand", resource, known, one.second.node));
    }
    if (!one.second.is_off()) continue;
    std::erase_if(outcome.planned, [&](const PlannedAction& a) { return a.resource == resource; });
    if (!operation.status_of(resource).is_disabled) outcome.planned.push_back({resource, "start"});
  }
  return outcome;
}

// Pacemaker acts on a probe at once, so what it may find needs consent first.
bool may_probe(ClusterOperation& operation, const ResourceNames& guests,
               const GuestLocations& locations, const OperationOrder& order) {
  const auto is_as_known = [&](const auto& one) {
    return one.second.is_off() ||
           (!one.second.node.empty() && one.second.node == operation.node_of(one.first));
  };
  if (std::ranges::all_of(locations, is_as_known)) return true;
  Outcome plan = plan_end_of_maintenance(guests, locations, order);
  if (plan.error.empty()) return true;
  operation.outcome.error = std::move(plan.error);
  operation.outcome.warnings = std::move(plan.warnings);
  return false;
}

// False: see the outcome.
bool probe_again(ClusterOperation& operation, const ResourceNames& guests,
                 const OperationOrder& order) {
  GuestLocations locations = locate_unmonitored(operation, guests, order);
  // One at a time: a follower that is being probed seems stopped, and would not be held.
  std::vector<ResourceNames> batches;
  ResourceNames alone;
  for (const auto& [resource, location] : locations) {
    const auto guest = operation.snapshot().find(resource);
    if (!guest) continue;
    (operation.snapshot().has_followers(*guest) ? batches.emplace_back() : alone)
        .push_back(resource);
  }
  if (!alone.empty()) batches.push_back(alone);
  for (const ResourceNames& batch : batches) {
    // The probes before it may have taken long.
    if (batch != batches.front()) {
      for (auto& [resource, location] : locate_unmonitored(operation, batch, order))
        locations[resource] = std::move(location);
    }
    if (!may_probe(operation, guests, locations, order)) return false;
    // No hold replaces an administrator's is-managed=false.
    if (batch != alone && operation.status_of(batch.front()).hold == node::Hold::foreign)
      (void)operation.apply({.command = Command::begin_maintenance, .is_forced = true}, batch);
    if (!operation.request(batch, jobs::RequestGoal::probe) ||
        (batch != alone && !operation.follow({}, [&] { return !operation.is_busy_with(batch); })))
      return false;
    for (const std::string& resource : batch) locations.erase(resource);
  }
  return true;
}

std::string refusal_of_growth(const ClusterOperation& operation, const std::string& resource,
                              const OperationOrder& order) {
  const CibSnapshot& s = operation.snapshot();
  if (!s.has_capacity || order.consent.stop) return {};
  const std::string node = operation.node_of(resource);
  const std::int64_t missing =
      overfill_by_restart(resource, node, pacemaker::read_capacity(s.cib().child("configuration")),
                          memory_facts(s, memory_attribute(order.crm).read().all));
  if (missing == 0) return {};
  return fmt::format(
      "with its new memory, {} would overfill {} by {} MiB; nothing was changed. Migrate it or "
      "another guest first, or add --allow-stop",
      resource, node, missing);
}

// Whoever stops all guests is about to cut the power. Returns those that Pacemaker stops too.
ResourceNames warn_of_other_agents(ClusterOperation& operation) {
  Outcome& outcome = operation.outcome;
  ResourceNames stopping;
  for (const CrmResource& other : operation.cluster().resources) {
    if (!pacemaker::runs_guests(other.agent) || other.nodes.empty()) continue;
    const auto planned = std::ranges::find(outcome.planned, other.id, &PlannedAction::resource);
    if (planned != outcome.planned.end() && planned->action == "stop") {
      stopping.push_back(other.id);
      continue;
    }
    outcome.needs_attention = true;
    outcome.warnings.push_back(fmt::format(
        "{} keeps running on {}, because another agent manages it; to stop it: crm_resource "
        "--resource {} --meta --set-parameter target-role --parameter-value Stopped",
        other.id, other.nodes.front(), text::shell_word(other.id)));
  }
  return stopping;
}

}  // namespace

Outcome start_guests(const ResourceNames& named, const OperationOrder& order) {
  ClusterOperation operation(order);
  const bool waits = operation.apply({.command = Command::start, .consent = order.consent}, named);
  const ResourceNames guests = operation.planned_guests();
  if (operation.outcome.error.empty() && !order.is_dry_run) {
    // The scheduler's status has no fail counts.
    const CrmStatus now =
        order.crm.within(20'000).status_with_all_fail_counts().value_or(CrmStatus{});
    const bool has_bans = std::ranges::any_of(now.history, &CrmHistory::is_banned);
    if (has_bans && operation.read()) {
      for (const std::string& resource : guests)
        clear_failures(operation.snapshot(), now, resource, order.crm);
    }
  }
  if (waits) operation.settle(guests);
  if (operation.outcome.error.empty() && operation.snapshot().has_capacity) {
    const CibSnapshot& s = operation.snapshot();
    const Schedule& after = waits ? s.schedule() : s.schedule_of(operation.plan().goal);
    operation.outcome.warnings = warnings_of_node_loss(order.crm, after);
    for (const std::string& guest : FreeRoom(s.cib().child("configuration")).waiting(after)) {
      if (!waits) operation.outcome.warnings.push_back(guest + " has to wait for room");
    }
  }
  if (!waits) return operation.outcome;
  for (const std::string& resource : guests) report_running(operation, resource);
  if (guests.empty())
    operation.outcome.summary = "No guest was stopped by xvm stop --all; name those to start.";
  return operation.outcome;
}

Outcome stop_guests(const ResourceNames& named, const OperationOrder& order) {
  ClusterOperation operation(order);
  const bool waits =
      operation.apply({.command = Command::stop, .is_forced = order.is_forced}, named);
  ResourceNames guests = operation.planned_guests();
  if (named.empty() && operation.outcome.error.empty())
    std::ranges::copy(warn_of_other_agents(operation), std::back_inserter(guests));
  if (!waits) return operation.outcome;
  operation.settle(guests);
  for (const std::string& resource : guests) {
    if (operation.node_of(resource).empty()) {
      operation.report(resource);
    } else if (is_left_alone(operation.status_of(resource))) {
      operation.report(resource, unmanaged_problem(resource));
    } else if (std::ranges::count(operation.planned_guests(), resource) > 0 &&
               !operation.status_of(resource).is_disabled && !operation.job_of(resource).exists()) {
      operation.report(resource, "its resource is enabled again; see xvm history");
    } else {
      operation.report_trouble(resource, "Pacemaker has not stopped it");
    }
  }
  return operation.outcome;
}

Outcome restart_guest(const std::string& resource, const std::string& target,
                      const OperationOrder& order) {
  ClusterOperation operation(order);
  const bool waits = operation.apply(
      {.command = Command::restart, .consent = order.consent, .is_forced = order.is_forced},
      {resource}, target,
      [&] { return target.empty() ? refusal_of_growth(operation, resource, order) : ""; });
  if (waits) {
    operation.settle({resource});
    report_running(operation, resource);
  }
  return operation.outcome;
}

std::optional<Outcome> cancel_job(const std::string& resource, const OperationOrder& order) {
  ClusterOperation operation(order);
  const bool is_cancelled = operation.apply({.command = Command::cancel_migration}, {resource});
  if (operation.submission() != jobs::Submission::queued) return std::nullopt;
  if (order.is_dry_run && operation.outcome.error.empty()) {
    operation.outcome.summary =
        fmt::format("Dry run: the migration of {} would be cancelled.", resource);
  }
  if (!is_cancelled) return operation.outcome;
  const std::string source = operation.snapshot().name_of(operation.job_of(resource).source);
  if (operation.drain_of(source).node_stops()) {
    operation.outcome.summary = fmt::format(
        "The migration is cancelled, but Pacemaker is stopping on {}: {} will be shut down there",
        source, resource);
    return operation.outcome;
  }
  const std::string target = operation.snapshot().name_of(operation.job_of(resource).target);
  operation.settle({resource});
  const std::string node = operation.node_of(resource);
  if (operation.outcome.error.empty() && !node.empty() && node != source)
    return Outcome{.error = fmt::format("too late: {} has arrived on {}", resource, node)};
  operation.outcome.summary = fmt::format("{} stays on {}: the migration{} was cancelled", resource,
                                          source, target.empty() ? "" : " to " + target);
  return operation.outcome;
}

Outcome set_maintenance(const std::string& named, bool is_on, const OperationOrder& order) {
  ClusterOperation operation(order);
  if (!operation.read()) return operation.outcome;
  if (!named.empty() && !operation.status_of(named).exists)
    return {.error = "Pacemaker has no resource " + named};
  const ResourceNames guests = named.empty() ? operation.guests() : ResourceNames{named};
  for (const std::string& resource : guests) {
    // The release would go on, and Pacemaker would start the guest after each of its refreshes.
    const pugi::xml_node primitive =
        pacemaker::find_primitive(operation.snapshot().cib(), resource);
    if (!is_on && (mark_in(primitive, release_mark) || mark_in(primitive, dependent_mark))) {
      return {.error = resource +
                       " is unmanaged until an xvm release has finished; xvm release --resume "
                       "tells what that waits for"};
    }
  }
  if (!is_on && order.is_dry_run)
    return plan_end_of_maintenance(guests, locate_unmonitored(operation, guests, order), order);
  if (!order.is_dry_run) {
    if (!is_on && !probe_again(operation, guests, order)) return operation.outcome;
    for (const std::string& resource : guests) {
      if (operation.has_job_under_way(resource))
        order.tell(resource + ": waiting for its migration or shutdown; nothing is changed yet");
    }
    // The hold during a probe is no news.
    if (!operation.follow(is_on ? guests : ResourceNames{},
                          [&] { return !operation.is_busy_with(guests); }))
      return operation.outcome;
  }
  if (!change_maintenance(operation, guests, is_on, order.consent)) return operation.outcome;
  operation.settle(guests);
  for (const std::string& resource : guests) {
    const bool is_still_on = !is_on && is_left_alone(operation.status_of(resource));
    operation.report(
        resource,
        is_still_on ? "its group, its node or the cluster is in maintenance or unmanaged" : "");
    operation.warn_if_flagged(resource);
  }
  if (is_on) {
    operation.outcome.summary =
        fmt::format("Nothing monitors or restarts {} until: xvm maintenance {} off",
                    named.empty() ? "them" : named, named.empty() ? "--all" : named);
  }
  return operation.outcome;
}

}  // namespace xvm::agent
