// Runs the job controller (model/jobs/controller.hpp) on a cluster; it decides nothing. Methods are
// processes of their own and calls to libvirt have threads, so no guest waits for another.
#pragma once

#include "agent/control/job_lease.hpp"
#include "agent/crm/live_cib.hpp"
#include "agent/jobs/cib_snapshot.hpp"
#include "agent/jobs/storage_loss.hpp"
#include "agent/service/service_loop.hpp"
#include "model/jobs/controller.hpp"

#include <future>
#include <map>
#include <memory>
#include <set>
#include <string>

namespace xvm::agent {

class JobRunner {
 public:
  JobRunner(HostPrograms programs, GuestAccess access, Tell tell,
            FindStorageLosses find_losses = {});

  // Returns why it could not.
  std::string read();
  // For a command: until another read() is worth a run of the scheduler.
  void await_news(Deadline latest);
  // As it was read last.
  const CibSnapshot& snapshot() const { return *snapshot_; }
  // Adds which nodes have a service, and their health.
  const CibSnapshot& snapshot_with_services();

  // For a command, after read(): leads the jobs of nodes that have no service.
  void lead_abandoned_jobs();
  // For the service.
  [[noreturn]] void serve();

 private:
  struct Guest {
    jobs::JobMemory memory{};
    std::string state_folder{};
    std::future<std::string> method{};  // why it failed
    std::future<std::string> call{};
  };

  bool ask_sources();
  void read_nodes();
  void note_sources(pugi::xml_node configuration);
  bool leads_any() const;
  bool step();
  jobs::Host observe();
  void execute(jobs::Resource r, jobs::Work work);
  void call_libvirt(const std::string& resource, jobs::Work work, const std::string& node);
  std::future<std::string> in_worker(std::function<std::string()> work) const;
  bool collect_ended();
  void tell_once(const std::string& error);
  void tell_changes(const jobs::Configuration& next) const;
  JobLease lease_of(const std::string& resource);

  HostPrograms programs_;
  GuestAccess access_;
  Tell tell_;
  FindStorageLosses find_losses_;
  std::string self_;  // empty: a command
  ServicePresence presence_;
  ClusterHealth health_;
  std::map<std::string, jobs::ReconnectionMemory> reconnections_;
  std::unique_ptr<CibSnapshot> snapshot_ = std::make_unique<CibSnapshot>();
  std::set<std::string> sources_;  // nodes with a job, a drain or a health ban
  std::set<std::string> working_;  // ... that is under way
  std::map<std::string, Guest> guests_;
  CibWatch cib_{programs_.crm, std::chrono::milliseconds(300)};
  std::string last_error_;
};

}  // namespace xvm::agent
