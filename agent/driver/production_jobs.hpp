// The requests of the tables as real calls: libvirt, the administrative file system, the cluster's
// commands, plugins. The only place that knows both sides of the ports. job_for() and gave_up() on
// the loop; the calls they make run on workers and share nothing with the loop but what shared_ptr
// keeps alive.
//
//   ProductionJobs jobs({resource, hypervisors, facts, admin, state});
//   Driver(setting, jobs, times, recorder).run();
#pragma once

#include "agent/config/config.hpp"
#include "agent/driver/driver.hpp"
#include "agent/hypervisor/hypervisor.hpp"
#include "agent/hypervisor/libvirt_connection.hpp"
#include "agent/store/admin_folder.hpp"
#include "agent/store/local_folder.hpp"
#include "model/machine/runner.hpp"

#include <array>
#include <atomic>
#include <chrono>
#include <ctime>
#include <functional>
#include <future>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent {

// --- definition copies ---------------------------------------------------------------------------

// Copies of a guest's definition on the nodes that may start it, where they share no folder. They
// travel over the connections by which nodes ask each other anyway, and libvirt keeps them there as
// a secret ("virsh secret-list"): on the disk of that node, for root alone, as definitions may hold
// passwords. A node reads its own when it is to start the guest. Called on workers.
//
//   const SentCopies sent = send_copies(*folder, others, copy);   // those that lack it, at once
//   if (sent.kept_by == 0) nobody else has it
//   std::string trouble = take_copy(own_hypervisor, folder, "web");

struct DefinitionCopy {
  std::string resource;
  std::string_view definition;
  std::string_view metadata;  // its ExportRecord
};

struct CopyKeeper {
  std::string node;
  std::shared_ptr<Hypervisor> hypervisor;
};

struct SentCopies {
  std::size_t kept_by = 0;  // of the nodes that were named
  std::string trouble{};    // one clause for each node that does not have it
};

// The folder remembers who has which, so that nothing is sent twice. Waits no longer than
// `patience` for a node; what comes later is still kept there.
SentCopies send_copies(const LocalFolder& folder, const std::vector<CopyKeeper>& others,
                       const DefinitionCopy& copy,
                       std::chrono::milliseconds patience = std::chrono::seconds(3));

// By what the folder remembers.
bool nobody_lacks(const LocalFolder& folder, const std::vector<CopyKeeper>& others,
                  std::string_view definition);

// What this node was sent, if that is newer than what it has. A line for the log, or nothing.
std::string take_copy(Hypervisor& own, const LocalFolder& folder, const std::string& resource);

// Whether the node has a copy of just this definition; empty: yes, else why not.
std::string fault_of_copy(Hypervisor& there, const std::string& resource,
                          std::string_view definition);

// --- production jobs -----------------------------------------------------------------------------

// The hypervisors of a resource's nodes: the own one and, by PEER_URI, every other. After a call
// that did not answer the object is withdrawn and a new connection is used (architecture, section
// 1); its thread is left behind. Used by the loop only; the objects it hands out are shared with
// workers.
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
  std::function<Answer(Subject)> inspect = {};  // validate
  std::function<Answer()> run_plugin = {};      // probe
  CallBounds bounds = {};
  // When the machine's migration_limit runs out (R11).
  std::chrono::steady_clock::time_point migrate_until = {};
  std::string node_folder = {};  // node-local, shared by all resources: migration slots
  // The nodes share no folder: the others get copies of the definition.
  bool sends_copies = false;
  Method method = Method::start;
  std::function<void(const std::string&)> say = [](const std::string&) {};  // a line for the log

  std::int64_t until_abort_ms() const;
};

// Who is a member must be known once the copy has arrived, and the guest stands still while the
// cluster is asked. So that question is put while the memory flows, from the moment at which the
// target shows the copy: a target that is fenced after its answer loses the copy with it. Any
// thread.
//
//   ahead->follow(facts, target_has_the_copy);   // a copy begins
//   ahead->forget();                             // it went wrong, and the answer is void
//   Facts now = ahead->take(*facts);
class FactsAhead : public std::enable_shared_from_this<FactsAhead> {
 public:
  void follow(std::shared_ptr<ClusterFacts> facts, std::function<bool()> has_copy);
  void forget();
  // What was asked ahead, seconds ago at most; else asks now.
  Facts take(ClusterFacts& facts);

