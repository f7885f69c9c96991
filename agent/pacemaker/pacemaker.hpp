// The cluster as Pacemaker sees it from this node: who may be alive, and where it believes a
// resource active. One command (crm_mon) answers both. Its XML is a documented interface, while the
// libraries behind it change their names with each release and would tie the agent to one; the
// scheduler alone can say who is unclean. read_picture is pure; ask_cluster blocks until its bound.
//
//   PictureAnswer a = ask_cluster("vm1", 8'000);
//   if (a.picture) use(a.picture->nodes); else log(a.note);
#pragma once

#include "agent/control/cluster.hpp"
#include "agent/control/options.hpp"
#include "agent/driver/job.hpp"
#include "agent/pacemaker/agent_call.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent::pacemaker {

// What the cluster calls this node. Claims and the questions to peers go by that name, the host may
// call itself otherwise. Pacemaker tells each action that it begins; to an agent that a person
// calls (crm_resource --force-start, pcs resource debug-start) it tells nothing.
//
//   const std::string self = own_name(call, 2'000);      // empty: nobody tells

// From the call, else from the cluster (crm_node). Without Pacemaker a node is called as its host.
// Empty: Pacemaker is installed, and does not answer.
std::string own_name(const AgentCall& call, std::uint32_t bound_ms);

// For a node whose cluster does not answer: the host's name, if one of `nodes` is called so; as it
// is written there. Empty: none is.
std::string host_among(const std::vector<std::string>& nodes);

// Nodes where Pacemaker neither runs a resource nor looks for it: resource-discovery of its
// location constraints is `never` beside a score of -INFINITY, or other nodes are `exclusive`. No
// start has to wait for the word of a machine that an administrator keeps out of this. barred_nodes
// is pure; ask_constraints blocks until its bound.
//
//   barred_nodes(ask_constraints(4'000), {"vm1", "its-group"}, {"n1", "n2", "quorum"})

// As `cibadmin --query --scope constraints` prints them; empty: nobody answers, nobody is barred.
std::string ask_constraints(std::uint32_t bound_ms);

// `resources`: it and the groups that it is in. Constraints with rules are passed over: what they
// say changes with the nodes' attributes.
std::vector<std::string> barred_nodes(std::string_view constraints,
                                      const std::vector<std::string>& resources,
                                      const std::vector<std::string>& nodes);

// Nodes where Pacemaker looks for the resource, but that a lasting constraint keeps it from.
// Those of a move or a ban by command (cli-...) do not count. Pure.
std::vector<std::string> excluded_nodes(std::string_view constraints,
                                        const std::vector<std::string>& resources);

struct ClusterNode {
  std::string name;
  // Offline and clean: fenced, or left in order. Everybody else may run a guest: who is unclean
  // waits for his fencing, who is pending joins.
  bool proven_dead = false;
  // False: the system inside a guest or a bundle, a node that only votes, or one where Pacemaker's
  // probe of this resource found no hypervisor (or not this agent). No guest can be there.
  bool can_run_guests = true;
  bool is_settled = false;  // online, clean and joined: Pacemaker knows what runs there
  friend bool operator==(const ClusterNode&, const ClusterNode&) = default;
};

struct ClusterPicture {
  std::vector<ClusterNode> nodes;
  std::vector<std::string> resources{};  // all that are configured
  std::vector<std::string> active_on;    // the resource is active there, or an action for it runs
  std::vector<std::string> groups{};     // that the resource is in
  bool action_runs = false;              // ... that starts, stops or moves it
  // Resources that the cluster is to run by another agent for guests.
  std::vector<std::string> of_other_agents{};
  std::vector<std::string> deleted{};  // of `resources`: listed only until they have stopped
};

struct PictureAnswer {
  std::optional<ClusterPicture> picture;
  bool no_cluster = false;  // none runs on this node
  std::string note;         // one line: why there is no picture
};

// An action starts, stops or moves a resource of that role in crm_mon's XML: "Starting",
// "Stopping", "Migrating". The attribute `pending` beside it tells of monitors alone.
bool is_under_way(std::string_view role);

PictureAnswer read_picture(std::string_view crm_mon_xml, std::string_view resource);

PictureAnswer ask_cluster(const std::string& resource, std::uint32_t bound_ms);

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
  std::function<PictureAnswer()> ask;
  std::function<bool()> last_plugin_ok = {};
  std::function<void(const std::string&)> note = {};
};

class PacemakerFacts final : public ClusterFacts {
 public:
  PacemakerFacts(FactsSubject subject, FactsSources sources)
      : subject_(std::move(subject)), sources_(std::move(sources)) {}

  Facts read() override;
  CallOutcome silence_process_monitor() override { return CallOutcome::ok; }  // there is none

 private:
  FactsSubject subject_;
  FactsSources sources_;
};

// The facts that a picture holds. Unreadable when a node of the list is none of the cluster.
Facts facts_of(const ClusterPicture& picture, const FactsSubject& subject);

// Guests that the cluster runs by another agent (VirtualDomain, Xen). One that is ours as well
// would run twice as soon as either resource moves: that agent asks nobody before it starts.
// definitions_in() is pure; ask_other_agents() blocks until its bound.
//
//   for (const OtherGuest& g : ask_other_agents(picture.of_other_agents, 4'000)) compare(g.file);

// crm_mon's name of the agent.
bool runs_guests(std::string_view resource_agent);

// `cib_resources`: <resources> as cibadmin prints them.
std::vector<OtherGuest> definitions_in(std::string_view cib_resources,
                                       const std::vector<std::string>& resources);

std::vector<OtherGuest> ask_other_agents(const std::vector<std::string>& resources,
                                         std::uint32_t bound_ms);

// What it said before the method began.
struct PacemakerTold {
  std::vector<std::string> other_nodes{};  // may run the guest as well; the list had no place
  std::vector<std::string> resources{};    // all of the cluster; empty: not told
  std::vector<OtherGuest> other_guests{};  // none for a repeated monitor
  std::vector<std::string> deleted{};
  std::vector<std::string> excluded{};  // see excluded_nodes(); only for a start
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
  bool is_deleted(const std::string& name) const override {
    return std::ranges::count(told_.deleted, name) > 0;
  }
  bool was_deleted_since(const std::string& name, std::int64_t unix_s) const override;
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
