// The facts of one resource as RGM tells them, through the scha_* commands. Called on worker
// threads; each call blocks for bound_ms at most, plus half a second when a command had to be
// killed.
//
//   GdsFacts facts(gds_subject(resource), {.hinted_target = ..., .last_plugin_ok = ...});
//   Facts f = facts.read();   stop_intent(Engine::gds, f, self);
//
// Unreadable never migrates. Of what the commands do not tell clearly:
//   ON_OFF_SWITCH, RG_STATE   that fact alone is `unreadable`
//   TARGET_NODES              `unavailable` where the command refuses (before 4.2 there is no such
//                             tag): the hint of `xvm switch` counts, if there is one. No answer is
//                             `unavailable` too, but asks no hint. A target outside of the node
//                             list is `one` with NodeId::none.
//   STATUS                    not ok
//   NODESTATE_NODE            of any node: the facts are not readable, all nodes count as members
//   RG_STATE_NODE             of a member: it counts as online, and as a node where a method runs
// The engine says "online" of every state but OFFLINE and UNMANAGED (R3): PENDING_OFFLINE has a
// stop running, and ERROR_STOP_FAILED waits for an administrator because that stop did not prove
// anything. A giveover cannot be told from a switch here (TARGET_NODES is filled for both); that it
// does not migrate is the work of the status and of the last plugin probe (R10).
#pragma once

#include "agent/cluster/gds/cluster_commands.hpp"
#include "agent/guest/control/method_budget.hpp"
#include "agent/guest/driver/job.hpp"
#include "agent/guest/store/admin_folder.hpp"
#include "agent/system/config/node_names.hpp"
#include "model/ports/cluster.hpp"
#include "model/ports/hypervisor.hpp"
#include "model/records/claim_record.hpp"
#include "model/vocabulary/claim.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent {

// How long the cluster lets a method run: the resource's Start_timeout or Stop_timeout and, for a
// stop, its type. Under SUNW.gds a stop command is killed after 80 % of
// Stop_timeout; under ORCL.gds all of it is the command's. Any thread; ask_timeout blocks as
// ClusterCommands do.
//
//   TimeoutAnswer a = ask_timeout(cluster, {.resource = "web-rs", .group = "web-rg",
//                                           .tag = "STOP_TIMEOUT", .type = true});
//   a.timeout_s == 600; stop_has_all(a.type) == false;   // "SUNW.gds:6"
struct TimeoutQuestion {
  std::string resource;
  std::string group;
  std::string tag = {};  // STOP_TIMEOUT, START_TIMEOUT; empty: not asked
  bool type = false;     // whether the type is asked
};

// One command for each thing that is asked, side by side.
TimeoutAnswer ask_timeout(const ClusterCommands& cluster, const TimeoutQuestion& question);

// The target that `xvm switch` left for the stop it causes, read from ADMIN, for clusters that have
// no TARGET_NODES (before Solaris Cluster 4.2). Any thread; blocks for as long as the
// administrative file system does, so the caller bounds it.
//
//   SwitchTarget hint = hinted_target(AdminFolder(admin, "web-rs"), names, "web-rs");
//   if (hint.target) ...; else if (!hint.note.empty()) log(hint.note);
struct SwitchTarget {
  std::optional<NodeId> target;
  std::string note;  // why a hint that is there does not count; empty when there is none
};

// A hint counts only for this resource and for the newest claim, which must be readable.
SwitchTarget hinted_target(const AdminFolder& admin, const records::NodeNames& names,
                           const std::string& resource);

// A hint that names the node which the guest is leaving calls that move off. It was written while
// the claim was moving, and settling links two more at most.
bool is_called_off(const AdminFolder& admin, const records::NodeNames& names,
                   const std::string& resource, NodeId self);

// Which resource: copied, since a worker may outlive the method.
struct GdsSubject {
  std::string resource;
  std::string group;
  std::vector<std::string> nodes;  // the node list; a NodeId is a position in it
  NodeId self = NodeId::none;
  NodeSet retired{};  // of `nodes`; the cluster need not have them any more
};

inline GdsSubject gds_subject(const Resource& resource) {
  return {resource.name, resource.group, resource.nodes, resource.self, resource.retired};
}

// What the commands cannot tell. Each may be empty; each must be bounded by whoever gives it.
struct GdsSources {
  // The target of a hint of `xvm switch` that is for the newest claim.
  std::function<std::optional<NodeId>()> hinted_target = {};
  std::function<bool()> last_plugin_ok = {};
  std::function<void(const std::string&)> note = {};  // a line for the log: what was not readable
  std::function<bool()> host_goes_down = {};
  std::function<bool()> called_off = {};  // by `xvm switch --cancel`
};

class GdsFacts final : public ClusterFacts {
 public:
  GdsFacts(GdsSubject subject, GdsSources sources, ClusterCommandSettings settings = {},
           std::uint32_t bound_ms = 8'000);

  Facts read() override;
  CallOutcome silence_process_monitor() override;
  // Failover_mode HARD resets the node of a stop that fails.
  ElsewhereTold ask_to_stay() override;

 private:
  void read_group(const std::vector<ClusterAnswer>& answers, Facts& facts) const;
  void read_targets(const ClusterAnswer& answer, Facts& facts) const;
  void read_nodes(const ClusterCommands& cluster, const std::vector<std::string>& in_cluster,
                  Facts& facts) const;
  void judge_node(NodeId node, const ClusterAnswer& up, const ClusterAnswer& state,
                  Facts& facts) const;
  void note(const std::string& what, const ClusterAnswer& answer) const;

  GdsSubject subject_;
  GdsSources sources_;
  ClusterCommandSettings settings_;
  std::uint32_t bound_ms_;
};

}  // namespace xvm::agent
