#include "agent/operations/guest_operations.hpp"

#include "agent/operations/move_forecast.hpp"
#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/guest_hold.hpp"
#include "agent/pacemaker/move_constraint.hpp"
#include "agent/pacemaker/other_agents.hpp"
#include "agent/pacemaker/restart_mark.hpp"
#include "model/text/foreign_text.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace xvm::agent {
namespace {

using node::Task;
using pacemaker::find_primitive;
using pacemaker::own_meta;
using pacemaker::set_meta;

constexpr const char* stopped_on = "xvm-stopped-on";
constexpr const char* on_no_node = "(none)";

std::string unmanaged_problem(const std::string& resource) {
  return fmt::format("it is unmanaged, blocked or in maintenance; see xvm status {}", resource);
}

bool is_left_alone(const node::ResourceStatus& s) { return !s.is_managed && !is_set_by_us(s.hold); }

std::string refusal_of_names(const ClusterOperation& operation, const ResourceNames& named) {
  for (const std::string& resource : named) {
    const node::ResourceStatus s = operation.status_of(resource);
    if (!s.exists) return "Pacemaker has no resource " + resource;
    // It would take effect when nobody expects it.
    if (is_left_alone(s)) return resource + ": " + unmanaged_problem(resource);
  }
  return {};
}

bool is_to_stay_off(const ClusterOperation& operation, const std::string& resource) {
  const node::ResourceStatus s = operation.status_of(resource);
  return (s.is_disabled && !s.is_restarting) || operation.job_of(resource).goal == jobs::Goal::stop;
}

void set_target_role(pugi::xml_node primitive, const char* role) {
  pacemaker::target_role_of(primitive).unmark_in_place();
  set_meta(primitive, "target-role", role);
}

// For those of them that Pacemaker manages.
jobs::Submission submit_shutdowns(const CibSnapshot& s, jobs::Configuration& next,
                                  const ResourceNames& names, const jobs::Job& job) {
  std::vector<jobs::Resource> guests;
  for (const std::string& name : names) {
    const auto r = s.find(name);
    if (r && (s.resources[*r].is_managed || s.resources[*r].is_held)) guests.push_back(*r);
  }
  return submit_shutdown(s, next, guests, job);
}

// Without a service on the guest's node, only this command would destroy it.
bool follows_anyway(const ClusterOperation& operation, const OperationOrder& order) {
  return order.is_forced && operation.has_submitted() && operation.outcome.error.empty();
}

void clear_failures(ClusterOperation& operation, const CrmStatus& now,
                    const std::string& resource) {
  for (const CrmHistory& h : now.history) {
    if (h.resource != resource || !h.is_banned) continue;
    const bool is_off = operation.node_of(resource).empty();
    (void)operation.run(begin_task(is_off ? Task::retry_start : Task::allow_start), resource,
                        h.node);
    if (is_off) return;
  }
}

std::string refusal_of_restart(const std::string& resource, const std::string& target,
                               const TaskResult& end) {
  switch (end.run.end) {
    case node::TaskEnd::no_resource: return "Pacemaker has no resource " + resource;
    case node::TaskEnd::disabled:
      return fmt::format("{0} is stopped; to start it: xvm start {0}", resource);
    case node::TaskEnd::unmanaged: return resource + ": " + unmanaged_problem(resource);
    case node::TaskEnd::target_offline:
    case node::TaskEnd::target_closed: return target + " is offline, in standby or in maintenance";
    default: return end.trouble;
  }
}

void report_running(ClusterOperation& operation, const std::string& resource) {
  const CrmResource* seen = operation.cluster().resource(resource);
  if (seen != nullptr && !seen->nodes.empty() && !seen->failed) return operation.report(resource);
  operation.report_trouble(resource, "Pacemaker does not start it; see xvm check " + resource);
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
  ResourceNames guests;
  const bool waits = operation.change([&](pugi::xml_node cib) {
    guests = named.empty() ? operation.guests() : named;
    if (named.empty()) {
      // Those that were disabled before stay so.
      std::erase_if(guests, [&](const std::string& resource) {
        return is_to_stay_off(operation, resource) &&
               own_meta(find_primitive(cib, resource), stopped_on).empty();
      });
    }
    const CibSnapshot& s = operation.snapshot();
    jobs::Configuration next = s.configuration;
    for (const std::string& resource : guests) {
      const pugi::xml_node primitive = find_primitive(cib, resource);
      const std::string home = own_meta(primitive, stopped_on);
      set_meta(primitive, stopped_on, "");
      if (const auto r = s.find(resource); r && cancel_stop(next, *r)) continue;
      if (!operation.status_of(resource).is_disabled) continue;
      set_target_role(primitive, "Started");
      if (operation.node_of(resource).empty() && operation.cluster().is_member(home))
        add_pin_in_place(cib, resource, home);
    }
    if (next != s.configuration) s.write(cib, next);
    return refusal_of_names(operation, named);
  });
  if (operation.outcome.error.empty() && !order.is_dry_run) {
    // The scheduler's status has no fail counts.
    const CrmStatus now =
        order.crm.within(20'000).status_with_all_fail_counts().value_or(CrmStatus{});
    for (const std::string& resource : guests) clear_failures(operation, now, resource);
  }
  if (!waits) return operation.outcome;
  operation.settle(guests);
  for (const std::string& resource : guests) report_running(operation, resource);
  if (guests.empty())
    operation.outcome.summary = "No guest was stopped by xvm stop --all; name those to start.";
  return operation.outcome;
}

Outcome stop_guests(const ResourceNames& named, const OperationOrder& order) {
  ClusterOperation operation(order);
  ResourceNames guests;
  ResourceNames managed;
  const auto note_homes = [&](pugi::xml_node cib) {
    guests = named.empty() ? operation.guests() : named;
    managed.clear();
    for (const std::string& resource : guests) {
      const pugi::xml_node primitive = find_primitive(cib, resource);
      const node::ResourceStatus s = operation.status_of(resource);
      if (!s.exists || is_left_alone(s)) continue;
      const std::string home = operation.node_of(resource);
      if (!named.empty()) {
        set_meta(primitive, stopped_on, "");
      } else if (!is_to_stay_off(operation, resource)) {
        set_meta(primitive, stopped_on, home.empty() ? on_no_node : home);
      }
      managed.push_back(resource);
    }
    return refusal_of_names(operation, named);
  };
  const auto disable = [&](pugi::xml_node cib) {
    for (const std::string& resource : managed)
      set_target_role(find_primitive(cib, resource), "Stopped");
    return std::string();
  };
  const auto submit = [&](const CibSnapshot& s, jobs::Configuration& next) {
    return submit_shutdowns(s, next, named.empty() ? operation.guests() : named,
                            {.goal = jobs::Goal::stop, .is_forced = order.is_forced});
  };
  const bool waits =
      operation.change(note_homes, disable, submit) || follows_anyway(operation, order);
  if (named.empty() && operation.outcome.error.empty())
    std::ranges::copy(warn_of_other_agents(operation), std::back_inserter(guests));
  if (!waits) return operation.outcome;
  operation.settle(guests);
  for (const std::string& resource : guests) {
    if (operation.node_of(resource).empty()) {
      operation.report(resource);
    } else if (is_left_alone(operation.status_of(resource))) {
      operation.report(resource, unmanaged_problem(resource));
    } else {
      operation.report_trouble(resource, "Pacemaker has not stopped it");
    }
  }
  return operation.outcome;
}

Outcome restart_guest(const std::string& resource, const std::string& target,
                      const OperationOrder& order) {
  ClusterOperation operation(order);
  if (order.is_dry_run) {
    (void)operation.change([&](pugi::xml_node cib) {
      const node::ResourceStatus s = operation.status_of(resource);
      if (s.is_disabled && !s.is_restarting)
        return refusal_of_restart(resource, target, {{.end = node::TaskEnd::disabled}});
      if (s.exists) set_target_role(find_primitive(cib, resource), "Stopped");
      return refusal_of_names(operation, {resource});
    });
    for (PlannedAction& planned : operation.outcome.planned) {
      if (planned.action == "stop") planned.action = "restart";
    }
    return operation.outcome;
  }
  const bool has_job = operation.submit([&](const CibSnapshot& s, jobs::Configuration& next) {
    const jobs::Node to = s.node_called(target);
    if (!target.empty() && !s.is_open(to)) return jobs::Submission::by_pacemaker;
    return submit_shutdowns(
        s, next, {resource},
        {.goal = jobs::Goal::restart, .target = to, .is_forced = order.is_forced});
  });
  if (has_job && (!order.does_not_wait || follows_anyway(operation, order))) {
    operation.settle({resource});
    report_running(operation, resource);
  }
  if (has_job || !operation.outcome.error.empty()) return operation.outcome;
  // Without time, the task ends after its first writes, and the service does the rest.
  const auto run = [&](std::int64_t timeout_s) {
    return run_task(begin_task(Task::restart, {.has_target = !target.empty()}),
                    {.resource = resource,
                     .crm = order.crm,
                     .deadline = in_seconds(timeout_s),
                     .node = target});
  };
  TaskResult end = run(0);
  if (end.run.stage == node::Stage::beginning && end.run.end == node::TaskEnd::busy) {
    if (operation.follow({resource}, [&] { return !operation.is_busy_with({resource}); }))
      end = run(0);
  }
  if (end.run.stage == node::Stage::beginning)
    return {.error = refusal_of_restart(resource, target, end)};
  operation.outcome.has_changed = true;
  if (order.does_not_wait) return operation.outcome;
  operation.settle({resource});
  if (operation.outcome.error.empty()) {
    operation.outcome.error = operation.run(begin_task(Task::finish_restart), resource).trouble;
  }
  if (operation.outcome.error.empty()) operation.settle({resource});
  report_running(operation, resource);
  return operation.outcome;
}

std::optional<std::string> migrate_by_job(const std::string& resource, const std::string& target,
                                          const OperationOrder& order) {
  ClusterOperation operation(order);
  const bool has_job = operation.submit([&](const CibSnapshot& s, jobs::Configuration& next) {
    const auto r = s.find(resource);
    return r ? submit_migration(s, next, *r, s.node_called(target))
             : jobs::Submission::by_pacemaker;
  });
  if (has_job) {
    operation.settle({resource});
    const CibSnapshot& s = operation.snapshot();
    if (!s.is_open(s.node_called(target)) && operation.node_of(resource) != target) {
      return fmt::format(
          "{0} is not on {1}, which went offline, into standby or was drained "
          "meanwhile; see xvm status {0}",
          resource, target);
    }
  }
  if (has_job || !operation.outcome.error.empty()) return operation.outcome.error;
  if (operation.drain_of(target).exists() && operation.node_of(resource) != target)
    return fmt::format("cannot migrate: {0} is being drained; xvm undrain {0} ends that", target);
  return std::nullopt;
}

std::optional<Outcome> cancel_job(const std::string& resource, const OperationOrder& order) {
  ClusterOperation operation(order);
  std::string source;
  const bool has_job = operation.submit([&](const CibSnapshot& s, jobs::Configuration& next) {
    const auto r = s.find(resource);
    if (!r || !cancel_migration(next, *r)) return jobs::Submission::by_pacemaker;
    source = s.name_of(next.resources[*r].job.source);
    return jobs::Submission::queued;
  });
  if (!has_job) return source.empty() ? std::nullopt : std::optional(operation.outcome);
  if (operation.drain_of(source).is_for_shutdown) {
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

Outcome plan_move(const std::string& resource, const std::string& target, OperationOrder order) {
  order.is_dry_run = true;
  ClusterOperation operation(std::move(order));
  (void)operation.change([&](pugi::xml_node cib) {
    const CibSnapshot& s = operation.snapshot();
    if (!s.is_open(s.node_called(target)))
      return refusal_of_restart(resource, target, {{.end = node::TaskEnd::target_closed}});
    move_in_place(cib, resource, target);
    return refusal_of_names(operation, {resource});
  });
  return operation.outcome;
}

Outcome set_maintenance(const std::string& resource, bool is_on, const OperationOrder& order) {
  ClusterOperation operation(order);
  const auto is_idle = [&] { return !operation.is_busy_with({resource}); };
  if (!operation.read()) return operation.outcome;
  if (!operation.status_of(resource).exists)
    return {.error = "Pacemaker has no resource " + resource};
  if (!order.is_dry_run) {
    // Nobody has monitored it, so it may have been stopped or moved.
    const bool was_left_alone = is_left_alone(operation.status_of(resource));
    if (!is_on && was_left_alone) (void)order.crm.refresh(resource);
    if (operation.has_job_under_way(resource))
      order.tell(resource + ": waiting for its migration or shutdown; nothing is changed yet");
    if (!operation.follow({resource}, is_idle)) return operation.outcome;
  }
  const bool waits = operation.change([&](pugi::xml_node cib) {
    const pugi::xml_node primitive = find_primitive(cib, resource);
    set_meta(primitive, "maintenance", is_on ? "true" : "");
    if (!is_on && pacemaker::hold_of(primitive) == node::Hold::foreign)
      set_meta(primitive, "is-managed", "");
    return std::string();
  });
  if (!waits) return operation.outcome;
  operation.settle({resource});
  const bool is_still_on = !is_on && is_left_alone(operation.status_of(resource));
  operation.report(
      resource,
      is_still_on ? "its group, its node or the cluster is in maintenance or unmanaged" : "");
  if (is_on)
    operation.outcome.summary =
        fmt::format("Nothing monitors or restarts {0} until: xvm maintenance {0} off", resource);
  return operation.outcome;
}

}  // namespace xvm::agent
