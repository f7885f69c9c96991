// The resources of a CIB as model/node/dependency_hold.hpp sees them, and their holds written back.
// Any thread; each call of a tool is bounded.
//
//   HoldGraph holds(cib, schedule);
//   if (holds.forecast_release(crm).empty()) revise_holds(holds.graph());
//   holds.write(crm);
#pragma once

#include "agent/pacemaker/client.hpp"
#include "agent/pacemaker/dependencies.hpp"

#include <pugixml.hpp>

#include <map>
#include <string>
#include <vector>

namespace xvm::agent::pacemaker {

// For a forecast: as if that guest's hold had ended, and those of everything connected with it.
void lift_hold_in_place(pugi::xml_node primitive);

// Just before holds are committed, since a patch can only be conditional on the configuration.
// Returns why the members may not be those of that CIB any more.
std::string check_members(const CrmClient& crm, pugi::xml_node cib);

class HoldGraph {
 public:
  // `schedule` is that of `cib`. `leaving`: a node where Pacemaker is about to be stopped.
  HoldGraph(pugi::xml_node cib, const Schedule& schedule, const std::string& leaving = {});

  node::DependencyGraph graph() { return {resources_, dependencies_.all, standby_members()}; }
  std::size_t position_of(const std::string& resource) const { return positions_.at(resource); }
  node::ClusterResource& resource(const std::string& id) { return resources_[position_of(id)]; }
  std::string id_at(std::size_t position) const;
  std::string explain(const node::HoldObstacle& obstacle) const;

  // These ask the scheduler, about no holds at all and about those of the graph. They return why it
  // did not answer.
  std::string forecast_release(const CrmClient& crm);
  std::string forecast_hold(const CrmClient& crm);

  // After forecast_release(). The guests that revise_holds() would release to be shut down, with
  // the reason.
  std::map<std::string, std::string> explain_reboots();
  // Where a guest may start once those that were left behind are off.
  const std::vector<std::string>& targets_of(std::size_t guest) const { return targets_.at(guest); }

  // Marks the guests that make way for a higher priority in that forecast.
  void find_displaced(const Schedule& next);
  // With a new hold: no other guest gets the memory of those that are held.
  void reserve_room(const std::string& guest, const std::string& home);
  // In a copy of the CIB, before the holds change: a node that has left would be fenced for them.
  void forget_instances_left_behind(pugi::xml_node cib) const;
  // A copy of the CIB, for further changes that are committed with the holds.
  pugi::xml_node next_cib() const { return next_.child("cib"); }
  // In one change, unless the configuration or the members have changed. Returns why it failed.
  std::string write(const CrmClient& crm);

 private:
  node::ClusterResource* find(const std::string& instance);
  std::uint64_t standby_members() const;
  std::uint64_t bit_of(const std::string& node) const;
  node::Planned planned_by(const ScheduledAction& action) const;
  void read_status(const Schedule& schedule, const std::string& leaving);
  void write_holds();

  std::string read_;
  pugi::xml_document next_;
  CrmStatus status_;
  Dependencies dependencies_;  // of `next_`
  std::map<std::string, std::size_t> positions_;
  std::vector<node::ClusterResource> resources_;
  std::vector<node::Hold> holds_read_;
  std::map<std::size_t, std::vector<std::string>> targets_;
};

}  // namespace xvm::agent::pacemaker
