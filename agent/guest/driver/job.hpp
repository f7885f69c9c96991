// One request of a machine as a blocking call: what to call and how long it may take. `call` runs
// on a worker thread and may outlive the driver: it captures shared or copied state only.
// Everything else belongs to the loop.
//
//   Job{.what = "observe node1", .call = [h, key] { return h->observe(key)...; },
//       .bound_ms = 10'000}
#pragma once

#include "agent/hypervisor/hypervisor.hpp"
#include "agent/system/config/config.hpp"
#include "model/machine/runner.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent {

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
  bool copies_firmware() const {
    return config.copy_firmware != CopyFirmware::never && is_qemu(uri) &&
           uri.find("/session") == std::string::npos;
  }
  NodeSet node_set() const { return NodeSet::first(static_cast<unsigned>(nodes.size())); }
};

struct Refusal {
  CallOutcome outcome = CallOutcome::refused;  // see StopRefused
  std::string note{};                          // for the log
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
  virtual Refusal refuse_stop(const RefuseStop&) { return {}; }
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
  // It answered after all: logged, never fed in (docs/developers/methods.md).
  virtual void late(std::int64_t at_us, std::string_view what, const Answer& answer) = 0;
};

}  // namespace xvm::agent
