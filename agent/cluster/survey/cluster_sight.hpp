// Which nodes are up and where a resource is online, says the cluster manager: the Resource Group
// Manager by its scha_* commands, Pacemaker by crm_mon. look_at_cluster() blocks for `bound_ms` at
// most.
//
//   CrmMon crm_mon(1'800);   // one for all resources: it is asked once
//   ClusterSight c = look_at_cluster(resource, "/usr/cluster/bin", 1'800, crm_mon);
//   c.manager.empty()        // no cluster manager answers: nobody knows
#pragma once

#include "agent/cluster/controller/service_presence.hpp"
#include "agent/cluster/node/cluster_health.hpp"
#include "agent/cluster/node/marks.hpp"
#include "agent/cluster/survey/failed_clones.hpp"
#include "agent/cluster/survey/known_resources.hpp"
#include "agent/guest/driver/job.hpp"
#include "agent/pacemaker/crm_mon.hpp"
#include "model/text/json.hpp"

#include <cstdint>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <string_view>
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
  bool is_held = false;                      // unmanaged by the agent
  bool is_dependency = false;                // ... for the sake of another guest
  std::set<std::string> standby{};           // nodes
  std::set<std::string> banned{};            // ... where it failed too often
  std::set<std::string> unclean{};           // ... that wait to be fenced
  std::set<std::string> pending{};           // ... that run Corosync, but no Pacemaker
  std::set<std::string> failed_resources{};  // that are no guests and run nowhere
  // "db on n1": a guest whose stop keeps a recovery waiting, if either is this resource's.
  std::string delaying_stop{};
  std::string job{};                 // its state; empty: it has none
  std::set<std::string> draining{};  // nodes
  bool lacks_quorum = false;
  std::optional<bool> is_quorate{};
  std::vector<std::string> failed_fencings{};                  // nodes that are still unclean
  std::map<std::string, std::vector<ReportedFault>> faults{};  // by member
};

ClusterSight sight_of(const CrmStatus& status, const Resource& resource);

// It is asked when the first resource wants to know.
class CrmMon {
 public:
  explicit CrmMon(std::uint32_t bound_ms, std::string program = crm_mon_path, Schedule known = {})
      : bound_ms_(bound_ms),
        program_(std::move(program)),
        status_(std::move(known.status)),
        known_cib_(std::move(known.cib)) {}
  const CrmStatus& status();  // without nodes: no cluster answers
  ClusterSight sight_of(const Resource& resource);
  // What that guest meets, or would meet, on that node. None if that is no member.
  std::vector<ReportedFault> faults_of(const std::string& node, const std::string& guest);
  const std::vector<FailedClone>& failed_clones();
  // These two after status().
  bool lacks_quorum() const { return status_.is_quorate == false && !marks_.ignores_quorum; }
  bool is_draining(const std::string& node) const { return marks_.drains.contains(node); }

 private:
  std::uint32_t bound_ms_;
  std::string program_;
  std::once_flag asked_;
  CrmStatus status_;
  std::string known_cib_;
  Marks marks_;
  ClusterHealth health_;
  std::vector<FailedClone> failed_clones_;
  std::set<std::string> without_service_;
  std::vector<std::string> failed_fencings_;
};

ClusterSight look_at_cluster(const Resource& resource, const std::string& commands,
                             std::uint32_t bound_ms, CrmMon& crm_mon);

}  // namespace xvm::agent
