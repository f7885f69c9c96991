// Runs the controller (model/jobs/controller.hpp) on a cluster: it reads the inputs, carries out
// the effects and commits, and decides nothing. Methods are processes of their own and calls have
// threads, so no guest waits for another. One thread.
//
//   if (controller.read().empty()) controller.look();
#pragma once

#include "agent/cluster/controller/guest_supervisor.hpp"
#include "agent/cluster/controller/loss_inquiry.hpp"
#include "agent/guest/control/job_lease.hpp"
#include "agent/guest/storage/evacuation_lock.hpp"
#include "agent/guest/storage/storage_report.hpp"
#include "agent/pacemaker/live_cib.hpp"

#include <future>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

namespace xvm::agent {

// For a loop on this node that only supervises its guests.
ControllerSetup without_jobs(ControllerSetup setup);

class NodeController {
 public:
  explicit NodeController(ControllerSetup setup, FindStorageLosses find_losses = {});
  NodeController(const NodeController&) = delete;
  NodeController& operator=(const NodeController&) = delete;

  // Returns why it could not.
  std::string read();
  // As it was read last.
  const CibSnapshot& snapshot() const { return *snapshot_; }
  // Adds which nodes have a service, and their health.
  const CibSnapshot& snapshot_with_services();
  // After read(). Returns whether the configuration has changed.
  bool look();
  // By the last look, if nothing changes.
  Deadline next_look() const { return next_look_; }
  // When a look that nothing has called for may run the scheduler again. In a large cluster it
  // would otherwise run all the time while Pacemaker works.
  Deadline rested() const { return rested_; }
  // A call or a review has not ended, or the last look has ended one.
  bool is_at_work() const { return supervisor_.is_at_work() || has_reviewed_; }

  // --- for a command -----------------------------------------------------------------------------

  // Its last look has found no node with a service, and has done their work.
  bool stands_in() const { return stands_in_; }
  GuestSupervisor::Guest& guest(const std::string& resource) { return supervisor_[resource]; }
  // For the snapshot that was read last.
  void read_balance_facts();
  // Until another read() is worth a run of the scheduler.
  void await_news(Deadline latest);

  // --- for `xvm leave --holds` -------------------------------------------------------------------

  void begin_leave(const node::LeaveTimeout& timeout) { leave_ = timeout; }
  bool has_time_to_leave() const { return leave_ && leave_->left_s(uptime_s()) > 0; }
  // By the last look; empty: nothing.
  const std::string& what_delays_leave() const { return delay_; }

  // --- for the service ---------------------------------------------------------------------------

  CibWatch::End await_change(Deadline latest);
  // Returns whether a method or a call has ended.
  bool collect_ended();
  // Reads what the services report, and publishes this one's heartbeat. Returns whether that
  // calls for a look.
  bool exchange_reports();
  // It has a job, a drain, a request or a fault to see to.
  bool leads_any() const;
  // ... or a guest is held, by the present configuration. That is much cheaper than read().
  bool is_concerned();
  // On any node.
  bool has_jobs_under_way() const { return !working_.empty(); }

 private:
  struct JobOfGuest {
    jobs::JobMemory memory{};
    std::string state_folder{};
    bool keeps_lease = false;
    std::optional<std::uint32_t> dirty_mib_s{};
    std::future<std::string> method{};  // why it failed
    std::future<std::string> call{};
  };

  bool is_service() const { return !setup_.self.empty() && setup_.runs_jobs; }
  bool is_current(const std::string& cib) const;
  void read_failures();
  bool ask_sources();
  void read_nodes();
  bool lacks_service(const std::string& node) const;
  void note_sources(pugi::xml_node configuration);
  void show_life();
  std::set<std::string> state_folders() const;
  StorageReport read_storage() const;
  jobs::Host observe();
  void observe_jobs(jobs::Host& host);
  void execute_for_node(const jobs::Decision& decision);
  void execute_jobs(const jobs::Host& host, const jobs::Decision& decision);
  void execute(jobs::Resource r, jobs::Work work);
  void begin_measurement(const jobs::Host& host, const std::vector<jobs::Resource>& guests);
  bool collect_measurement();
  void call_libvirt(const std::string& resource, jobs::Work work, const std::string& node);
  bool commit(const jobs::Configuration& next);
  void tell_once(const std::string& error);
  void tell_changes(const jobs::Configuration& next) const;
  JobLease lease_of(const std::string& resource);

  const ControllerSetup setup_;
  CibWatch cib_;
  LossInquiry losses_;
  GuestSupervisor supervisor_{setup_, cib_.interrupter()};
  ServicePresence presence_;
  std::int64_t published_s_ = 0;
  std::int64_t renewed_s_ = 0;
  bool is_stuck_ = false;  // it cannot read or decide
  ClusterHealth health_;
  std::vector<NodeValue> memory_reports_;
  std::future<bool> copying_amounts_;
  std::map<std::string, EvacuationLock> evacuation_locks_;  // by state directory
  std::unique_ptr<CibSnapshot> snapshot_ = std::make_unique<CibSnapshot>();
  std::int64_t read_s_ = 0;
  CrmStatus failures_;               // with the fail counts, if there may be any
  std::set<std::string> sources_;    // nodes with a job, a drain, a request or a health ban
  std::set<std::string> working_;    // ... that is under way
  std::set<std::string> requested_;  // the sources of requests
  bool stands_in_ = false;
  bool has_marks_ = false;  // of a hold, a refusal or a restart
  std::map<std::string, JobOfGuest> jobs_;
  std::future<GuestRates> measurement_;
  std::uint32_t sent_mib_s_ = 0;
  std::map<std::string, jobs::ReconnectionMemory> reconnections_;
  std::map<std::string, jobs::RequestId> ended_jobs_;      // by resource
  std::map<std::string, jobs::RequestId> ended_requests_;  // the same
  std::map<std::string, jobs::RequestId> ended_drains_;    // by node
  jobs::NodeMemory memory_;
  std::optional<node::LeaveTimeout> leave_;
  std::string delay_;
  bool has_committed_ = false;
  bool has_reviewed_ = false;
  Deadline next_look_{};
  Deadline rested_{};
  Deadline next_report_{};
  std::string last_error_;
};

}  // namespace xvm::agent
