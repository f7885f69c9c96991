// The configuration of one guest in a Pacemaker cluster as plain data, made from the policy and
// from what an administrator wants. It is printed as XML, for pcs and for crmsh,
// so that the three cannot differ.
//
//   ClusterPlan plan = make_plan({.resource = "web", .domain = "web", .nodes = {"n1", "n2"}});
//   std::fputs(to_xml(plan).c_str(), stdout);
#pragma once

#include "agent/config/config.hpp"
#include "model/vocabulary/enum_text.hpp"

#include <pugixml.hpp>

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent::pacemaker {

// What a Pacemaker cluster needs so that it keeps guests as ha-xvm means it: options, defaults,
// times of the operations. The template is made from this table, and a live cluster is held against
// it.
//
//   for (const Advice& a : cluster_options()) say(a.name, a.value, a.because);
struct Advice {
  std::string_view name;
  std::string_view value;
  std::string_view because;  // one clause
};

std::span<const Advice> cluster_options();  // crm_config
std::span<const Advice> guest_defaults();   // meta attributes of every guest

// The same times as the meta-data of the agent has.
struct OperationAdvice {
  std::string_view name;
  std::uint32_t interval_s;  // 0: not repeated
  std::uint32_t timeout_s;
  std::string_view because;
};
std::span<const OperationAdvice> guest_operations();

// What Pacemaker gives an operation for which nobody configured a timeout.
inline constexpr std::uint32_t default_timeout_s = 20;

// What a cluster has already, so that a template for one more guest overwrites none of it: its
// options, its nodes, its resources, its means to fence. read_present is pure; ask_present blocks
// for `bound_ms` at most.
//
//   const PresentCluster present = ask_present(2'000);      // empty where no cluster answers
//   ClusterPlan plan = make_plan(wishes, present);
struct PresentCluster {
  std::vector<std::string> options{};  // of crm_config, by name
  std::vector<std::string> nodes{};
  std::vector<std::string> resources{};  // also groups and clones
  bool can_fence = false;                // by a device, or by SBD without a disk

  bool has(const std::vector<std::string>& names, std::string_view name) const;
};

// `xml` as cibadmin --query prints it.
PresentCluster read_present(std::string_view xml);
PresentCluster ask_present(std::uint32_t bound_ms);

// Whether the cluster can reset a node. SBD without a disk is no resource: each node resets itself,
// and the others wait for stonith-watchdog-timeout, which Pacemaker 3.0.2 reads as
// fencing-watchdog-timeout first.
bool can_fence(pugi::xml_node configuration);

struct PlanWishes {
  std::string resource = "web";
  std::string domain = "web";
  std::string admin{};  // a folder that all nodes share; empty: none
  std::string peer_uri = "qemu+tls://%n/system";
  std::vector<std::string> nodes{"node1", "node2"};
  std::vector<Affinity> affinities{};  // to other resources: + near, - apart, doubled: always
  std::string fence_agent = "fence_ipmilan";
  // After a failed migration the guest runs on where it is, and Pacemaker leaves it alone until
  // somebody cleans up. Otherwise it is shut down and booted on the target.
  bool stays_after_failed_move = false;
  // Only the resource itself, in place of the one that has this name already.
  bool replaces = false;
};

struct NameValue {
  std::string name;
  std::string value;
};

struct PlannedOperation {
  std::string name;
  std::uint32_t interval_s = 0;
  std::uint32_t timeout_s = 0;
  std::string on_fail{};  // empty: as Pacemaker thinks best
};

struct PlannedResource {
  std::string id;
  std::string standard;  // "ocf", "stonith"
  std::string provider;  // empty for stonith
  std::string type;
  std::vector<NameValue> parameters;
  std::vector<NameValue> meta;
  std::vector<PlannedOperation> operations;
};

struct PlannedColocation {
  std::string id;
  std::string resource;
  std::string with;
  std::string score;
};

struct PlannedBan {
  std::string id;
  std::string resource;
  std::string node;
};

struct ClusterPlan {
  std::vector<NameValue> options;
  std::vector<PlannedResource> fences;  // one for each node, never on the node that it fences
  std::vector<PlannedBan> bans;
  PlannedResource guest;
  std::vector<PlannedColocation> colocations;
  bool two_nodes = false;
  bool only_guest = false;
};

// What `present` has is left as it is: no option, and no fence device where it can fence.
ClusterPlan make_plan(const PlanWishes& wishes, const PresentCluster& present = {});

// A ClusterPlan as text for the three tools that administrators use: XML for cibadmin, commands of
// pcs, commands of crmsh. Each text says in comments what corosync.conf needs.
//
//   to_text(plan, PlanSyntax::pcs)   // "pcs property set stonith-enabled=true\n..."
enum class PlanSyntax : std::uint8_t { xml, pcs, crmsh };

std::string to_text(const ClusterPlan& plan, PlanSyntax syntax);

}  // namespace xvm::agent::pacemaker
