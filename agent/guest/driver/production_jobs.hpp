// The requests of the tables as real calls: libvirt, the administrative file system, the cluster's
// commands, plugins. The only place that knows both sides of the ports. job_for() and gave_up() on
// the loop; the calls they make run on workers and share nothing with the loop but what shared_ptr
// keeps alive.
//
//   ProductionJobs jobs({resource, hypervisors, facts, admin, state});
//   Driver(setting, jobs, times, recorder).run();
#pragma once

#include "agent/guest/definitions/places.hpp"
#include "agent/guest/driver/facts_ahead.hpp"
#include "agent/guest/driver/job.hpp"
#include "agent/guest/driver/node_state.hpp"
#include "agent/guest/store/admin_folder.hpp"
#include "agent/guest/store/local_folder.hpp"
#include "agent/hypervisor/hypervisor.hpp"
#include "agent/hypervisor/watch.hpp"
#include "agent/system/files/wall_time.hpp"
#include "model/machine/runner.hpp"
#include "model/node/host_shutdown.hpp"

#include <array>
#include <atomic>
#include <chrono>
#include <ctime>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent {

// The hypervisors of a resource's nodes: the own one and, by PEER_URI, every other. After a call
// that did not answer the object is withdrawn and a new connection is used
// (docs/developers/methods.md); its thread is left behind. Used by the loop only; the objects it
// hands out are shared with workers.
//
//   auto h = hypervisors.at(node);      // shared: the worker keeps its copy
//   hypervisors.withdraw(node);         // the next at() makes a new one
class Hypervisors {
 public:
  using Make = std::function<std::shared_ptr<Hypervisor>(const std::string& uri, bool is_peer)>;

  Hypervisors(const Resource& resource, Make make);

  std::shared_ptr<Hypervisor> at(NodeId node);
  void withdraw(NodeId node);

  // The URI under which `node` is reached from here; empty for a peer without PEER_URI.
  std::string uri_of(NodeId node) const;

 private:
  const Resource& resource_;
  Make make_;
  std::array<std::shared_ptr<Hypervisor>, max_nodes> at_{};
};

// What the jobs work with; all of it outlives every worker (shared) or is copied into its call.
struct Tools {
  std::shared_ptr<const Resource> resource;
  Hypervisors::Make make_hypervisor;
  std::shared_ptr<ClusterFacts> facts;
  std::shared_ptr<const AdminFolder> admin;
  std::shared_ptr<const NodeState> state;
  records::NodeNames names;
  std::function<Answer(Subject)> inspect = {};           // validate and start
  std::function<Answer()> run_plugin = {};               // probe
  std::function<Examined(const Examine&)> examine = {};  // probe
  std::function<void()> note_resume = [] {};             // probe: it has resumed the guest
  std::function<void(const std::string& why)> note_refused_resume = [](const std::string&) {};
  CallBounds bounds = {};
  // When the machine's migration_limit runs out (R11).
  std::chrono::steady_clock::time_point migrate_until = {};
  bool is_migrate_to = false;
  // These are for JobWait. The copy ends by the host's deadline too.
  bool keeps_running = false;
  std::function<bool()> may_abort_backup = [] { return false; };
  std::function<void(bool)> note_waiting = [](bool) {};
  std::function<std::optional<node::HostShutdown>()> host_shutdown = [] { return std::nullopt; };
  std::string node_folder = {};  // node-local, shared by all resources: migration slots
  Method method = Method::start;
  std::function<void(const std::string&)> say = [](const std::string&) {};  // a line for the log
  // A start adds the time for which its storage has held it up.
  std::shared_ptr<std::atomic<std::uint64_t>> waited_ms =
      std::make_shared<std::atomic<std::uint64_t>>();

  std::int64_t until_abort_ms() const;
};

class BootAttempts;

class ProductionJobs final : public JobMaker {
 public:
  explicit ProductionJobs(Tools tools);

  Job job_for(const Action& action) override;
  void gave_up(const Action& action) override;
  void watch(NodeId node, std::function<void()> nudge) override;
  void unwatch(NodeId node) override;

 private:
  // definition_jobs.cpp
  DefinitionPlaces places_for(NodeId subject);
  Job make(const Export& a);
  Job make(const Quarantine& a);
  Job make(const Define& a);
  // hypervisor_jobs.cpp
  bool hangs_here(NodeId node) const;
  Job make(const Observe& a);
  Job make(const SendShutdown& a);
  Job make(const Act& a);
  Job make(const AbortJob& a);
  Job make(const AwaitIdle& a);
  Job make(const AskWitness& a);
  // migration_jobs.cpp
  Job make(const CheckTarget& a);
  Job make(const AskElsewhere& a);
  Job make(const StartMigration& a);
  // storage_jobs.cpp
  Job boot_when_ready(const Act& a, Job create);
  // production_jobs.cpp
  Job make(const ReadClaim& a);
  Job make(const LinkClaim& a);
  Job make(const RecordDebt& a);
  Job make(const SettleDebts& a);
  Job make(const ReadFacts& a);
  Job make(const SilenceProcessMonitor& a);
  Job make(const Inspect& a);
  Job make(const RunPlugin& a);
  Job make(const Examine& a);
  Job make(const RefuseStop& a);
  template <class Other>
  Job make(const Other& a);  // timers and the like never get here

  Tools tools_;
  Hypervisors hypervisors_;
  std::shared_ptr<Facts> last_facts_ = std::make_shared<Facts>();
  std::shared_ptr<FactsAhead> facts_ahead_ = std::make_shared<FactsAhead>();
  std::shared_ptr<BootAttempts> boot_attempts_;
  NodeSet abandoned_;
  bool has_read_ = false;  // a claim
  // Nodes whose hypervisor let a call run out, or whose last observation was unknown: a daemon that
  // is dead is as silent as one that hangs. Workers write it.
  std::shared_ptr<std::array<std::atomic<bool>, max_nodes>> silent_ =
      std::make_shared<std::array<std::atomic<bool>, max_nodes>>();
  // This node's guest, behind its silent daemon. A worker writes it.
  std::shared_ptr<std::atomic<bool>> ended_its_emulator_ =
      std::make_shared<std::atomic<bool>>(false);
  // The guest has left this node, and libvirt is not done with what is left of it. Workers write
  // it.
  std::shared_ptr<std::atomic<bool>> clears_up_ = std::make_shared<std::atomic<bool>>(false);
  std::array<std::unique_ptr<Watch>, max_nodes> watches_{};
};

}  // namespace xvm::agent
