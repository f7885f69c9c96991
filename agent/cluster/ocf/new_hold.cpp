#include "agent/cluster/ocf/new_hold.hpp"

#include "agent/cluster/ocf/held_guest.hpp"
#include "agent/guest/control/cluster.hpp"
#include "agent/guest/history/history_log.hpp"
#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/guest_hold.hpp"
#include "agent/pacemaker/hold_graph.hpp"
#include "agent/pacemaker/job_mark.hpp"
#include "agent/pacemaker/migration_targets.hpp"
#include "agent/pacemaker/move_constraint.hpp"
#include "agent/pacemaker/placement_edits.hpp"
#include "agent/pacemaker/resource_history.hpp"
#include "model/placement/overfill.hpp"

#include <chrono>
#include <thread>
#include <vector>

namespace xvm::agent::pacemaker {
namespace {

class HoldAttempts {
 public:
  HoldAttempts(const CrmClient& crm, const NewHold& hold) : crm_(crm), hold_(hold) {}

  HoldResult attempt() {
    const CommandRun read = crm_.cib().query();
    if (!read.succeeded()) return {read.note};
    pugi::xml_document document;
    (void)load_cib(document, read.output);
    const pugi::xml_node cib = document.child("cib");
    const pugi::xml_node primitive = find_primitive(cib, hold_.resource);
    if (!primitive) return {"Pacemaker has no resource " + hold_.resource};
    const node::Hold before = hold_of(primitive);
    if (!needs_new_hold(before, hold_.cause)) return {};
    const pugi::xml_node configuration = configuration_of(document);
    has_dependencies_ = read_dependencies(configuration).involve(hold_.resource);
    const bool is_alone = !has_dependencies_ &&
                          !configuration.child("constraints").child("rsc_colocation") &&
                          !can_be_overfilled(read_capacity(configuration));
    if (is_alone && before != node::Hold::dependency) {
      if (before != node::Hold::none) return {};
      return {add_hold(crm_.cib(), primitive, hold_for(hold_.cause))};
    }
    const Schedule present = crm_.schedule(read.output);
    if (!present.trouble.empty()) return {present.trouble};
    // Once: a repeat must be quicker than the other changes of a drain.
    if (!is_judged_ && needs_judgement(before)) {
      if (HoldResult result = judge(cib, home_in(present.status)); !result.error.empty())
        return result;
      is_judged_ = true;
    }
    return {write(cib, present)};
  }

 private:
  std::string home_in(const CrmStatus& status) const {
    const std::vector<std::string> nodes = status.active_on(hold_.resource);
    return hold_.home.empty() && !nodes.empty() ? nodes.front() : hold_.home;
  }

