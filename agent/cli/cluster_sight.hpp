// Which nodes are up and where a resource is online, says the cluster manager: the Resource Group
// Manager by its scha_* commands, Pacemaker by crm_mon. look_at_cluster() blocks for `bound_ms` at
// most; PacemakerCluster is constant data.
//
//   CrmMon crm_mon(1'800);   // one for all resources: it is asked once
//   ClusterSight c = look_at_cluster(resource, "/usr/cluster/bin", 1'800, crm_mon);
//   c.manager.empty()        // no cluster manager answers: nobody knows
#pragma once

#include "agent/cli/known_resources.hpp"
#include "agent/crm/crm_mon.hpp"
#include "agent/driver/job.hpp"
#include "model/text/json.hpp"

#include <cstdint>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

namespace xvm::agent {

// What people told the cluster to do with the resource.
enum class Order : std::uint8_t { serve, disabled, unmanaged, deleted };

struct ClusterSight {
  std::string manager{};                      // "Pacemaker", "Resource Group Manager"; empty: none
  std::vector<std::optional<bool>> member{};  // by position in the node list
  std::vector<std::optional<bool>> online{};
  Order order = Order::serve;
  std::string action{};  // "starting", "stopping", "migrating"; empty: none, or not told
  bool is_blocked = false;
  bool is_held = false;             // unmanaged by the agent
  std::set<std::string> standby{};  // nodes
  std::set<std::string> banned{};   // ... where it failed too often
};

// All that crm_mon tells of nodes and resources, read once for any number of them.
class PacemakerCluster {
 public:
  PacemakerCluster() = default;  // no cluster answers
  explicit PacemakerCluster(std::string_view crm_mon_xml);

  bool has_unmanaged_resources() const;
  void note_hold(const std::string& resource) { resources_[resource].is_held = true; }
  ClusterSight sight_of(const Resource& resource) const;

 private:
  struct Configured {
    Order order = Order::serve;
    std::string action{};
    bool is_blocked = false;
    bool is_held = false;
    std::vector<std::string> active_on{};
    std::set<std::string> banned{};
  };
  std::set<std::string> standby_{};
  std::vector<std::pair<std::string, bool>> members_{};  // all nodes, and whether they are up
  std::unordered_map<std::string, Configured> resources_{};
};

// It is asked when the first resource wants to know.
class CrmMon {
 public:
  explicit CrmMon(std::uint32_t bound_ms, std::string program = crm_mon_path)
      : bound_ms_(bound_ms), program_(std::move(program)) {}
  const PacemakerCluster& cluster();
  const std::string& text();  // XML

 private:
  void ask();

  std::uint32_t bound_ms_;
  std::string program_;
  std::once_flag asked_;
  std::string text_;
  PacemakerCluster cluster_;
};

ClusterSight look_at_cluster(const Resource& resource, const std::string& commands,
                             std::uint32_t bound_ms, CrmMon& crm_mon);

}  // namespace xvm::agent
