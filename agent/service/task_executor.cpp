#include "agent/service/task_executor.hpp"
#include "model/trace/task_trace.hpp"

#include "agent/crm/cib_edit.hpp"
#include "agent/crm/guest_hold.hpp"
#include "agent/crm/hold_graph.hpp"
#include "agent/crm/migration_targets.hpp"
#include "agent/crm/move_constraint.hpp"
#include "agent/crm/probe_history.hpp"
#include "agent/crm/refusal_mark.hpp"
#include "agent/crm/resource_history.hpp"
#include "agent/crm/restart_mark.hpp"
#include "agent/pacemaker/new_hold.hpp"
#include "agent/service/guest_status.hpp"
#include "agent/store/wall_time.hpp"
#include "model/node/left_behind.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <future>
#include <memory>
#include <thread>

namespace xvm::agent {
namespace {

class TaskExecutor {
 public:
  explicit TaskExecutor(const TaskOrder& order)
      : order_(order), quick_(order.crm.within(10'000)), deadline_(order.deadline) {}

  node::Reply execute(const node::TaskRun& run) {
    using enum node::Request;
    const std::string& resource = order_.resource;
    const CrmClient& crm = order_.crm;
    switch (run.request) {
      case pause: return {.ok = pause_briefly()};
      case read_status: return read(run.stage == node::Stage::beginning ? order_.node : "");
      case forecast_managed: return would_move_if_managed(run.purpose);
      case forecast_unconstrained: return would_go_back();
      case observe_home: return observe_copies();
      case send_shutdown: return shut_down_copies();
      case await_idle: return {.ok = await_cluster()};
      case take_hold:
        return reply_to(
            pacemaker::take_hold(crm.within(10'000), {resource, run.hold_cause()}).error);
      case keep_hold: return change_hold(node::Hold::stay);
      case release_hold:
      case revise_holds:
        // A parameter may have been changed since the refresh, to cure the migration.
        pacemaker::prepare_end_of_hold(quick_);
        if (!holds_) return change_hold(node::Hold::none);
        if (run.request == release_hold) end_hold(holds_->graph(), holds_->position_of(resource));
        return commit_holds();
      case refresh: return reply_to(crm.refresh(resource).note);
      case forget_node: return forget_left_node();
      case add_constraint:
        constrained_at_ = wall_time_text();
        return reply_to(add_move_constraint(quick_.cib(), cib(), resource, order_.node));
      case keep_constraint: return reply_to(keep_move_constraint(quick_.cib(), constraint()));
      case remove_constraint: return reply_to(remove_move_constraint(quick_.cib(), constraint()));
      case clear_constraint: return reply_to(crm.clear_constraints(resource, order_.node).note);
      case clear_fail_count:
        return reply_to(crm.within(20'000).clear_fail_count(resource, order_.node).note);
      case pin_here: return pin(home());
      case pin_alternative: return pin(alternatives_.at(alternatives_.size() - run.alternative));
      case mark_restart: return reply_to(pacemaker::mark_restart(quick_.cib(), primitive()));
      case unmark_restart: return reply_to(pacemaker::unmark_restart(quick_.cib(), primitive()));
      case restore_on_fail: return reply_to(pacemaker::restore_on_fail(quick_.cib(), resource));
      case abort_migration:
      case adopt:
      case reconcile:
      case write_utilization:
      case none: break;
    }
    const node::Reply reply = order_.perform(run.request);
    // A cancellation that has used up its time must still end its hold.
    deadline_ = std::max(deadline_, in_seconds(10));
    return reply;
  }

  TaskResult result_of(const node::TaskRun& run) const {
    return {run, trouble_of(run.end), constrained_at_};
  }

 private:
  std::string trouble_of(node::TaskEnd end) const {
    switch (end) {
      case node::TaskEnd::failed: return failure_;
      case node::TaskEnd::busy: return "Pacemaker is still busy with it";
      case node::TaskEnd::no_quorum: return "the cluster has no quorum";
      case node::TaskEnd::not_probed: return "Pacemaker has not finished probing it";
      default: return {};
    }
  }

  pugi::xml_node cib() const { return read_.child("cib"); }
  pugi::xml_node primitive() const { return pacemaker::find_primitive(cib(), order_.resource); }
  pugi::xml_node constraint() const { return move_constraint_of(cib(), order_.resource); }
  std::string home() const {
    const CrmResource* guest = status_.resource(order_.resource);
    return guest == nullptr || guest->nodes.empty() ? "" : guest->nodes.front();
  }
  node::Place place_of(const std::string& node) const {
    CrmResource copy;
    copy.nodes = {node};
    return pacemaker::facts_of(copy, status_).place();
  }
  node::Reply observe_copies() const {
    if (!order_.observe) return {};
    node::Copies copies;
    for (const std::string& node : status_.active_on(order_.resource))
      copies.add(place_of(node), order_.observe(node));
    return {.seen = copies.seen(), .stale = copies.stale()};
  }
  node::Reply shut_down_copies() {
    if (!order_.send_shutdown) return {};
    std::string errors;
    for (const std::string& node : status_.active_on(order_.resource)) {
      if (order_.announce_shutdown) order_.announce_shutdown(node);
      errors += order_.send_shutdown(node);
    }
    return reply_to(std::move(errors));
  }
  node::Reply forget_left_node() {
    pacemaker::record_stops_on_left_nodes(cib(), status_, order_.resource);
    for (const std::string& node : status_.active_on(order_.resource)) {
      if (place_of(node) != node::Place::left) continue;
      const std::string path = pacemaker::path_of_history_on_left_node(order_.resource, node);
      const std::string history = pacemaker::to_raw_xml(cib().select_node(path.c_str()).node());
      return reply_to(quick_.cib().run({"--replace", "--xpath", path, "--xml-text", history}).note);
    }
    return {};
  }

  node::Reply reply_to(std::string failure) {
    if (failure.empty()) return {};
    failure_ = std::move(failure);
    return {.ok = false};
  }

  bool pause_briefly() const {
    if (std::chrono::steady_clock::now() >= deadline_) return false;
    std::this_thread::sleep_for(std::chrono::milliseconds(500));
    return true;
  }

  bool await_cluster() const {
    const auto left =
        std::chrono::ceil<std::chrono::milliseconds>(deadline_ - std::chrono::steady_clock::now());
    auto is_idle = std::async(std::launch::async, &CrmClient::await_idle,
                              order_.crm.within(std::max<std::int64_t>(left.count(), 1)));
    while (is_idle.wait_for(std::chrono::seconds(1)) != std::future_status::ready) {
      if (order_.show_progress) order_.show_progress();
    }
    return is_idle.get();
  }

  node::Reply read(const std::string& target) {
    const Schedule schedule = order_.crm.read(ScheduleDetail::probes);
    if (!schedule.trouble.empty()) return reply_to(schedule.trouble);
    (void)pacemaker::load_cib(read_, schedule.cib);
    status_ = schedule.status;
    node::ResourceStatus s = resource_status(cib(), schedule, order_.resource, target);
    const Marks marks = marks_in(cib().child("configuration"));
    holds_.reset();
    if (!marks.has_dependency_holds()) return {.status = s};
    holds_ = std::make_unique<pacemaker::HoldGraph>(cib(), schedule, order_.leaving);
    std::string error = holds_->forecast_release(order_.crm);
    if (error.empty() && nodes_left_behind(holds_->graph()) != 0)
      error = holds_->forecast_hold(order_.crm);
    if (!error.empty()) return reply_to(std::move(error));
    s.holds_are_outdated = holds_->are_outdated();
    if (!s.exists || s.place != node::Place::left) return {.status = s};
    const std::size_t guest = holds_->position_of(order_.resource);
    s.must_shut_down = must_shut_down(holds_->graph(), guest, [&] {
      const auto nodes = status_.active_on(order_.resource);  // none for a unique clone
      return order_.could_boot && !nodes.empty() &&
             std::ranges::any_of(holds_->targets_of(guest),
                                 std::bind_front(order_.could_boot, nodes.front()));
    });
    return {.status = s};
  }

  node::Reply commit_holds() {
    const std::map<std::string, std::string> reboots = holds_->explain_reboots();
    node::revise_holds(holds_->graph());
    const node::Reply reply = reply_to(holds_->write(order_.crm.within(10'000)));
    for (const auto& [resource, why] : reboots) {
      if (!reply.ok) break;
      pacemaker::record_not_held(order_.state_folder, resource, status_.active_on(resource).front(),
                                 why);
    }
    return reply;
  }

  node::Reply change_hold(node::Hold to) {
    return reply_to(pacemaker::change_hold(quick_.cib(), primitive(), to));
  }

  node::Reply pin(const std::string& node) {
    return node.empty() ? node::Reply{} : reply_to(add_pin(quick_.cib(), order_.resource, node));
  }

  node::Reply would_move_if_managed(node::HoldPurpose purpose) {
    pugi::xml_document document;
    const pugi::xml_node copy = document.append_copy(cib());
    pacemaker::lift_hold_in_place(pacemaker::find_primitive(copy, order_.resource));
    const Schedule next = order_.crm.schedule(pacemaker::to_raw_xml(copy), ScheduleDetail::scores);
    const ScheduledAction* action = next.action_on(order_.resource);
    if (!next.trouble.empty()) return {.ok = false};
    if (action == nullptr) return would_move_without_pins(copy);
    const auto shuts_down_other = [this](const ScheduledAction& a) {
      const CrmResource* other = status_.resource(a.subject);
      return a.shuts_down() && other != nullptr && other->is_guest() && other->managed;
    };
    if (purpose == node::HoldPurpose::retry)
      alternatives_ = pacemaker::migration_targets(order_.crm, copy, next, order_.resource);
    if (alternatives_ == std::vector{action->to}) alternatives_.clear();
    return {.moves = true,
            .stops = action->to.empty(),
            .shuts_down_other = std::ranges::any_of(next.actions, shuts_down_other),
            .alternatives =
                static_cast<std::uint8_t>(std::min<std::size_t>(alternatives_.size(), 255))};
  }

  // Those of the other guests last only for seconds.
  node::Reply would_move_without_pins(pugi::xml_node copy) const {
    bool had_pins = false;
    for (const CrmResource& other : status_.resources) {
      const pugi::xml_node location = move_constraint_of(copy, other.id);
      if (other.managed && owner_of_constraint(location) == node::Constraint::temporary)
        had_pins |= location.parent().remove_child(location);
    }
    if (!had_pins) return {};
    const Schedule next = order_.crm.schedule(pacemaker::to_raw_xml(copy));
    return {.ok = next.trouble.empty(), .moves = next.action_on(order_.resource) != nullptr};
  }

  node::Reply would_go_back() const {
    pugi::xml_document copy;
    const pugi::xml_node location = move_constraint_of(copy.append_copy(cib()), order_.resource);
    location.parent().remove_child(location);
    const Schedule next = order_.crm.schedule(pacemaker::to_raw_xml(copy));
    const ScheduledAction* action = next.action_on(order_.resource);
    return {.ok = next.trouble.empty(),
            .moves = action != nullptr && !action->to.empty() && action->to != home()};
  }

  const TaskOrder& order_;
  CrmClient quick_;
  Deadline deadline_;
  pugi::xml_document read_;
  CrmStatus status_;                             // of that CIB
  std::vector<std::string> alternatives_;        // of the last forecast
  std::unique_ptr<pacemaker::HoldGraph> holds_;  // null: no hold has dependencies
  std::string failure_;
  std::string constrained_at_;
};

}  // namespace

Deadline in_seconds(std::int64_t s) {
  return std::chrono::steady_clock::now() + std::chrono::seconds(s);
}

std::int64_t uptime_s() {
  const auto now = std::chrono::steady_clock::now().time_since_epoch();
  return std::chrono::duration_cast<std::chrono::seconds>(now).count() + 1;
}

TaskResult run_task(node::TaskRun run, const TaskOrder& order) {
  TaskExecutor executor(order);
  trace::TaskTrace recorded{run.task, run.setting};
  while (run.request != node::Request::none) {
    recorded.steps.push_back({run.request, executor.execute(run)});
    step_task(run, recorded.steps.back().reply);
  }
  recorded.end = run.end;
  if (!order.trace_file.empty()) {
    std::ofstream(order.trace_file, std::ios::app)
        << trace::print_line({.resource = order.resource, .payload = fact_of(recorded)}) + "\n";
  }
  return executor.result_of(run);
}

}  // namespace xvm::agent
