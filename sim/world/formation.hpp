// What a cluster looks like before its first event: how many nodes, and for each domain its policy,
// its group and what which node holds. What is left as it is here is what an administrator leaves
// after xvm_register: defined on the node that the group prefers, exported, shut off.
//
//   Formation f = alike({.nodes = 2, .domains = 1}, {.behaviour = fakes::Behaviour::hung});
//   f.domains[0].group.stop_timeout_s = 120;
//   if (const FormationFault fault = check(f)) refuse(text_of(fault));
#pragma once

#include "fakes/rgm/step.hpp"
#include "sim/world/world.hpp"

#include <optional>
#include <string>
#include <vector>

namespace xvm::sim {

struct ClusterSize {
  unsigned nodes = 3;    // 1..16
  unsigned domains = 3;  // 1..64
  friend constexpr bool operator==(const ClusterSize&, const ClusterSize&) = default;
};

// What belongs to a domain under Pacemaker alone.
struct PacemakerDomainForm {
  std::vector<std::uint8_t> after = {};  // these domains start before it (rsc_order); at most 4
  std::uint16_t memory = 0;              // utilization
  bool needs_storage = false;            // see pacemaker::ResourceConfig
  bool has_address = false;
  bool has_optional_orders = false;
  std::uint8_t priority = 0;
};

struct DomainForm {
  Policy policy{};
  // node_count 0: all nodes, domain 0 preferring node 0, domain 1 node 1 and so on.
  rgm::GroupConfig group{};
  fakes::Behaviour behaviour = fakes::Behaviour::graceful;
  fakes::OnCrash on_crash = fakes::OnCrash::preserve;
  bool locks_image = false;
  bool exported = true;
  std::optional<NodeSet> defined = {};  // nullopt: on the node that the group prefers
  NodeSet executing = {};               // booted by hand before the cluster formed
  PacemakerDomainForm pacemaker{};
  bool has_long_copy = false;  // a migration takes minutes
};

// What belongs to a cluster under Pacemaker alone. Node lists, timeouts and affinities are those of
// the groups.
struct PacemakerForm {
  pacemaker::ClusterConfig cluster{};  // votes and two_node follow from the nodes
  pacemaker::Score stickiness = 0;     // resource-stickiness
  std::uint16_t node_memory = 0;       // capacity of every node
  std::uint16_t migration_threshold = 0;
  std::uint16_t failure_timeout_s = 0;
  pacemaker::MultipleActive multiple_active = pacemaker::MultipleActive::stop_start;
  bool has_location_scores = true;  // in the order of a node list
  bool has_service = false;
  bool waits_for_events = false;
};

struct Formation {
  std::uint8_t node_count = 3;                                   // 1..16
  std::vector<DomainForm> domains = std::vector<DomainForm>(3);  // 1..64
  std::uint8_t faults_of_a_kind = 0;                             // that may still strike, each
  Engine engine = Engine::gds;
  PacemakerForm pacemaker{};
  // False: no definition ever changes, and a store only has a copy or has none.
  bool has_versions = false;
};

// All domains alike.
Formation alike(ClusterSize size, const DomainForm& form = {});

// The last node only votes: it has no hypervisor, and is on no guest's list.
void let_last_node_vote(Formation& f);

constexpr ClusterSize size_of(const Formation& f) {
  return {f.node_count, static_cast<unsigned>(f.domains.size())};
}

// The configuration of the domain's group, with its node list filled in.
rgm::GroupConfig group_config(const Formation& f, unsigned domain);

// The same under Pacemaker. A node list is a preference that any stickiness outweighs, a node that
// is not in it is ruled out; a strong affinity is a mandatory colocation, a weak one a wish.
pacemaker::ResourceConfig resource_config(const Formation& f, unsigned domain);
pacemaker::ClusterConfig cluster_config(const Formation& f);

struct FormationFault {
  enum class What : std::uint8_t { none, node_count, domain_count, unknown_node, group, order };
  What what = What::none;
  unsigned domain = 0;
  rgm::ConfigError group = rgm::ConfigError::none;
  explicit operator bool() const { return what != What::none; }
  bool is_of_a_domain() const { return what == What::unknown_node || what == What::group; }
};

// The first thing that no cluster could be formed of.
FormationFault check(const Formation& f);
// Without the name of the domain, which the caller knows.
std::string text_of(const FormationFault& fault);

}  // namespace xvm::sim
