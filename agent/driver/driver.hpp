// Runs one method for real: the host of its run (model/machine/runner.hpp) with threads and a
// monotonic clock. Every call runs on a thread of its own, is bounded, and can end as unknown; the
// loop itself never blocks on anything but its mailbox. Run() on one thread, once. Threads of calls
// that never return are left behind: the program ends by _exit after flushing and never joins them.
//
//   Driver driver(setting, jobs, TimeSettings{.budget_ms = 600'000}, recorder);
//   Finish end = driver.run();
#pragma once

#include "agent/config/config.hpp"
#include "agent/hypervisor/emulator.hpp"
#include "agent/hypervisor/hypervisor.hpp"
#include "agent/store/local_folder.hpp"
#include "model/machine/context.hpp"
#include "model/machine/runner.hpp"
#include "model/machine/step.hpp"
#include "model/ports/cluster.hpp"
#include "model/records/resource_records.hpp"
#include "model/vocabulary/claim.hpp"

#include <array>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent {

// --- job -----------------------------------------------------------------------------------------

// One request of a machine as a blocking call: what to call and how long it may take. `call` runs
// on a worker thread and may outlive the driver: it captures shared or copied state only.
// Everything else belongs to the loop.
//
//   Job{.what = "observe node1", .call = [h, key] { return h->observe(key)...; },
//       .bound_ms = 10'000}

// Everything that is known of the resource a method is called for: its names, its configuration,
// its nodes, its domain. Fixed for the time of the method. Workers share it.
//
//   Resource r{.name = "web-rs", .group = "web-rg", .config = config, .nodes = {"n1", "n2"}};
//   r.node_name(NodeId{1}) == "n2"
struct Resource {
  std::string name;
  std::string group;
  Config config;
  std::vector<std::string> nodes;  // the node list, at most 16; a NodeId is a position in it
  NodeId self = NodeId::none;
  DomainKey key;      // uuid empty: the domain is not known to anybody yet
  std::string uri;    // of the own node's hypervisor; never empty
  NodeSet retired{};  // of `nodes`: the newest claim alone names them, the node list does not

  std::string node_name(NodeId node) const {
    return index(node) < nodes.size() ? nodes[index(node)] : std::string("?");
  }
  NodeSet node_set() const { return NodeSet::first(static_cast<unsigned>(nodes.size())); }
};

// Where the facts about the cluster come from: the cluster manager's commands, or nobody. Called on
// worker threads; may block.
//
//   StandaloneFacts facts(resource);      // one node, no cluster manager
//   facts.read().members == NodeSet::of(self)
class ClusterFacts {
 public:
  virtual ~ClusterFacts() = default;
  virtual Facts read() = 0;
  // PMF off (2008 design, section 4); ok where there is none.
  virtual CallOutcome silence_process_monitor() = 0;
  // Whether a stop may leave a sound guest alone; `homes` is not the cluster manager's to tell.
  virtual ElsewhereTold ask_to_stay() { return {}; }
};

// No cluster manager is there. A resource of one node knows its only member; with more nodes in the
// list nobody can say who is up, so the facts are unreadable and every node counts as a member: a
// start then needs an answer from each (R3).
class StandaloneFacts final : public ClusterFacts {
 public:
  explicit StandaloneFacts(const Resource& resource) : resource_(resource) {}
  Facts read() override;
  CallOutcome silence_process_monitor() override { return CallOutcome::ok; }

 private:
  const Resource& resource_;
};

// What a call brought: the machine's event (none for what is only written down, like a debt), and a
// line for the log.
struct Answer {
  std::optional<Event> event;
  std::string detail{};
  bool is_logged = false;  // who made it has told the log
};

struct Job {
  std::string what;  // for logs: "destroy n1"
  std::function<Answer()> call;
  std::int64_t bound_ms = 10'000;
};

// Turns the requests of the tables into jobs. One per method call; used by the loop only.
class JobMaker {
 public:
  virtual ~JobMaker() = default;

  // Every action but the timers', Watch, Unwatch, Report and Finish.
  virtual Job job_for(const Action& action) = 0;

  // The job of this action did not answer in time: what it used must not be used again (its thread
  // may be stuck in it), and the call may still take effect (R14).
  virtual void gave_up(const Action& action) = 0;

  // Calls `nudge` from any thread when something may have changed on the node.
  virtual void watch(NodeId node, std::function<void()> nudge) = 0;
  virtual void unwatch(NodeId node) = 0;
};

// What the loop tells about itself: every step, every answer that came too late, every wait that
// was given up. The log and the trace are made from it.
class Recorder {
 public:
  virtual ~Recorder() = default;

  virtual void begun(const Setting& setting) = 0;
  virtual void stepped(std::int64_t at_us, const Machine& before, const Event& event, Taken taken,
                       const Outbox& actions, const Machine& after) = 0;
  // What a call said besides its event.
  virtual void detail(std::string_view what, std::string_view text) = 0;
  // The event that a call brought, or that stands for its silence, and what was said with it: why a
  // hypervisor refused, who holds a lock. Empty: nothing was.
  virtual void answered(const Event&, std::string_view) {}
  // A call did not answer within bound_ms; the machine is told "unknown".
  virtual void gave_up(std::string_view what, std::int64_t bound_ms) = 0;
  // It answered after all: logged, never fed in (architecture, section 1).
  virtual void late(std::int64_t at_us, std::string_view what, const Answer& answer) = 0;
};

// --- driver --------------------------------------------------------------------------------------