 private:
  bool ask(ClusterFacts& facts, unsigned copy);

  std::mutex mutex_;
  std::atomic<unsigned> copy_ = 0;  // counts on when one is over
  std::shared_future<Facts> answer_;
  std::chrono::steady_clock::time_point asked_at_{};
};

class ProductionJobs final : public JobMaker {
 public:
  explicit ProductionJobs(Tools tools);

  Job job_for(const Action& action) override;
  void gave_up(const Action& action) override;
  void watch(NodeId node, std::function<void()> nudge) override;
  void unwatch(NodeId node) override;

  // A node whose hypervisor did not answer a call that changes something (R14).
  bool has_abandoned_call(NodeId node) const { return abandoned_.contains(node); }

 private:
  std::vector<CopyKeeper> copy_keepers();
  // hypervisor_jobs.cpp
  bool hangs_here(NodeId node) const;
  Job make(const Observe& a);
  Job make(const Define& a);
  Job make(const SendShutdown& a);
  Job make(const Act& a);
  Job make(const AbortJob& a);
  Job make(const AwaitIdle& a);
  Job make(const AskWitness& a);
  // migration_jobs.cpp
  Job make(const CheckTarget& a);
  Job make(const AskElsewhere& a);
  Job make(const StartMigration& a);
  // production_jobs.cpp
  Job make(const ReadClaim& a);
  Job make(const LinkClaim& a);
  Job make(const Export& a);
  Job make(const Quarantine& a);
  Job make(const RecordDebt& a);
  Job make(const SettleDebts& a);
  Job make(const ReadFacts& a);
  Job make(const SilenceProcessMonitor& a);
  Job make(const Inspect& a);
  Job make(const RunPlugin& a);
  template <class Other>
  Job make(const Other& a);  // timers and the like never get here

  Tools tools_;
  Hypervisors hypervisors_;
  std::shared_ptr<Facts> last_facts_ = std::make_shared<Facts>();
  std::shared_ptr<FactsAhead> facts_ahead_ = std::make_shared<FactsAhead>();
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

// --- definitions ---------------------------------------------------------------------------------

// Definitions on their way between hypervisors and files: export, quarantine, and the best
// definition to define from (2008 design, sections 4 and 7; R8, R9). Called on workers; blocks on
// the hypervisor and on file systems.
//
//   Answer a = export_definition(hypervisor, tools, node);     // Exported{node, intact}

// Dumps, writes to ADMIN and to the node-local folder, reads back. local-only when ADMIN failed, or
// where none of `others` took the copy that stands for ADMIN's.
Answer export_definition(Hypervisor* hypervisor, const Tools& tools, NodeId node,
                         const std::vector<CopyKeeper>& others = {});

// Keeps a copy of a definition that is about to be undefined on a node that does not hold the
// domain.
Answer quarantine_definition(Hypervisor* hypervisor, const Tools& tools, NodeId node);

// The file that DOMAIN names. Where this node has none, the copy that one with the file left on
// ADMIN (lend_definition): any node may be the first that starts the guest.
TextFile read_domain_file(const std::string& path, const AdminFolder& admin);
void lend_definition(const std::string& path, const AdminFolder& admin);

// Somebody edited the file since; an export counts, not the file, and nobody would notice.
bool was_edited(const std::string& path, const AdminFolder& admin);
// ... and applied that by hand.
void take_as_applied(const std::string& path, const AdminFolder& admin);

// ADMIN's export, else this node's copy, else the file that DOMAIN names; empty when there is none:
// `why` then tells what is wrong with each.
std::string best_definition(const Tools& tools, std::string* why = nullptr);

// For people: "2026-11-23T01:30:00Z". Nothing is ever computed from it.
std::string wall_time_text(std::time_t moment = std::time(nullptr));

}  // namespace xvm::agent
