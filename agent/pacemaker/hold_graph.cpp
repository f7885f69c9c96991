#include "agent/pacemaker/hold_graph.hpp"

#include "agent/pacemaker/cib_change.hpp"
#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/cib_values.hpp"
#include "agent/pacemaker/guest_hold.hpp"
#include "agent/pacemaker/move_constraint.hpp"
#include "agent/pacemaker/placement_edits.hpp"
#include "agent/pacemaker/resource_history.hpp"
#include "agent/pacemaker/rules.hpp"
#include "model/node/left_behind.hpp"
#include "model/placement/overfill.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace xvm::agent::pacemaker {
namespace {

bool is_forgettable(pugi::xml_node configuration, pugi::xml_node primitive) {
  if (!primitive.select_node("ancestor::clone")) return false;
  const CibValues values(configuration, primitive);
  return node::may_forget_instance(
      {is_true(values.meta("promotable")), is_true(values.meta("globally-unique"))});
}

}  // namespace

void lift_hold_in_place(pugi::xml_node primitive) {
  if (!is_set_by_us(hold_of(primitive))) return;
  const Dependencies dependencies =
      read_dependencies(primitive.select_node("ancestor::configuration").node());
  std::vector<node::ClusterResource> resources;
  for (const pugi::xml_node one : dependencies.primitives) resources.push_back({hold_of(one)});
  node::lift_holds({resources, dependencies.all},
                   dependencies.position_of(attribute_of(primitive, "id")));
  for (std::size_t i = 0; i < resources.size(); ++i) {
    set_hold_in_place(dependencies.primitives[i], resources[i].hold);
  }
}

std::string check_members(const CrmClient& crm, pugi::xml_node cib) {
  const CommandRun same =
      crm.cib().run({"--query", "--no-children", "--xpath", while_members_unchanged(cib)});
  return same.succeeded() ? "" : "the cluster has changed meanwhile, or does not answer";
}

HoldGraph::HoldGraph(pugi::xml_node cib, const Schedule& schedule, const std::string& leaving)
    : read_(to_raw_xml(cib)),
      status_(schedule.status),
      dependencies_(read_dependencies(next_.append_copy(cib).child("configuration"))) {
  for (const pugi::xml_node primitive : dependencies_.primitives) {
    positions_.emplace(attribute_of(primitive, "id"), resources_.size());
    holds_read_.push_back(hold_of(primitive));
    resources_.push_back({.hold = holds_read_.back(),
                          .has_refused = has_refused(primitive),
                          .is_forgettable = is_forgettable(configuration_of(next_), primitive)});
  }
  read_status(schedule, leaving);
}

void HoldGraph::read_status(const Schedule& schedule, const std::string& leaving) {
  const pugi::xml_node cib = next_cib();
  const std::set<std::string> migrating = migrating_resources(cib, status_);
  for (const CrmResource& seen : status_.resources) {
    node::ClusterResource* r = find(seen.id);
    if (r == nullptr) continue;
    const node::Place place = facts_of(seen, status_).place();
    r->is_guest = seen.is_guest();
    r->place = std::min(r->place, place);
    r->is_failed |= seen.failed && place == node::Place::member;
    r->is_disabled |= seen.disabled;
    r->is_migrating = migrating.contains(seen.id) || seen.nodes.size() > 1;
    for (const std::string& node : seen.nodes) {
      r->nodes |= bit_of(node);
      r->node_stops |= status_.is_member(node) && status_.node(node)->shutdown;
      r->node_will_stop |= node == leaving;
    }
    if (!is_ours(r->hold)) continue;
    r->is_settled = place == node::Place::member && !is_busy(cib, schedule, seen.id) &&
                    !has_traces(cib, status_, seen);
    r->is_pinned =
        owner_of_constraint(move_constraint_of(cib, seen.id)) == node::Constraint::temporary;
  }
  for (const std::string& id : resources_without_ticket(cib)) {
    if (node::ClusterResource* r = find(id)) r->is_disabled = true;
  }
  for (const PendingAction& action : pending_actions(cib, status_)) {
    node::ClusterResource* r = find(action.resource);
    const CrmNode* target = status_.node(action.migrate_target);
    if (r != nullptr && target != nullptr && action.operation == "migrate_to")
      r->target_stops = target->shutdown;
  }
  for (const std::string& instance : schedule.probed) {
    if (node::ClusterResource* r = find(instance)) r->is_unprobed = true;
  }
}

