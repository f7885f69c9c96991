#include "agent/operations/cluster_operation.hpp"

#include "agent/crm/cib_values.hpp"
#include "agent/operations/guest_access.hpp"
#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/move_constraint.hpp"
#include "agent/service/guest_status.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <thread>

namespace xvm::agent {
namespace {

bool has_passed(Deadline deadline) { return std::chrono::steady_clock::now() >= deadline; }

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
      runner_({order_.crm}, libvirt_access(), order_.tell) {}

std::string ClusterOperation::try_read() {
  std::string error = runner_.read();
  if (error.empty() && !order_.is_dry_run) runner_.lead_abandoned_jobs();
  return error;
}

bool ClusterOperation::read() {
  outcome.error = try_read();
  if (!outcome.error.empty() || !pacemaker::is_forming(cib())) return outcome.error.empty();
  order_.tell("waiting for the cluster to form");
  const Deadline until = std::min(deadline_, in_seconds(300));
  while (pacemaker::is_forming(cib()) && !has_passed(until)) {
    std::this_thread::sleep_for(std::chrono::milliseconds(500));
    outcome.error = try_read();
  }
  // One node that never finishes joining must not keep commands from the others.
  if (std::ranges::none_of(cluster().nodes, &CrmNode::is_member) || !pacemaker::may_act(cib()))
    outcome.error = "the cluster has not formed: see crm_mon -1, and start Pacemaker on all nodes";
  return outcome.error.empty();
}

Schedule ClusterOperation::forecast(pugi::xml_node changed_cib, ScheduleDetail detail) const {
  return order_.crm.schedule(pacemaker::to_raw_xml(changed_cib), detail);
}

// Reads the cluster until the submission is decided.
bool ClusterOperation::await_submission(const Submit& submit, jobs::Configuration& next) {
  for (int round = 0; read(); ++round) {
    has_submitted_ = false;
    if (!submit || order_.is_dry_run) return true;
    const CibSnapshot& s = runner_.snapshot_with_services();
    next = s.configuration;
    const jobs::Submission verdict =
        s.is_quorate ? submit(s, next) : jobs::Submission::by_pacemaker;
    outcome.error = s.error();
    has_submitted_ = verdict == jobs::Submission::queued;
    if (verdict != jobs::Submission::later || !outcome.error.empty()) break;
    if (next != s.configuration) (void)s.commit(next);
    if (round == 6) order_.tell("waiting for other work in the cluster to end");
    if (has_passed(deadline_)) {
      outcome.error =
          fmt::format("the cluster is still busy after {} s; see xvm status", order_.timeout_s);
      break;
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(300));
  }
  return outcome.error.empty();
}

bool ClusterOperation::submit(const Submit& submit) {
  const Deadline last_try = std::min(deadline_, in_seconds(60));
  for (jobs::Configuration next; await_submission(submit, next) && has_submitted_;) {
    if (next != snapshot().configuration) outcome.error = snapshot().commit(next);
    outcome.has_changed = outcome.error.empty();
    if (outcome.has_changed || has_passed(last_try)) return outcome.has_changed;
    std::this_thread::sleep_for(std::chrono::milliseconds(200));
  }
  return false;
}

bool ClusterOperation::change(const Edit& edit, const Edit& goal, const Submit& submit) {
  const Deadline last_try = std::min(deadline_, in_seconds(60));
  for (jobs::Configuration queued; await_submission(submit, queued);) {
    pugi::xml_document with_jobs;
    const pugi::xml_node begun = with_jobs.append_copy(cib());
    outcome.error = pacemaker::may_act(begun) ? edit(begun) : "the cluster has no quorum";
    pugi::xml_document at_goal;
    const pugi::xml_node root = at_goal.append_copy(begun);
    if (outcome.error.empty() && goal) outcome.error = goal(root);
    if (!outcome.error.empty()) return false;
    if (has_submitted_) snapshot().write(begun, queued);
    pugi::xml_document& next = has_submitted_ ? with_jobs : at_goal;
    const bool differs = pacemaker::to_raw_xml(next) != pacemaker::to_raw_xml(cib());
    if (order_.is_dry_run || !differs) {
      outcome.summary = order_.is_dry_run ? "Dry run: nothing was changed." : "";
    } else {
      outcome.error =
          order_.crm.within(30'000).commit(snapshot().text(), pacemaker::next_epoch(next));
      outcome.has_changed = outcome.error.empty();
    }
    if (outcome.error.empty()) {
      for (const ScheduledAction& a : forecast(root).actions) {
        if (a.is_of_resource && !a.is_blocked)
          outcome.planned.push_back({a.subject, a.action, a.to});
      }
      return !order_.is_dry_run && !order_.does_not_wait;
    }
    if (has_passed(last_try)) return false;
    std::this_thread::sleep_for(std::chrono::milliseconds(200));
  }
  return false;
}

bool ClusterOperation::follow(const ResourceNames& resources,
                              const std::function<bool()>& is_over) {
  const Deadline is_slow_from = in_seconds(45);
  for (;; std::this_thread::sleep_for(std::chrono::milliseconds(500))) {
    const std::string trouble = try_read();
    if (trouble.empty() && is_over()) return true;
    for (const std::string& resource : resources) {
      ResourceOutcome now = state_of(resource);
      if (now.state == "held") {
        now = {resource, is_ours(status_of(resource).hold)
                             ? "held after a migration that failed or was cancelled"
                             : "held with another guest"};
      }
      if (now.state == "migrating") now.node.clear();
      if (now.state == "stopping" && has_passed(is_slow_from)) {
        now.problem = fmt::format(
            "it has not shut down yet, and is destroyed within 70% of its stop timeout; "
            "xvm {} --force {} does that now",
            job_of(resource).goal == jobs::Goal::restart || status_of(resource).is_restarting
                ? "restart"
                : "stop",
            resource);
      }
      const std::string line = to_text({.resources = {now}});
      const bool is_at_rest = now.state == "running" || now.state == "stopped";
      const auto known = told_.try_emplace(resource, is_at_rest ? line : "").first;
      if (std::exchange(known->second, line) != line) order_.tell(line.substr(0, line.size() - 1));
      if (now.state == "migrating") order_.show_copy(resource);
    }
    if (!has_passed(deadline_)) continue;
    outcome.error =
        trouble.empty()
            ? fmt::format("Pacemaker is still busy after {} s, and goes on; see xvm status",
                          order_.timeout_s)
            : trouble;
    return false;
  }
}

void ClusterOperation::settle(const ResourceNames& resources) {
  const auto is_idle = [&] { return !is_busy_with(resources); };
  if (!follow(resources, is_idle)) return;
  bool has_acted = false;
  for (const std::string& resource : resources) {
    const node::ResourceStatus s = status_of(resource);
    if (is_ours(s.constraint)) (void)run(begin_task(node::Task::review_constraint), resource);
    if (is_set_by_us(s.hold)) (void)run(begin_task(node::Task::check_hold), resource);
    has_acted = has_acted || is_ours(s.constraint) || is_set_by_us(s.hold);
  }
  if (has_acted) (void)follow(resources, is_idle);
}

TaskResult ClusterOperation::run(node::TaskRun task, const std::string& resource,
                                 const std::string& node) {
  return run_task(task, {.resource = resource,
                         .crm = order_.crm,
                         .deadline = deadline_,
                         .node = node,
                         .only_alternative = task.task == node::Task::retry_migration ? node : ""});
}

node::ResourceStatus ClusterOperation::status_of(const std::string& resource) const {
  return resource_status(cib(), snapshot().schedule(), resource, "");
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
    const node::ResourceStatus s = status_of(resource);
    return has_job_under_way(resource) || (s.is_under_way && (s.is_managed || s.is_busy));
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
  return {resource, state, seen->nodes.size() == 1 ? seen->nodes.front() : ""};
}

void ClusterOperation::report(const std::string& resource, std::string problem) {
  outcome.needs_attention = outcome.needs_attention || !problem.empty();
  outcome.resources.push_back(state_of(resource));
  outcome.resources.back().problem = std::move(problem);
}

void ClusterOperation::report_trouble(const std::string& resource, const std::string& otherwise) {
  const std::string known = order_.diagnose(resource);
  report(resource, known.empty() ? otherwise : known);
}

}  // namespace xvm::agent
