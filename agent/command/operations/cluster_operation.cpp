#include "agent/command/operations/cluster_operation.hpp"

#include "agent/command/operations/plan_text.hpp"
#include "agent/guest/history/request.hpp"
#include "agent/pacemaker/cib_values.hpp"
#include "agent/pacemaker/guest_flag.hpp"
#include "model/jobs/guest_request.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <thread>

namespace xvm::agent {
namespace {

std::string state_word(const CrmResource& resource) {
  if (resource.nodes.empty()) return "stopped";
  if (resource.role == "Migrating" || (resource.nodes.size() > 1 && !resource.failed))
    return "migrating";
  if (resource.role == "Starting") return "starting";
  if (resource.role == "Stopping") return "stopping";
  return resource.failed ? "failed" : "running";
}

}  // namespace

ClusterOperation::ClusterOperation(OperationOrder order)
    : order_(std::move(order)),
      deadline_(in_seconds(order_.timeout_s)),
      controller_({{order_.crm}, order_.access, order_.tell}, order_.find_storage_losses) {}

std::string ClusterOperation::try_read() {
  std::string error = controller_.read();
  if (error.empty() && !order_.is_dry_run && may_stand_in_) has_committed_ = controller_.look();
  return error;
}

bool ClusterOperation::read() {
  outcome.error = try_read();
  if (!outcome.error.empty() || !pacemaker::is_forming(cib())) return outcome.error.empty();
  order_.tell(pacemaker::may_act(cib()) ? "waiting for the cluster to form"
                                        : "waiting for the cluster to form: it has no quorum");
  const Deadline until = std::min(deadline_, in_seconds(300));
  while (pacemaker::is_forming(cib()) && !has_passed(until)) {
    pause();
    outcome.error = try_read();
  }
  // One node that never finishes joining must not keep commands from the others.
  if (std::ranges::none_of(cluster().nodes, &CrmNode::is_member) || !pacemaker::may_act(cib()))
    outcome.error = "the cluster has not formed: see crm_mon -1, and start Pacemaker on all nodes";
  return outcome.error.empty();
}

// Returns why it is refused.
std::string ClusterOperation::make_plan(jobs::Change change, const ResourceNames& guests,
                                        const std::string& node, const Review& review) {
  const CibSnapshot& s = controller_.snapshot_with_services();
  for (const std::string& guest : guests) {
    const auto r = s.find(guest);
    if (!r) return refusal_of(jobs::Refusal::no_resource, guest, node);
    change.guests.push_back(*r);
  }
  change.node = s.node_called(node);
  if (change.node == jobs::no_node && (change.needs_node() || !node.empty())) {
    if (cluster().node(node) != nullptr)
      return node + " is not among the first 64 hosts: use pcs or crm";
    return fmt::format("{} is not a node of this cluster; its nodes are {}", node,
                       fmt::join(cluster().node_names(), ", "));
  }
  if (editor_) {
    auto edits = editor_(s);
    if (!edits) return edits.error();
    change.edits = std::move(*edits);
  }
  for (const auto& [guest, location] : locations_) {
    const auto r = s.find(guest);
    if (!r) continue;
    if (const jobs::Node n = s.node_called(location.node); n != jobs::no_node)
      change.found_on[*r] = n;
    for (const std::string& name : location.maybe_on)
      change.may_be_on[*r] |= jobs::only(s.node_called(name));
  }
  if (change.command == jobs::Command::rebalance) controller_.read_balance_facts();
  plan_ = plan_change(s, change);
  planned_guests_.clear();
  for (const jobs::Resource r : plan_.guests) planned_guests_.push_back(s.id_of(r));
  outcome.planned = planned_actions(s, change, plan_);
  requested_.clear();
  for (const jobs::Resource r : requested_guests(s, change, plan_))
    requested_.push_back(s.id_of(r));
  if (!s.error().empty()) return "Pacemaker does not tell what it would do: " + s.error();
  std::string objection = review ? review() : "";
  if (objection.empty()) objection = refusal_of(s, change, plan_);
  if (const auto& supposed = plan_.supposed) {
    objection = fmt::format("{} may run on {}, whose libvirt does not rule that out. If so, {}",
                            s.id_of(supposed->first), s.name_of(supposed->second), objection);
  }
  if (!objection.empty() || change.is_for_power_off()) return objection;
  const bool takes_consent = change.command != jobs::Command::stop;
  objection = objection_to(storage_losses(plan_.goal),
                           takes_consent ? std::optional(change.consent) : std::nullopt);
  return objection.empty() || outcome.has_changed ? objection : objection + ". Nothing was changed";
}

std::vector<StorageLoss> ClusterOperation::storage_losses(const jobs::Configuration& goal) const {
  if (!order_.find_storage_losses) return {};
  const CibSnapshot& s = snapshot();
  std::vector<StorageLoss> losses = order_.find_storage_losses(s.schedule(), s.schedule_of(goal));
  // The forecast of one guest's release lifts the holds of all storage. Another held guest keeps
  // it.
  std::erase_if(losses, [&](const StorageLoss& loss) {
    const auto guest = s.find(loss.resource);
    const auto storage = s.find(loss.storage);
    return loss.cause == LossCause::lacks_rules && guest && storage &&
           is_set_by_us(s.resources[*guest].hold) && s.needed_by(*guest)[*storage];
  });
  return losses;
}

bool ClusterOperation::apply(const jobs::Change& change, const ResourceNames& guests,
                             const std::string& node, const Review& review) {
  Deadline last_write = in_seconds(60);
  const Deadline is_slow_from = in_seconds(2);
  bool has_told = false;
  bool writes = false;
  const auto plan = [&]() -> NextCib {
    if (!read()) return {.refusal = outcome.error};
    if (std::string refusal = make_plan(change, guests, node, review); !refusal.empty())
      return {.refusal = std::move(refusal)};
    if (order_.is_dry_run) return {};
    may_stand_in_ = true;
    NextCib next = snapshot().change_to(plan_.next);
    writes |= !next.configuration.empty() && !plan_.is_repeated;
    if (plan_.submission != jobs::Submission::later) return next;
    last_write = in_seconds(60);
    if (has_passed(is_slow_from) && !std::exchange(has_told, true))
      order_.tell("waiting for other work in the cluster to end");
    next.waits_for =
        fmt::format("Pacemaker is still busy{}{} after {} s; see xvm status",
                    guests.empty() ? "" : " with ", fmt::join(guests, ", "), order_.timeout_s);
    return next;
  };
  outcome.error = change_cib(order_.crm.within(30'000), plan, [&] {
    std::this_thread::sleep_for(std::chrono::milliseconds(200));
    return !has_passed(std::min(deadline_, last_write));
  });
  if (!outcome.error.empty()) {
    if (!order_.is_dry_run) outcome.planned.clear();
    return false;
  }
  outcome.has_changed |= writes;
  // What Pacemaker is about to do anyway is somebody else's.
  std::erase_if(outcome.planned, [this](const PlannedAction& a) {
    const ScheduledAction* anyway = snapshot().schedule().action_on(a.resource);
    return anyway != nullptr && anyway->action == a.action && anyway->to == a.node &&
           std::ranges::count(planned_guests_, a.resource) == 0;
  });
  if (!order_.is_dry_run && !requested_.empty()) note_requested(requested_);
  if (order_.is_dry_run) outcome.summary = "Dry run: nothing was changed.";
  if (order_.is_dry_run || !order_.does_not_wait) return !order_.is_dry_run;
  if (!needs_controller(change, plan_) || !needs_stand_in(snapshot())) return false;
  order_.tell("no node runs the service ha-xvm, so this command has to wait");
  return true;
}

bool ClusterOperation::configure(const Editor& editor, const Review& review) {
  using jobs::Command;
  editor_ = editor;
  const Command first = order_.does_not_wait ? Command::configure : Command::prepare_configuration;
  if (!apply({.command = first, .consent = order_.consent}, {}, {}, review)) return false;
  std::map<std::string, std::string> sources;
  for (const PlannedAction& a : outcome.planned) {
    if (snapshot().guests().contains(a.resource)) sources[a.resource] = node_of(a.resource);
  }
  if (submission() == jobs::Submission::queued) {
    const ResourceNames moving = planned_guests_;
    settle(moving);
    for (const std::string& guest : moving) {
      if (!outcome.error.empty() || node_of(guest) != sources[guest]) continue;
      outcome.error = fmt::format(
          "{0} could not migrate from {1}, so the change is not made; see xvm history {0}", guest,
          sources[guest]);
    }
    outcome.planned.clear();
    if (!outcome.error.empty() ||
        !apply({.command = Command::configure, .consent = order_.consent}, {}, {}, review))
      return false;
  }
  ResourceNames affected;
  for (const auto& [guest, node] : sources) affected.push_back(guest);
  settle(affected);
  for (const std::string& guest : affected) report(guest);
  return outcome.error.empty();
}

void ClusterOperation::tell_progress(const ResourceNames& resources, bool is_slow) {
  for (const std::string& resource : resources) {
    ResourceOutcome now = state_of(resource);
    if (now.state == "held") {
      now = {resource, is_ours(status_of(resource).hold)
                           ? "held until the service has checked where it belongs"
                           : "held with another guest"};
    }
    if (now.state == "migrating") now.node.clear();
    if (now.state == "stopping" && is_slow) {
      now.problem = fmt::format(
          "it has not shut down yet, and is destroyed within 70% of its stop timeout; "
          "xvm {} --force {} does that now",
          job_of(resource).goal == jobs::Goal::restart || status_of(resource).is_restarting
              ? "restart"
              : "stop",
          resource);
    }
    if (is_slow && job_of(resource).shuts_down() && now.state == "running" &&
        snapshot().has_migration())
      now.problem = "it waits for a migration of Pacemaker's; xvm migrate GUEST --cancel ends that";
    const std::string line = to_text({.resources = {now}});
    const bool is_at_rest = now.state == "running" || now.state == "stopped";
    const auto known = told_.try_emplace(resource, is_at_rest ? line : "").first;
    // The command's answer has the last state. Only with other guests or a start to come is it
    // news.
    const bool is_last =
        is_at_rest && resources.size() == 1 && job_of(resource).goal != jobs::Goal::restart;
    if (std::exchange(known->second, line) != line && !is_last)
      order_.tell(line.substr(0, line.size() - 1));
    if (job_of(resource).state == jobs::JobState::migrating) copied_by_jobs_.insert(resource);
    // Pacemaker then has nothing left to copy.
    const bool is_told =
        job_of(resource).state == jobs::JobState::moving && copied_by_jobs_.contains(resource);
    if (now.state != "migrating" || is_told || !has_passed(next_progress_)) continue;
    // In a large cluster that takes CPU time from the copies.
    const Deadline began = in_seconds(0);
    order_.show_copy(resource);
    next_progress_ =
        resources.size() > 1 ? in_seconds(5) + 10 * (in_seconds(0) - began) : in_seconds(1);
  }
}

void ClusterOperation::pause() {
  if (!std::exchange(has_committed_, false))
    controller_.await_news(std::min(deadline_, in_seconds(2)));
}

bool ClusterOperation::follow(const ResourceNames& resources,
                              const std::function<bool()>& is_over) {
  may_stand_in_ = true;
  next_progress_ = in_seconds(resources.size() > 1 ? 5 : 1);
  for (const Deadline is_slow_from = in_seconds(45);; pause()) {
    const std::string trouble = try_read();
    if (trouble.empty() && is_over()) return true;
    tell_progress(resources, has_passed(is_slow_from));
    if (!has_passed(deadline_)) continue;
    has_stopped_waiting() |= outcome.has_changed;
    outcome.error =
        trouble.empty()
            ? fmt::format("Pacemaker is still busy after {} s, and goes on; see xvm status",
                          order_.timeout_s)
            : trouble;
    return false;
  }
}

// For the marks that have no request, such as a hold that is older than this command. Returns
// whether there are any.
bool ClusterOperation::ask_to_settle(const ResourceNames& resources, std::set<std::string>& asked) {
  const CibSnapshot& s = snapshot();
  jobs::Configuration next = s.configuration;
  ResourceNames unsettled;
  for (const std::string& resource : resources) {
    const auto r = s.find(resource);
    if (!r || asked.contains(resource) || !needs_settling(s, s.configuration, *r)) continue;
    request_settling(s, next, *r);
    unsettled.push_back(resource);
  }
  if (unsettled.empty() || !s.is_quorate || !takes_request(s)) return !unsettled.empty();
  number_requests(s, next);
  has_committed_ = change_cib(order_.crm.within(30'000), [&] { return s.change_to(next); }).empty();
  if (has_committed_) asked.insert(unsettled.begin(), unsettled.end());
  return true;
}

void ClusterOperation::settle(const ResourceNames& resources) {
  std::set<std::string> asked;
  (void)follow(resources, [&] {
    if (has_committed_ || is_busy_with(resources)) return false;
    return order_.is_dry_run || (!has_request(resources) && !ask_to_settle(resources, asked));
  });
}

bool ClusterOperation::request(const ResourceNames& resources, jobs::RequestGoal goal,
                               const std::string& source, const std::string& target) {
  const auto plan = [&]() -> NextCib {
    if (!read()) return {.refusal = outcome.error};
    const CibSnapshot& s = snapshot();
    if (!s.is_quorate) return {.refusal = refusal_of(jobs::Refusal::no_quorum, {}, {})};
    jobs::Configuration next = s.configuration;
    for (const std::string& resource : resources) {
      const auto r = s.find(resource);
      if (!r) return {.refusal = refusal_of(jobs::Refusal::no_resource, resource, {})};
      next.resources[*r].request = {goal, source.empty() ? s.node_of(*r) : s.node_called(source),
                                    s.node_called(target)};
    }
    number_requests(s, next);
    return s.change_to(next);
  };
  const Deadline last_write = std::min(deadline_, in_seconds(60));
  outcome.error = change_cib(order_.crm.within(30'000), plan, [&] {
    std::this_thread::sleep_for(std::chrono::milliseconds(200));
    return !has_passed(last_write);
  });
  // The hold during a probe is no news.
  return outcome.error.empty() &&
         follow(goal == jobs::RequestGoal::probe ? ResourceNames{} : resources,
                [&] { return !has_request(resources); });
}

GuestStatus ClusterOperation::status_of(const std::string& resource) const {
  const auto r = snapshot().find(resource);
  if (!r) return {};
  const jobs::ResourceState& state = snapshot().resources[*r];
  const jobs::ResourceSettings& settings = snapshot().configuration.resources[*r];
  return {.exists = true,
          .hold = state.hold,
          .constraint = settings.constraint,
          .is_managed = state.is_managed,
          .is_disabled = settings.role != jobs::TargetRole::started,
          .is_restarting = settings.role == jobs::TargetRole::restarting};
}

jobs::Job ClusterOperation::job_of(const std::string& resource) const {
  const auto r = snapshot().find(resource);
  return r ? snapshot().configuration.resources[*r].job : jobs::Job{};
}

bool ClusterOperation::has_job_under_way(const std::string& resource) const {
  const auto r = snapshot().find(resource);
  return r && is_under_way(snapshot(), *r);
}

jobs::Drain ClusterOperation::drain_of(const std::string& node) const {
  const jobs::Node n = snapshot().node_called(node);
  return n == jobs::no_node ? jobs::Drain{} : snapshot().configuration.nodes[n].drain;
}

bool ClusterOperation::is_busy_with(const ResourceNames& resources) const {
  return std::ranges::any_of(resources, [&](const std::string& resource) {
    if (const auto r = snapshot().find(resource)) return is_busy(snapshot(), *r);
    const CrmResource* deleted = cluster().resource(resource);
    return deleted != nullptr && (deleted->is_pending() || !deleted->nodes.empty()) &&
           deleted->managed;
  });
}

bool ClusterOperation::has_request(const ResourceNames& resources) const {
  return std::ranges::any_of(resources, [&](const std::string& resource) {
    const auto r = snapshot().find(resource);
    return r && snapshot().configuration.resources[*r].request.exists();
  });
}

std::string ClusterOperation::node_of(const std::string& resource) const {
  const CrmResource* seen = cluster().resource(resource);
  return seen == nullptr || seen->nodes.empty() ? "" : seen->nodes.front();
}

ResourceNames ClusterOperation::guests() const {
  ResourceNames names;
  for (const CrmResource& resource : cluster().resources) {
    if (resource.is_guest() && !resource.deleted) names.push_back(resource.id);
  }
  return names;
}

ResourceOutcome ClusterOperation::state_of(const std::string& resource) const {
  const CrmResource* seen = cluster().resource(resource);
  if (seen == nullptr) return {resource, "stopped"};
  // Until it has probed a held guest, Pacemaker takes it for failed, or for stopped.
  std::string state = is_set_by_us(status_of(resource).hold) ? "held" : state_word(*seen);
  const jobs::Job job = job_of(resource);
  if (state == "running" && has_job_under_way(resource) && job.state != jobs::JobState::queued)
    state = job.shuts_down() ? "stopping" : "migrating";
  // While Pacemaker takes over a migrated guest, its status may show it on no node.
  if (state == "stopped" && job.may_have_arrived()) state = "migrating";
  return {resource, state, seen->nodes.size() == 1 ? seen->nodes.front() : ""};
}

void ClusterOperation::report(const std::string& resource, std::string problem) {
  outcome.needs_attention = outcome.needs_attention || !problem.empty();
  outcome.resources.push_back(state_of(resource));
  outcome.resources.back().problem = std::move(problem);
}

void ClusterOperation::warn_if_flagged(const std::string& resource) {
  if (is_flagged(cib(), resource))
    outcome.warnings.push_back(fmt::format("{0} needs attention; see xvm status {0}", resource));
}

void ClusterOperation::report_trouble(const std::string& resource, const std::string& otherwise) {
  const std::string known = order_.diagnose(resource);
  report(resource, known.empty() ? otherwise : known);
}

}  // namespace xvm::agent
