// The steps that all operations share: read the cluster, change its configuration in one write, and
// follow what Pacemaker makes of that. Whenever the process is killed, the change is made or not,
// and the service ha-xvm does the rest. Only while no node has one does a command that waits do its
// work. Main thread; blocks until the timeout.
//
//   ClusterOperation operation(order);
//   if (operation.apply({.command = jobs::Command::stop}, guests)) operation.settle(guests);
#pragma once

#include "agent/cluster/access/guest_access.hpp"
#include "agent/cluster/controller/node_controller.hpp"
#include "agent/cluster/node/host_programs.hpp"
#include "agent/command/operations/outcome.hpp"
#include "agent/system/process/deadline.hpp"
#include "model/jobs/change.hpp"

#include <pugixml.hpp>

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace xvm::agent {

using ResourceNames = std::vector<std::string>;

// What the hypervisors tell of a guest.
struct GuestLocation {
  std::string node{};                // empty: none has it, or several
  std::set<std::string> maybe_on{};  // if so: those that are silent, or have it
  bool is_off() const { return node.empty() && maybe_on.empty(); }
};
using GuestLocations = std::map<std::string, GuestLocation>;  // by resource

struct OperationOrder {
  CrmClient crm{};
  std::int64_t timeout_s = 1'800;
  bool is_dry_run = false;
  bool does_not_wait = false;
  bool is_forced = false;   // of a stop or a restart
  node::Consent consent{};  // of a start or a change of settings
  // Hears of each change of a resource's state.
  Tell tell = [](const std::string&) {};
  // Now and then, of a guest that migrates.
  std::function<void(const std::string& resource)> show_copy = [](const std::string&) {};
  // What is known against a guest; empty: nothing.
  std::function<std::string(const std::string& resource)> diagnose = [](const std::string&) {
    return std::string();
  };
  // A guest that it leaves out may be anywhere.
  std::function<GuestLocations(const ResourceNames&)> locate = [](const ResourceNames&) {
    return GuestLocations();
  };
  FindStorageLosses find_storage_losses{};
  GuestAccess access = libvirt_access();
};

struct GuestStatus {
  bool exists = false;
  node::Hold hold = node::Hold::none;
  node::Constraint constraint = node::Constraint::none;
  bool is_managed = true;    // and not blocked
  bool is_disabled = false;  // also by our mark
  bool is_restarting = false;
};

class ClusterOperation {
 public:
  // Sees each plan before it is committed. Returns why it must not be.
  using Review = std::function<std::string()>;

  // Finds the edits anew for each plan, or why there can be none.
  using Editor = std::function<Checked<placement::Edits, std::string>(const CibSnapshot&)>;

  explicit ClusterOperation(OperationOrder order);

  // Waits for a cluster that is forming. False: the outcome has an error.
  bool read();
  // ... or there is nothing to wait for, because the order says so.
  bool apply(const jobs::Change& change, const ResourceNames& guests, const std::string& node = {},
             const Review& review = {});
  // The same for edits. The guests that have to move for them migrate first, by jobs.
  bool configure(const Editor& editor, const Review& review = {});
  // For the changes that are applied from now on.
  void set_editor(Editor editor) { editor_ = std::move(editor); }
  void set_locations(GuestLocations locations) { locations_ = std::move(locations); }
  // Of the last apply().
  jobs::Submission submission() const { return plan_.submission; }
  const ResourceNames& planned_guests() const { return planned_guests_; }
  // Only until the next reading.
  const jobs::PlannedChange& plan() const { return plan_; }

  // If the cluster, as it was read last, had that configuration.
  std::vector<StorageLoss> storage_losses(const jobs::Configuration& goal) const;

  // Until `is_over`. False: the time is up.
  bool follow(const ResourceNames& resources, const std::function<bool()>& is_over);
  // Until Pacemaker has nothing more to do for them, and their pins and holds have ended where that
  // is due.
  void settle(const ResourceNames& resources);
  // Stores that request for each of them, and waits until a service has carried it out. `source`:
  // empty for the guest's own node. False: the outcome has an error.
  bool request(const ResourceNames& resources, jobs::RequestGoal goal,
               const std::string& source = {}, const std::string& target = {});
  // By the last reading that found work for a service.
  bool stands_in() const { return controller_.stands_in(); }

  // As they were read last.
  const CibSnapshot& snapshot() const { return controller_.snapshot(); }
  pugi::xml_node cib() const { return snapshot().cib(); }
  const CrmStatus& cluster() const { return snapshot().schedule().status; }
  jobs::Job job_of(const std::string& resource) const;
  bool has_job_under_way(const std::string& resource) const;
  jobs::Drain drain_of(const std::string& node) const;
  GuestStatus status_of(const std::string& resource) const;
  bool is_busy_with(const ResourceNames& resources) const;
  bool has_request(const ResourceNames& resources) const;
  std::string node_of(const std::string& resource) const;  // empty: it runs nowhere
  ResourceNames guests() const;

  // Adds the resource to the outcome, as it is now.
  void report(const std::string& resource, std::string problem = {});
  // ... with what is known against it, or else with that.
  void report_trouble(const std::string& resource, const std::string& otherwise);
  // To Pacemaker, a guest that is paused or cut off is running.
  void warn_if_flagged(const std::string& resource);

  Outcome outcome{};

 private:
  std::string try_read();
  std::string make_plan(jobs::Change change, const ResourceNames& guests, const std::string& node,
                        const Review& review);
  void tell_progress(const ResourceNames& resources, bool is_slow);
  void pause();
  bool ask_to_settle(const ResourceNames& resources, std::set<std::string>& asked);
  ResourceOutcome state_of(const std::string& resource) const;

  OperationOrder order_;
  Deadline deadline_;
  NodeController controller_;
  bool has_committed_ = false;  // the controller, since the last reading
  // Not before the command has planned: it may overrule what an earlier one has left.
  bool may_stand_in_ = false;
  Editor editor_;
  GuestLocations locations_;
  jobs::PlannedChange plan_;
  ResourceNames planned_guests_;
  ResourceNames requested_;
  Deadline next_progress_;
  std::map<std::string, std::string> told_;
  std::set<std::string> copied_by_jobs_;
};

}  // namespace xvm::agent
