// How a cluster should be configured for its guests, and where a given one differs.
#pragma once

#include "agent/config/config.hpp"
#include "model/vocabulary/enum_text.hpp"

#include <pugixml.hpp>

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent::pacemaker {

// --- cluster plan --------------------------------------------------------------------------------

// The configuration of one guest in a Pacemaker cluster as plain data, made from the policy and
// from what an administrator wants. It is printed as XML, for pcs and for crmsh,
// so that the three cannot differ.
//
//   ClusterPlan plan = make_plan({.resource = "web", .domain = "web", .nodes = {"n1", "n2"}});
//   std::fputs(to_xml(plan).c_str(), stdout);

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

// --- attribute sets ------------------------------------------------------------------------------

// The parameters of a resource as Pacemaker puts them together: from several sets with scores, from
// sets and values that stand elsewhere (id-ref), from its template. The configuration must outlive
// what is asked of it. Pure.
//
//   std::vector<AttributeSet> sets = sets_of(configuration, primitive);
//   values_of(configuration, sets).at("config")

struct AttributeSet {
  pugi::xml_node there;  // a child of the resource or of its template
  pugi::xml_node meant;  // the same, or what it refers to
  int score = 0;

  bool has_rule() const { return static_cast<bool>(meant.child("rule")); }
};

std::vector<AttributeSet> sets_of(pugi::xml_node configuration, pugi::xml_node owner);

// Without those that depend on a rule. `sets`: those of the template first.
std::map<std::string, std::string> values_of(pugi::xml_node configuration,
                                             std::vector<AttributeSet> sets);

// The element of that id; none for an empty one.
pugi::xml_node with_id(pugi::xml_node below, std::string_view id);

// --- cib review ----------------------------------------------------------------------------------

// Where a live cluster deviates from the policy, in words for people: the
// cluster's options, the guest's meta attributes and the times of its operations, as Pacemaker
// itself finds them: set at the resource, at its group or template, in the defaults, or built in.
//
//   for (const Deviation& d : review_cib(xml, "web")) warn(d.text);

// What counts for a resource in a CIB, wherever it is configured: at the resource, its template or
// group, in the defaults of the cluster. The document must outlive what is asked of it.
//
//   CibValues cib(configuration, primitive);
//   cib.meta("allow-migrate")          // "true", or empty: nobody says
//   cib.operation("stop").timeout_s    // 600

// "600s", "10min", "30" (seconds): nothing when it is no such time.
std::optional<std::uint32_t> seconds_of(std::string_view text);

// As Pacemaker reads a truth.
bool is_true(std::string_view value);

// An option of crm_config; empty: not set.
std::string cluster_option(pugi::xml_node configuration, std::string_view name);

struct CibOperation {
  bool is_there = false;  // configured for the resource, and enabled
  std::string timeout;    // as written, wherever; empty: nobody says
  std::string on_fail;
};

class CibValues {
 public:
  CibValues(pugi::xml_node configuration, pugi::xml_node primitive)
      : configuration_(configuration), primitive_(primitive) {}

  std::string parameter(std::string_view name) const;
  std::string meta(std::string_view name) const;
  CibOperation operation(std::string_view name) const;

 private:
  pugi::xml_node resource_template() const;

  pugi::xml_node configuration_;
  pugi::xml_node primitive_;
};

// Whether the guest never migrates, and starts only after other resources, such as a Filesystem.
bool follows_other_resources(pugi::xml_node configuration, const std::string& resource);

struct Deviation {
  bool is_grave = false;  // two copies, or a guest that nobody restarts
  std::string text{};     // one line: what is so, what is advised, why
  bool is_blind = false;  // nothing was compared: no answer, or no such resource yet
};

// `xml` as cibadmin --query prints it. One that cannot be read, or has no such resource, is one
// deviation that says so.
std::vector<Deviation> review_cib(std::string_view xml, std::string_view resource);

// The quorum section of corosync.conf.
std::vector<Deviation> review_corosync(std::string_view text);

// Asks this node's Pacemaker and Corosync for their configuration and holds it against the policy:
// for validate-all, which warns of what it finds and fails for none of it. Blocks for `bound_ms` at
// most.
//
//   for (const Deviation& d : review_live_cluster("web", 5'000)) if (!d.is_blind) warn(d.text);

// A cluster that does not answer is one deviation that says so.
std::vector<Deviation> review_live_cluster(
    const std::string& resource, std::uint32_t bound_ms,
    const std::string& corosync_conf = "/etc/corosync/corosync.conf");

}  // namespace xvm::agent::pacemaker