// How worker threads hand answers to the one loop. Held by shared_ptr: a worker that is stuck for
// ever posts into a mailbox that nobody reads any more, and harms nobody. Nudges may come without
// end: of each node one waits at most, so that answers get through. Post() from any thread; take()
// from the loop.
//
//   auto box = std::make_shared<Mailbox>();
//   std::thread([box] { box->post({.ticket = 7, .answer = answer}); }).detach();
//   if (auto letter = box->take(deadline)) ...

using Clock = std::chrono::steady_clock;

struct Letter {
  std::uint64_t ticket = 0;  // of the job; 0: a nudge
  NodeId nudged = NodeId::none;
  Answer answer{};
};

class Mailbox {
 public:
  void post(Letter letter);

  // The oldest letter, or nothing once `deadline` has passed.
  std::optional<Letter> take(Clock::time_point deadline);

 private:
  std::mutex mutex_;
  std::condition_variable arrived_;
  std::deque<Letter> letters_;
  NodeSet nudged_;  // nodes whose nudge is among the letters
};

class Driver {
 public:
  // `began` is the method's real start; jobs and recorder must outlive run().
  Driver(const Setting& setting, JobMaker& jobs, const TimeSettings& times, Recorder& recorder,
         Clock::time_point began = Clock::now());

  // Always returns before the end of the budget, whatever hangs: every wait is bounded, and nothing
  // is begun near the end, so that the machine comes to its verdict from what it knows. One that
  // has none even then failed, reason unsettled.
  Finish run();

  // What its run asks of it.
  const Outbox& step(Run& run, const Event& event);
  void ask(const Action& action, Asker asker);
  void arm(Timer timer);
  bool is_looking(NodeId node) const;
  void forget_look(NodeId node);
  void watch(NodeId node);
  void unwatch(NodeId node);
  void finish(const Finish& finish) { finish_ = finish; }

 private:
  struct Pending {
    Action action;
    std::string what;
    std::optional<Event> if_silent;
    std::int64_t bound_ms;
    Clock::time_point deadline;
    std::optional<Asker> asker;  // none: nobody waits for it now

    bool is_look_at(NodeId node) const;
  };
  struct Watched {
    bool nudged = false;  // since it was asked: what it brings may be old already
    Clock::time_point next_look{};
  };

  std::int64_t now_ms() const;
  std::int64_t now_us() const;
  Clock::time_point at_ms(std::int64_t ms) const;

  void start_call(Job& job, std::uint64_t ticket);
  void nudge(NodeId node);
  void receive(Letter& letter);
  void give_up_on(std::uint64_t ticket);
  void hear(const Pending& pending, const std::optional<Event>& event);
  Clock::time_point next_deadline() const;
  void run_out();
  bool run_out_first_timer(Clock::time_point now);
  bool has_notes_to_write() const;

  Run run_;
  JobMaker& jobs_;
  TimePlan plan_;
  Recorder& recorder_;
  Clock::time_point began_;
  Outbox out_;
  std::shared_ptr<Mailbox> mailbox_ = std::make_shared<Mailbox>();
  std::map<std::uint64_t, Pending> pending_;
  std::map<std::uint64_t, std::string> abandoned_;
  std::array<Clock::time_point, enum_count<Timer>> timers_{};  // of those that are armed
  std::array<Watched, max_nodes> watched_{};
  std::uint64_t last_ticket_ = 0;
  std::optional<Finish> finish_;
};

// --- node state ----------------------------------------------------------------------------------

// What this node remembers of a resource between method calls (architecture, section 4):
// model/records' LocalState in agent/store's LocalFolder. Any thread; each change is one locked
// replacement of the state file.
//
//   NodeState state(LocalFolder(default_state_folder, "web-rs"), "web-rs", names);
//   state.remember_claim(claim);            // a line for the log when it could not be done
//
// A state file that cannot be understood is set aside for people and counts as empty: it only ever
// held what observation can tell again, and nothing in it may stop a stop (R1).

// This node's monotonic clock, as records keep it.
records::Stamp stamp_now();

class NodeState {
 public:
  NodeState(LocalFolder folder, std::string resource, records::NodeNames names);

  records::LocalState read() const;
  std::string trouble() const;  // why read() gave an empty state although a file is there

  // The newest claim this node ever read; none when its nodes left the list.
  Claim last_seen() const;
  std::optional<Emulator> emulator() const;

  // Each returns a line for the log when it could not be done, else nothing.
  std::string remember_domain(const std::string& domain, const std::string& uuid) const;
  std::string remember_claim(const Claim& claim) const;  // that was read: never an older one
  // That this node linked: nothing newer is there, also when ADMIN was emptied and epochs begin
  // anew.
  std::string remember_linked(const Claim& claim) const;
  std::string remember_started(const std::optional<Emulator>& emulator) const;
  std::string stamp_unknown(bool unknown) const;  // the first time only; false forgets the stamp
  std::string remember_plugin(bool ok) const;
  std::string add_debt(const records::OwedDebt& owed) const;
  std::string forget_debts(const std::vector<std::string>& but_those_of = {}) const;  // node names
  std::string begin_call(const std::string& call, const std::string& node) const;
  std::string end_call(const std::string& call) const;
  std::string forget_calls() const;

  const LocalFolder& folder() const { return folder_; }
  const records::NodeNames& names() const { return names_; }

 private:
  // `edit` returns false when there is nothing to write.
  std::string change(const std::function<bool(records::LocalState&)>& edit) const;

  LocalFolder folder_;
  std::string resource_;
  records::NodeNames names_;
};

}  // namespace xvm::agent
