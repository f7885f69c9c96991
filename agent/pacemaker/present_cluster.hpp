// What a cluster has already, so that a template for one more guest overwrites none of it: its
// options, its nodes, its resources, its means to fence. read_present is pure; ask_present blocks
// for `bound_ms` at most.
//
//   const PresentCluster present = ask_present(2'000);      // empty where no cluster answers
//   ClusterPlan plan = make_plan(wishes, present);
#pragma once

#include <pugixml.hpp>

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent::pacemaker {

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

}  // namespace xvm::agent::pacemaker