node::ClusterResource* HoldGraph::find(const std::string& instance) {
  const auto found = positions_.find(instance.substr(0, instance.find(':')));
  return found == positions_.end() ? nullptr : &resources_[found->second];
}

// Nodes that share a bit only make a hold extend further.
std::uint64_t HoldGraph::bit_of(const std::string& node) const {
  const CrmNode* found = status_.node(node);
  return found == nullptr ? 0 : std::uint64_t{1} << (found - status_.nodes.data()) % 64;
}

std::uint64_t HoldGraph::standby_members() const {
  std::uint64_t nodes = 0;
  for (const CrmNode& n : status_.nodes) {
    if (n.standby && n.is_member()) nodes |= bit_of(n.name);
  }
  return nodes;
}

std::string HoldGraph::id_at(std::size_t position) const {
  return dependencies_.primitives[position].attribute("id").value();
}

node::Planned HoldGraph::planned_by(const ScheduledAction& a) const {
  const CrmNode* from = status_.node(a.from);
  // An instance of a clone that "moves" is one that another node lacks.
  const bool starts_instance = a.subject.find(':') != std::string::npos && !a.to.empty();
  if (from == nullptr || starts_instance) return node::Planned::other;
  return node::planned_by({.is_migration = a.migrates(),
                           .starts = !a.to.empty(),
                           .node_is_member = from->is_member(),
                           .node_is_in_standby = from->standby});
}

std::string HoldGraph::forecast_release(const CrmClient& crm) {
  for (const pugi::xml_node one : dependencies_.primitives)
    set_hold_in_place(one, node::Hold::none);
  forget_instances_left_behind(next_cib());
  // The hold of a guest that was left behind ends when it is off.
  pugi::xml_document document;
  const pugi::xml_node released = document.append_copy(next_cib());
  for (std::size_t i = 0; i < resources_.size(); ++i) {
    if (is_left_behind(resources_[i])) record_stops_on_left_nodes(released, status_, id_at(i));
  }
  const bool needs_scores = nodes_left_behind(graph()) != 0;
  const Schedule next = crm.schedule(
      to_raw_xml(released), needs_scores ? ScheduleDetail::scores : ScheduleDetail::actions);
  for (std::size_t i = 0; i < resources_.size(); ++i) {
    resources_[i].stays_unmanaged = true;
    if (needs_scores) targets_[i] = next.nodes_open_to(id_at(i));
  }
  for (const CrmResource& seen : next.status.resources) {
    if (node::ClusterResource* r = find(seen.id)) {
      r->stays_unmanaged &= !seen.managed;
      r->would_run = r->nodes != 0 && r->place != node::Place::left;
    }
  }
  for (const ScheduledAction& a : next.actions) {
    node::ClusterResource* r = find(a.subject);
    if (r == nullptr || !a.is_of_resource || a.is_blocked) continue;
    r->planned = std::max(r->planned, planned_by(a));
    r->stops_on |= bit_of(a.from);
    r->would_run = !a.to.empty();
  }
  find_displaced(next);
  return next.trouble;
}

void HoldGraph::find_displaced(const Schedule& next) {
  const placement::Capacity capacity = read_capacity(configuration_of(next_));
  if (!can_be_overfilled(capacity)) return;
  placement::MemoryFacts facts{.places = status_.places()};
  for (const ScheduledAction& a : next.actions) {
    if (!capacity.guests.contains(a.subject) || !positions_.contains(a.subject)) continue;
    const CibValues values(configuration_of(next_),
                           dependencies_.primitives[position_of(a.subject)]);
    facts.priorities[a.subject] = parse_score(values.meta("priority"));
  }
  for (const std::string& guest : displaced_guests(capacity, facts, next.places_afterwards()))
    resource(guest).is_overfilled_if_held = true;
}