  // By the cluster as it will be after the guest's refresh.
  HoldResult judge(pugi::xml_node present, const std::string& home) {
    pugi::xml_document document;
    const pugi::xml_node cib = document.append_copy(present);
    erase_failures(cib, hold_.resource, home);
    if (hold_.cause == node::HoldCause::refused_stop) lift_health_bans(cib.child("configuration"));
    set_hold_in_place(find_primitive(cib, hold_.resource), node::Hold::retry);
    const Schedule refreshed = crm_.schedule(to_raw_xml(cib));
    if (!refreshed.trouble.empty()) return {refreshed.trouble};
    HoldGraph holds(cib, refreshed);
    const std::size_t guest = holds.position_of(hold_.resource);
    node::forecast_holds(holds.graph(), guest);
    std::string error = holds.forecast_release(crm_);
    if (error.empty()) error = holds.forecast_hold(crm_);
    if (!error.empty()) return {error};
    hold_bystanders(holds, can_be_overfilled(read_capacity(cib.child("configuration"))));
    const node::HoldObstacle obstacle = find_obstacle_to_new_hold(holds.graph(), guest);
    const node::Constraint constraint =
        owner_of_constraint(move_constraint_of(cib, hold_.resource));
    // Only the holds of guests with dependencies are revised, which tries the pin.
    if (has_dependencies_ && allows_another_target(obstacle.cost)) pin_ = untried_target(cib);
    const node::HoldVerdict verdict = node::judge_new_hold(
        {.cause = hold_.cause,
         .reason = hold_.reason,
         .cost = obstacle.cost,
         .planned = holds.resource(hold_.resource).planned,
         .constraint = constraint,
         .is_drained =
             facts_of({.id = hold_.resource, .nodes = {home}}, refreshed.status, cib).is_drained(),
         .has_untried_target = !pin_.empty(),
         .is_source = !hold_.failed_target.empty() && hold_.failed_target != home,
         .has_failed_migration = has_failed_migration(present, hold_.resource)});
    if (verdict != node::HoldVerdict::hold_and_pin) pin_.clear();
    if (is_hold(verdict)) return {};
    if (verdict == node::HoldVerdict::probe_target) {
      (void)crm_.within(std::min(crm_.bound_ms, 3'000U))
          .refresh_on(hold_.resource, hold_.failed_target);
    }
    return {.error = holds.explain(obstacle), .is_unsafe = true};
  }

  void hold_bystanders(HoldGraph& holds, bool places_by_memory) {
    bystanders_.clear();
    for (std::size_t i = 0; i < holds.graph().resources.size(); ++i) {
      if (!node::is_bystander(holds.graph(), i, places_by_memory)) continue;
      node::hold_bystander(holds.graph(), i);
      bystanders_.push_back(holds.id_at(i));
    }
  }

  std::string untried_target(pugi::xml_node cib) const {
    lift_hold_in_place(find_primitive(cib, hold_.resource));
    const Schedule next = crm_.schedule(to_raw_xml(cib), ScheduleDetail::scores);
    std::vector<std::string> nodes = migration_targets(crm_, cib, next, hold_.resource);
    std::erase(nodes, hold_.failed_target);
    return nodes.empty() ? "" : nodes.front();
  }

  std::string write(pugi::xml_node cib, const Schedule& present) const {
    HoldGraph holds(cib, present);
    node::begin_hold(holds.graph(), holds.position_of(hold_.resource), hold_.cause);
    for (const std::string& id : bystanders_) {
      if (find_primitive(cib, id)) node::hold_bystander(holds.graph(), holds.position_of(id));
    }
    const pugi::xml_node tried = move_constraint_of(holds.next_cib(), hold_.resource);
    if (owner_of_constraint(tried) == node::Constraint::temporary)
      tried.parent().remove_child(tried);
    if (!pin_.empty()) add_pin_in_place(holds.next_cib(), hold_.resource, pin_);
    holds.reserve_room(hold_.resource, home_in(present.status));
    return holds.write(crm_);
  }

  const CrmClient& crm_;
  const NewHold& hold_;
  bool has_dependencies_ = false;
  bool is_judged_ = false;
  std::string pin_;
  std::vector<std::string> bystanders_;
};

}  // namespace

HoldResult take_hold(const CrmClient& crm, const NewHold& hold) {
  using namespace std::chrono;
  const auto until = steady_clock::now() + milliseconds(hold.timeout_ms);
  for (HoldAttempts attempts(crm, hold);; std::this_thread::sleep_for(milliseconds(200))) {
    HoldResult result = attempts.attempt();
    if (result.error.empty() || result.is_unsafe || steady_clock::now() >= until) return result;
  }
}

std::string hold_after_migration(const CrmClient& crm, const NewHold& hold, node::MigrationEnd end,
                                 const std::string& state_folder, const std::string& systemctl) {
  if (!takes_hold(end)) return {};
  end.node_stops = host_goes_down(systemctl) || pacemaker_stops(systemctl);
  const std::string error =
      takes_hold(end) ? take_hold(crm, hold).error : "Pacemaker is stopping on this node";
  if (error.empty()) {
    return "the guest keeps running; it is unmanaged until the service ha-xvm has cleared the "
           "failure";
  }
  record_not_held(state_folder, hold.resource, hold.home, error);
  return "Pacemaker will shut the guest down: " + error;
}

void record_not_held(const std::string& state_folder, const std::string& resource,
                     const std::string& node, const std::string& why) {
  HistoryLog::of(state_folder)
      .append({.type = EventType::not_held, .node = node, .resource = resource, .text = why});
}

}  // namespace xvm::agent::pacemaker
