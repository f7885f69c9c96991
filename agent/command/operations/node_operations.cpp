#include "agent/command/operations/node_operations.hpp"

#include "agent/cluster/ocf/other_agents.hpp"
#include "agent/cluster/placement/free_room.hpp"
#include "agent/pacemaker/cib_values.hpp"
#include "agent/pacemaker/resource_history.hpp"
#include "model/jobs/drain.hpp"
#include "model/jobs/reboot.hpp"
#include "model/jobs/reservation.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <thread>

namespace xvm::agent {
namespace {

// The hypervisors may know of reboots that the scheduler does not.
std::string refusal_of_plan(const DrainOrder& drain, const LeavePlan& plan) {
  ResourceNames rebooted;
  ResourceNames stopped;
  for (const LeavingGuest& guest : plan.guests) {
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

// Nor is a migration that already waits for a backup, which may take hours.
ResourceNames unless_slow(const ClusterOperation& operation) {
  ResourceNames guests = unless_shutting_down(operation);
  std::erase_if(guests,
                [&](const std::string& guest) { return operation.job_of(guest).is_waiting; });
  return guests;
}

// A guest that a job is taking there. Empty: there is none.
std::string arriving_on(const ClusterOperation& operation, const std::string& node) {
  const CibSnapshot& s = operation.snapshot();
  for (jobs::Resource r = 0; r < s.resources.size(); ++r) {
    const jobs::Job& job = s.configuration.resources[r].job;
    if (job.migrates() && !job.is_waiting && job.target == s.node_called(node) &&
        is_under_way(s, r))
      return s.id_of(r);
  }
  return {};
}

ResourceNames held_among(const ClusterOperation& operation, ResourceNames resources) {
  std::erase_if(resources, [&](const std::string& resource) {
    return !is_ours(operation.status_of(resource).hold);
  });
  return resources;
}

bool has_failed_to_leave(const ClusterOperation& operation, const std::string& resource) {
  const auto r = operation.snapshot().find(resource);
  return r && jobs::has_failed_to_leave(operation.snapshot(), *r);
}

// After a start by another agent it was. Ours may have found the guest running.
bool was_rebooted(const ClusterOperation& operation, const DrainOrder& drain,
                  const std::string& resource) {
  const CrmResource* seen = operation.cluster().resource(resource);
  if (seen == nullptr || !(seen->is_guest() || pacemaker::runs_guests(seen->agent))) return false;
  return pacemaker::last_operation(operation.cib(), resource, operation.node_of(resource)) ==
             "start" &&
         (!seen->is_guest() || drain.has_booted(resource));
}

void warn_if_rebooted(ClusterOperation& operation, const DrainOrder& drain,
                      const std::string& resource) {
  const std::string warning = resource + " was rebooted";
  if (std::ranges::count(operation.outcome.warnings, warning) == 0 &&
      was_rebooted(operation, drain, resource))
    operation.outcome.warnings.push_back(warning);
}

// They restart with a guest that is rebooted, also on nodes that the plan leaves alone.
void warn_of_rebooted_dependents(ClusterOperation& operation, const DrainOrder& drain,
                                 const ResourceNames& leaving) {
  const CibSnapshot& s = operation.snapshot();
  for (const std::string& guest : operation.guests()) {
    const auto own = s.find(guest);
    const std::vector<bool> needed = own ? s.needed_by(*own) : std::vector<bool>();
    const auto is_needed = [&](const std::string& other) {
      const auto r = s.find(other);
      return own && r && needed[*r];
    };
    if (std::ranges::any_of(leaving, is_needed)) warn_if_rebooted(operation, drain, guest);
  }
}

// Returns those that the command has no consent for.
std::vector<RebootObstacle> warn_of_obstacles(ClusterOperation& operation,
                                              const DrainOrder& drain) {
  std::vector<RebootObstacle> obstacles = drain.obstacles(operation.snapshot().schedule());
  for (const RebootObstacle& one : obstacles) operation.outcome.warnings.push_back(one.text);
  std::erase_if(obstacles, [&](const RebootObstacle& one) {
    return one.yields_to_stop && drain.consent.stop;
  });
  return obstacles;
}

// That may be why the drain has not set the standby.
void warn_of_storage_loss(ClusterOperation& operation, const DrainOrder& drain) {
  if (!operation.drain_of(drain.node).exists()) return;
  jobs::Configuration standby = operation.snapshot().configuration;
  standby.nodes[operation.snapshot().node_called(drain.node)].is_in_standby = true;
  if (std::string why = objection_to(operation.storage_losses(standby), drain.consent);
      !why.empty())
    operation.outcome.warnings.push_back(std::move(why));
}

void report_drain(ClusterOperation& operation, const DrainOrder& drain, const LeavePlan& plan,
                  const ResourceNames& guests, const std::vector<RebootObstacle>& obstacles) {
  const std::string& node = drain.node;
  const ResourceNames left = resources_on(operation.cluster(), node);
  for (const LeavingGuest& guest : plan.guests) {
    if (std::ranges::count(left, guest.resource) > 0) continue;
    if (guest.how != Leaving::ends && operation.node_of(guest.resource).empty()) {
      operation.report_trouble(guest.resource, "it has not started on another node");
    } else {
      operation.report(guest.resource);
    }
    warn_if_rebooted(operation, drain, guest.resource);
  }
  // If a node refuses a guest, what runs beside that guest goes elsewhere than planned too.
  for (PlannedAction& a : operation.outcome.planned) {
    const CrmResource* seen = operation.cluster().resource(a.resource);
    if (!a.node.empty() && seen != nullptr && seen->nodes.size() == 1 && !seen->is_on(node))
      a.node = seen->nodes.front();
  }
  for (const std::string& resource : left) {
    const bool is_guest = std::ranges::count(guests, resource) > 0;
    const GuestStatus s = operation.status_of(resource);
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
  if (operation.drain_of(node).is_for_shutdown) {
    operation.outcome.needs_attention = true;
    operation.outcome.planned.clear();
    operation.outcome.summary =
        "Pacemaker is stopping on " + node + ". The drain was ended meanwhile: it gets no standby.";
    return;
  }
  const bool is_draining = operation.drain_of(node).exists();
  operation.outcome.needs_attention |= is_draining;
  if (is_draining) operation.outcome.planned.clear();
  if (now != nullptr && now->is_online() && !now->standby && !is_draining) {
    operation.outcome.needs_attention = true;
    operation.outcome.planned.clear();
    operation.outcome.summary = node + " was taken out of standby meanwhile: NOT safe to reboot.";
    return;
  }
  if (left.empty() && !obstacles.empty()) {
    operation.outcome.needs_attention = true;
    operation.outcome.summary = fmt::format(
        "{0} runs no cluster resource, but is NOT safe to reboot. Correct the cause and repeat "
        "xvm drain {0}, {1}or give up with xvm undrain {0}",
        node,
        std::ranges::all_of(obstacles, &RebootObstacle::yields_to_stop) ? "add --allow-stop, "
                                                                        : "");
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

// Its host may be booting, and this command may run on it. Returns why it is no member.
std::string await_member(const std::string& node, OperationOrder order) {
  order.timeout_s = std::min<std::int64_t>(order.timeout_s, 300);
  ClusterOperation operation(order);
  const auto is_over = [&] {
    const CrmNode* seen = operation.cluster().node(node);
    return seen == nullptr ||
           (seen->is_member() && !seen->shutdown && !operation.drain_of(node).node_stops() &&
            pacemaker::may_act(operation.cib()));
  };
  if (operation.read() && is_over()) return {};
  if (operation.drain_of(node).node_stops()) order.tell("Pacemaker is stopping on " + node);
  order.tell("waiting for " + node + " to join the cluster");
  if (operation.follow({}, is_over)) return {};
  return node + " has not joined the cluster: start Pacemaker there, or add --stay";
}

// While a clone starts on one node, the drain of another would reboot the guests that need it.
bool starts_resources_on(const ClusterOperation& operation, const std::string& node) {
  return operation.is_busy_with(resources_on(operation.cluster(), node)) ||
         std::ranges::any_of(operation.snapshot().schedule().actions,
                             [&](const ScheduledAction& a) {
                               return a.is_of_resource && !a.is_blocked && a.to == node;
                             });
}

// Pacemaker never tries a clone again on a node where its start has failed.
void retry_failed_resources(ClusterOperation& operation, const std::string& node,
                            const CrmClient& crm, const AskFitness& ask_fitness) {
  if (operation.snapshot().text().find("fail-count-") == std::string::npos) return;
  const ResourceNames failed = ask_fitness(node).failed_resources;
  // Like a change of the configuration, it would abort a transition in mid-migration.
  if (failed.empty() || !operation.follow({}, [&] { return takes_change(operation.snapshot()); }))
    return;
  const CibSnapshot& s = operation.snapshot();
  std::vector<jobs::Resource> positions;
  for (const std::string& resource : failed) {
    if (const auto r = s.find(resource)) positions.push_back(*r);
  }
  if (!may_retry_on(s, positions, s.node_called(node)) || !s.error().empty()) {
    operation.outcome.warnings.push_back(fmt::format(
        "{0} is not retried on {1}, because Pacemaker might reboot a guest for it. To accept that: "
        "crm_resource --cleanup --node {1}",
        fmt::join(failed, ", "), node));
    return;
  }
  for (const std::string& resource : failed) (void)crm.within(30'000).clean_up(resource, node);
  // It may fail again before anybody has seen the failure gone.
  const Deadline is_cleared_by = in_seconds(5);
  (void)operation.follow(
      {}, [&] { return has_passed(is_cleared_by) || ask_fitness(node).failed_resources.empty(); });
  (void)operation.follow({}, [&] { return !starts_resources_on(operation, node); });
}

// The node's service needs a moment to see that a fault is over, such as missing storage.
std::vector<std::string> lasting_faults(const std::string& node, const AskFitness& ask_fitness) {
  for (const Deadline until = in_seconds(20);;
       std::this_thread::sleep_for(std::chrono::seconds(2))) {
    NodeFitness fitness = ask_fitness(node);
    if (fitness.faults.empty() || !fitness.failed_resources.empty() || has_passed(until))
      return std::move(fitness.faults);
  }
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

Outcome undrain_once(const std::string& node, bool guests_stay, const OperationOrder& order,
                     const AskFitness& ask_fitness, bool& has_met_fault) {
  ClusterOperation operation(order);
  // First of all, or this would wait for the drain's migrations.
  (void)operation.apply({.command = jobs::Command::cancel_drain}, {}, node);
  const bool was_draining = operation.outcome.has_changed;
  operation.outcome.error.clear();
  if (!guests_stay && !order.is_dry_run) {
    if (std::string absence = await_member(node, order); !absence.empty())
      return {.error = std::move(absence)};
    if (!operation.read()) return operation.outcome;
    if (operation.is_busy_with(unless_slow(operation)))
      order.tell("waiting for other work in the cluster to end");
    if (!operation.follow({}, [&] { return !operation.is_busy_with(unless_slow(operation)); }))
      return operation.outcome;
  }
  if (!operation.read()) return operation.outcome;
  const std::string summary = was_draining ? node + " is no longer being drained."
                                           : end_of_standby(operation.cluster(), node);
  if (!order.is_dry_run && operation.cluster().is_member(node)) {
    (void)order.crm.clear_transient_standby(node);
    if (!order.does_not_wait) retry_failed_resources(operation, node, order.crm, ask_fitness);
  }
  const bool waits =
      operation.apply({.command = jobs::Command::undrain, .guests_stay = guests_stay}, {}, node);
  if (!operation.outcome.error.empty()) return operation.outcome;
  const ResourceNames away = operation.planned_guests();
  for (const jobs::Resource r : operation.plan().staying) {
    const std::string resource = operation.snapshot().id_of(r);
    if (const CibSnapshot& s = operation.snapshot(); s.is_worse_for(r, s.node_called(node))) {
      has_met_fault = true;
      operation.outcome.warnings.push_back(fmt::format("{} does not return to {}, where {}",
                                                       resource, node,
                                                       s.faults_of(r, s.node_called(node))));
      continue;
    }
    if (const CibSnapshot& s = operation.snapshot(); s.has_capacity && s.resources[r].can_migrate) {
      const std::string lack =
          FreeRoom(s.cib().child("configuration"))
              .lack_on({node}, resource, s.schedule_of(operation.plan().goal).places_afterwards());
      operation.outcome.warnings.push_back(fmt::format(
          "{} stays on {}: {}", resource, operation.node_of(resource),
          lack.empty()
              ? fmt::format(
                    "a rule or another guest is in its way; see xvm migrate {} {} --dry-run",
                    resource, node)
              : lack));
      continue;
    }
    operation.outcome.warnings.push_back(
        fmt::format("{0} stays on {1}, because its return needs a reboot: "
                    "xvm migrate {0} {2} --allow-reboot",
                    resource, operation.node_of(resource), node));
  }
  if (!waits) return operation.outcome;
  operation.settle(unless_slow(operation));
  if (operation.outcome.error.empty())
    (void)operation.follow({}, [&] { return !starts_resources_on(operation, node); });
  const bool is_known = operation.outcome.error.empty() && operation.cluster().is_member(node);
  const auto faults = is_known ? lasting_faults(node, ask_fitness) : std::vector<std::string>();
  if (!faults.empty()) {
    operation.outcome.planned.clear();
    operation.outcome.summary = summary;
    operation.outcome.error =
        fmt::format("{} is NOT fit for guests: {}", node, fmt::join(faults, "; "));
    return operation.outcome;
  }
  for (const std::string& resource : away) {
    if (operation.node_of(resource) == node) {
      operation.report(resource);
    } else {
      operation.report_trouble(
          resource, fmt::format("it has not returned; try xvm migrate {} {}", resource, node));
    }
  }
  operation.outcome.summary = summary + (is_known ? " It is fit for guests." : "");
  return operation.outcome;
}

}  // namespace

std::string plan_drain(const std::string& node, const DescribeDrain& describe, LeavePlan& plan,
                       const FindStorageLosses& find_losses) {
  ClusterOperation operation({.timeout_s = 60, .is_dry_run = true});
  (void)operation.apply({.command = jobs::Command::drain, .consent = {true, true}}, {}, node, [&] {
    const Schedule& goal = operation.snapshot().schedule_of(operation.plan().goal);
    plan = describe(goal);
    plan.planned = operation.outcome.planned;
    if (find_losses) add_storage_losses(find_losses(operation.snapshot().schedule(), goal), plan);
    return std::string();
  });
  // A reboot of the node has these effects, even where a drain would refuse.
  return plan.node.empty() ? operation.outcome.error : "";
}

Outcome drain_node(const DrainOrder& drain, const OperationOrder& order) {
  const std::string& node = drain.node;
  ClusterOperation operation(order);
  // Amid a migration or its failure, Pacemaker's forecast is a reboot.
  if (!order.is_dry_run && !order.does_not_wait && operation.read())
    operation.settle(unless_slow(operation));
  if (!operation.outcome.error.empty()) return operation.outcome;
  LeavePlan plan;
  const auto review = [&]() -> std::string {
    if (const std::string guest = order.is_dry_run ? arriving_on(operation, node) : "";
        !guest.empty()) {
      return fmt::format(
          "{} is migrating to {}. A drain would wait for that, and only then has a plan; see xvm "
          "jobs",
          guest, node);
    }
    if (!drain.can_describe()) return "cannot predict what happens to that resource";
    if (plan.node.empty() || plan.planned != operation.outcome.planned) {
      if (!plan.node.empty()) order.tell("the cluster has changed: planning again");
      plan = drain.describe(operation.snapshot().schedule_of(operation.plan().goal));
      plan.planned = operation.outcome.planned;
    }
    return refusal_of_plan(drain, plan);
  };
  const bool waits = operation.apply({.command = jobs::Command::drain, .consent = drain.consent},
                                     {}, node, review);
  ResourceNames guests = unless_shutting_down(operation);
  // One that was being restarted here boots on another node.
  for (const LeavingGuest& guest : plan.guests) {
    if (operation.job_of(guest.resource).shuts_down()) guests.push_back(guest.resource);
  }
  if (!operation.outcome.error.empty()) return operation.outcome;
  if (!waits) (void)warn_of_obstacles(operation, drain);
  if (order.is_dry_run) return operation.outcome;
  ResourceNames leaving;
  for (const LeavingGuest& guest : plan.guests) {
    if (guest.how != Leaving::stays) leaving.push_back(guest.resource);
  }
  if (!waits) {
    // If no node has a service, only this command would end their holds.
    const ResourceNames held = held_among(operation, leaving);
    const auto is_over = [&] {
      return !operation.stands_in() || !operation.has_request(held_among(operation, held));
    };
    if (!held.empty()) (void)operation.follow({}, is_over);
    return operation.outcome;
  }
  const auto is_idle = [&] {
    return !operation.drain_of(node).is_under_way() &&
           !operation.is_busy_with(resources_on(operation.cluster(), node)) &&
           !operation.is_busy_with(guests);
  };
  // The end of a hold may let the drain go on.
  while (operation.follow(guests, is_idle)) {
    operation.settle(guests);
    if (!operation.outcome.error.empty() || is_idle()) break;
  }
  const std::vector<RebootObstacle> obstacles = warn_of_obstacles(operation, drain);
  warn_of_storage_loss(operation, drain);
  report_drain(operation, drain, plan, guests, obstacles);
  if (drain.consent.reboot) warn_of_rebooted_dependents(operation, drain, leaving);
  return operation.outcome;
}

std::string drain_before_shutdown(const std::string& node, const OperationOrder& order) {
  if (!order.crm.status()) return {};
  ClusterOperation operation(order);
  const auto can_drain = [&] {
    return operation.snapshot().is_quorate && operation.cluster().is_member(node);
  };
  const auto may_stop = [&](const jobs::Drain& drain) {
    const CibSnapshot& s = operation.snapshot();
    return !delays_shutdown(drain, s.expects_guest(s.node_called(node)), s.is_quorate);
  };
  // Pacemaker's stop must not wait for a cluster that has not formed.
  if (!operation.follow({}, [&] { return can_drain() || may_stop({}); }) || !can_drain())
    return operation.outcome.error;
  const bool drains = operation.apply({.command = jobs::Command::leave}, {}, node) &&
                      operation.submission() == jobs::Submission::queued;
  (void)operation.follow(
      {}, [&] { return may_stop(drains ? operation.drain_of(node) : jobs::Drain{}); });
  return operation.outcome.error;
}

Outcome undrain_node(const std::string& node, bool guests_stay, const OperationOrder& order,
                     const AskFitness& ask_fitness) {
  bool has_met_fault = false;
  Outcome first = undrain_once(node, guests_stay, order, ask_fitness, has_met_fault);
  if (!has_met_fault || !first.error.empty() || order.is_dry_run || order.does_not_wait)
    return first;
  // The node has turned out to be fit: its service had not yet seen the repair.
  Outcome second = undrain_once(node, guests_stay, order, ask_fitness, has_met_fault);
  second.has_changed |= first.has_changed;
  second.needs_attention |= first.needs_attention;
  second.resources.insert(second.resources.begin(), first.resources.begin(), first.resources.end());
  if (second.error.empty()) second.summary = first.summary;
  return second;
}

}  // namespace xvm::agent