void HoldGraph::reserve_room(const std::string& guest, const std::string& home) {
  placement::MemoryFacts facts{.places = status_.places()};
  facts.places[guest] = {home};
  for (const CrmResource& seen : status_.resources) {
    const node::ClusterResource* r = find(seen.id);
    if (r != nullptr && r->is_guest && (!seen.managed || r->hold != node::Hold::none))
      facts.unmanaged_guests.insert(seen.id);
  }
  write_edits(configuration_of(next_),
              reserve_unmanaged(read_capacity(configuration_of(next_)), facts));
}

std::string HoldGraph::forecast_hold(const CrmClient& crm) {
  write_holds();
  const Schedule next = crm.schedule(to_raw_xml(next_cib()));
  for (node::ClusterResource& r : resources_) r.runs_if_held = r.nodes != 0;
  for (const ScheduledAction& a : next.actions) {
    node::ClusterResource* r = find(a.subject);
    if (r == nullptr || !a.is_of_resource || a.is_blocked) continue;
    r->runs_if_held = !a.to.empty();
    r->stops_if_held |= status_.is_member(a.from) && a.shuts_down();
  }
  return next.trouble;
}

std::string HoldGraph::explain(const node::HoldObstacle& obstacle) const {
  const std::string id = id_at(obstacle.resource);
  switch (obstacle.cost) {
    case node::HoldCost::none: break;
    case node::HoldCost::keeps_down:
      if (resources_[obstacle.resource].is_guest)
        return fmt::format("a hold would keep {} from running", id);
      return fmt::format("{} must run with it, and cannot run on this node now", id);
    case node::HoldCost::delays_stop:
    case node::HoldCost::blocks:
      return fmt::format("a hold would keep Pacemaker from starting, stopping or recovering {}",
                         id);
    case node::HoldCost::is_partial:
      return fmt::format("a hold would have to extend to {}, which has failed or is down", id);
    case node::HoldCost::overfills:
      return fmt::format(
          "{} has to make room for another guest, or its node would run out of memory", id);
    case node::HoldCost::blocks_leave:
      return fmt::format("a hold would leave {} active on a node where Pacemaker is stopping", id);
    case node::HoldCost::is_ignored:
      return fmt::format("Pacemaker would stop {} in spite of a hold; see its is-managed", id);
  }
  return {};
}

std::map<std::string, std::string> HoldGraph::explain_reboots() {
  std::map<std::string, std::string> reasons;
  for (std::size_t i = 0; i < resources_.size(); ++i) {
    if (resources_[i].planned > node::Planned::migrate && gives_way(graph(), i))
      reasons[id_at(i)] = explain(find_obstacle(graph(), i));
  }
  return reasons;
}

void HoldGraph::write_holds() {
  for (std::size_t i = 0; i < resources_.size(); ++i) {
    set_hold_in_place(dependencies_.primitives[i], resources_[i].hold);
  }
}

void HoldGraph::forget_instances_left_behind(pugi::xml_node cib) const {
  for (std::size_t i = 0; i < resources_.size(); ++i) {
    if (holds_read_[i] == node::Hold::dependency && resources_[i].is_forgettable)
      record_stops_on_left_nodes(cib, status_, id_at(i));
  }
}

std::string HoldGraph::write(const CrmClient& crm) {
  write_holds();
  if (to_raw_xml(next_cib()) == read_) return {};
  if (std::string error = check_members(crm, next_cib()); !error.empty()) return error;
  return change_cib(
      crm, [this] { return NextCib{.configuration = next_epoch(next_), .present = read_}; });
}

}  // namespace xvm::agent::pacemaker
