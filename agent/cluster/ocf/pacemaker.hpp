// Pacemaker behind the interface of a cluster manager (agent/guest/control/cluster.hpp).
#pragma once

#include "agent/guest/control/cluster.hpp"
#include "agent/guest/control/options.hpp"
#include "agent/guest/driver/job.hpp"
#include "agent/pacemaker/crm_mon.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent::pacemaker {

// The facts of ports/cluster.hpp under Pacemaker, as the simulated cluster tells them
// (sim/world/cluster_pacemaker.hpp). Nothing says why a stop is called, so none is guessed. Read()
// on worker threads; blocks until the bound.
//
//   PacemakerFacts facts({"vm1", {"n1", "n2"}, NodeId{0}}, {.note = say});
//   facts.read().members.contains(NodeId{1});      // n2 is not proven dead
struct FactsSubject {
  std::string resource;
  std::vector<std::string> nodes;  // the node list; a NodeId is a position in it
  NodeId self = NodeId::none;
  NodeSet retired{};  // of `nodes`; the cluster need not have them any more
  // Of `nodes`: nobody connects to them, or they never run the guest. Pacemaker's probes and stops
  // are the proof there, so they are members only while it has the resource there or is unsure.
  NodeSet unasked{};
};

struct FactsSources {
  std::function<CrmMonAnswer()> ask;
  std::function<bool()> last_plugin_ok = {};
  std::function<void(const std::string&)> note = {};
  // With the names of RefuseStop::silent.
  std::function<Refusal(std::vector<std::string>)> refuse_stop = {};
  // It may run a method, or nobody can tell.
  std::function<bool()> has_job = {};
};

// For FactsSources::ask: `first`, which was asked for a moment ago, and then crm_mon's answers.
std::function<CrmMonAnswer()> ask_after(std::optional<CrmMonAnswer> first,
                                        std::function<CrmMonAnswer()> ask);

class PacemakerFacts final : public ClusterFacts {
 public:
  PacemakerFacts(FactsSubject subject, FactsSources sources)
      : subject_(std::move(subject)), sources_(std::move(sources)) {}

  Facts read() override;
  CallOutcome silence_process_monitor() override { return CallOutcome::ok; }  // there is none
  Refusal refuse_stop(const RefuseStop& request) override;

 private:
  FactsSubject subject_;
  FactsSources sources_;
};

// Unreadable when a node of the list is none of the cluster.
Facts facts_of(const CrmStatus& status, const FactsSubject& subject);

// What it said before the method began.
struct PacemakerTold {
  std::vector<std::string> other_nodes{};  // may run the guest as well; the list had no place
  std::optional<CrmStatus> status{};
  std::vector<OtherGuest> other_guests{};  // none for a repeated monitor
  std::vector<std::string> excluded{};     // see excluded_nodes(); only for a start
};

class Pacemaker final : public Cluster {
 public:
  explicit Pacemaker(FactsSources sources, PacemakerTold told = {})
      : sources_(std::move(sources)), told_(std::move(told)) {}

  Engine engine() const override { return Engine::pacemaker; }
  std::string_view program() const override { return "guest"; }
  std::string log_tag(const Options& o) const override {
    return fmt::format("guest({},{})", o.resource, to_text(o.method));
  }
  std::vector<std::string> other_nodes() const override { return told_.other_nodes; }
  bool is_no_resource(const std::string& name) const override;
  bool is_deleted(const std::string& name) const override;
  bool was_deleted_since(const std::string& name, std::int64_t unix_s,
                         bool was_member) const override;
  std::string domain_of(const std::string& resource, const Options&) const override;
  std::vector<OtherGuest> other_guests() const override { return told_.other_guests; }
  std::shared_ptr<ClusterFacts> facts(const Prepared& prepared, const Say&,
                                      std::int64_t) const override;
  bool probes_starts() const override { return false; }

 private:
  FactsSources sources_;
  PacemakerTold told_;
};

}  // namespace xvm::agent::pacemaker
