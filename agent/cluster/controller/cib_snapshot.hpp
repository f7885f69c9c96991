// One version of the CIB as model/jobs/snapshot.hpp sees it. write() turns a Configuration back
// into XML, for forecasts and commits alike.
#pragma once

#include "agent/cluster/controller/service_presence.hpp"
#include "agent/cluster/node/cluster_health.hpp"
#include "agent/cluster/node/known_guests.hpp"
#include "agent/pacemaker/cib_change.hpp"
#include "agent/pacemaker/client.hpp"
#include "agent/pacemaker/hold_graph.hpp"
#include "model/jobs/snapshot.hpp"

#include <pugixml.hpp>

#include <list>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace xvm::agent {

class CibSnapshot : public jobs::Snapshot {
 public:
  CibSnapshot() = default;
  // `text`: the whole CIB. Asks the scheduler. `self` is among the nodes even if there are too
  // many.
  CibSnapshot(CrmClient crm, const std::string& text, const std::string& self = {});
  CibSnapshot(const CibSnapshot&) = delete;
  CibSnapshot& operator=(const CibSnapshot&) = delete;

  // Why the snapshot, or a forecast since, is not to be trusted; empty: it is.
  const std::string& error() const { return error_; }
  const std::string& text() const { return schedule_.cib; }
  pugi::xml_node cib() const { return document_.child("cib"); }
  const Schedule& schedule() const { return schedule_; }

  std::optional<jobs::Resource> find(const std::string& instance) const;
  pugi::xml_node primitive(jobs::Resource r) const { return primitives_[r]; }
  std::string id_of(jobs::Resource r) const { return primitives_[r].attribute("id").value(); }
  jobs::Node node_called(const std::string& name) const;
  std::string name_of(jobs::Node n) const;  // empty: there is none
  const ConfiguredGuests& guests() const { return guests_; }
  const StateFolders& state_folders() const { return state_folders_; }

  void set_services(const ServicePresence& presence);
  void set_health(ClusterHealth health);
  // The faults that make that node worse for the guest, in words.
  std::string faults_of(jobs::Resource guest, jobs::Node n) const;

  // The forecast, in Pacemaker's own words.
  const Schedule& schedule_of(const jobs::Configuration& next) const;
  // Just before the commit: a change of holds asks the cluster once more.
  NextCib change_to(const jobs::Configuration& next) const;

  // After hold_graph(): where a guest that was left behind may start, and the guests that a
  // revision releases to be shut down, with the reason.
  std::vector<std::string> boot_targets(jobs::Resource r) const { return holds_->targets_of(r); }
  std::map<std::string, std::string> explain_reboots() const;

  // Called whenever the scheduler has answered. On a crowded host, many answers take minutes.
  std::function<void()> on_answer = [] {};

 private:
  void write(pugi::xml_node copy, const jobs::Configuration& next) const;
  Schedule ask_scheduler(const jobs::Configuration& next) const;
  const Schedule* known_forecast(const jobs::Configuration& next) const;
  std::optional<jobs::Plan> try_plan(const jobs::Configuration& next) const;
  std::optional<jobs::HoldGraph> read_holds(jobs::Node leaving) const;
  jobs::Nodes targets_once_released(jobs::Resource r) const;
  void read_nodes(const std::string& self);
  void read_resource(pugi::xml_node primitive);
  void read_status();
  jobs::Plan plan_of(const Schedule& schedule) const;
  void write_resource(pugi::xml_node copy, jobs::Resource r,
                      const jobs::ResourceSettings& next) const;

  CrmClient crm_;
  mutable std::string error_;
  pugi::xml_document document_;
  Schedule schedule_;
  ConfiguredGuests guests_;
  StateFolders state_folders_;
  ClusterHealth health_;
  std::vector<pugi::xml_node> primitives_;
  std::map<std::string, jobs::Resource> positions_;
  std::vector<std::string> node_names_;
  mutable std::list<std::pair<jobs::Configuration, Schedule>> forecasts_;
  mutable std::unique_ptr<pacemaker::HoldGraph> holds_;  // null: not asked for yet
};

}  // namespace xvm::agent
