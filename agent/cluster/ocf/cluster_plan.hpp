// The configuration of one guest in a Pacemaker cluster as plain data, made from the policy and
// from what an administrator wants. It is printed as XML, for pcs and for crmsh,
// so that the three cannot differ.
//
//   ClusterPlan plan = make_plan({.resource = "web", .domain = "web", .nodes = {"n1", "n2"}});
//   std::fputs(to_xml(plan).c_str(), stdout);
#pragma once

#include "agent/pacemaker/cib_values.hpp"
#include "agent/system/config/config.hpp"
#include "model/settings/recommended_settings.hpp"
#include "model/vocabulary/enum_text.hpp"

#include <pugixml.hpp>

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent::pacemaker {

struct PlanWishes {
  std::string resource = "web";
  std::string domain = "web";
  std::string admin{};  // a directory that all nodes share; empty: none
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

// What `configuration` has is left as it is: no option, and no fence device where it can fence.
ClusterPlan make_plan(const PlanWishes& wishes, pugi::xml_node configuration = {});

// As a <primitive> below `parent`.
void add_resource(pugi::xml_node parent, const PlannedResource& resource);

// A ClusterPlan as text for the three tools that administrators use: XML for cibadmin, commands of
// pcs, commands of crmsh. Each text says in comments what corosync.conf needs.
//
//   to_text(plan, PlanSyntax::pcs)   // "pcs property set stonith-enabled=true\n..."
enum class PlanSyntax : std::uint8_t { xml, pcs, crmsh };

std::string to_text(const ClusterPlan& plan, PlanSyntax syntax);

}  // namespace xvm::agent::pacemaker
