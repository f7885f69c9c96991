// From what the nodes and the cluster manager have said to whether each guest comes back. Pure.
#pragma once

#include "agent/command/check/check_report.hpp"
#include "agent/hypervisor/node_probe.hpp"

#include <map>
#include <string>
#include <vector>

namespace xvm::agent {

// Why the cluster manager would not place a guest on a node.
struct Exclusion {
  std::string why{};
  std::string cure{};
};

// Storage that keeps a dead host's locks for a while.
struct LeasedStore {
  std::string store{};  // as in a LockReport
  std::uint32_t lease_s = 0;
};

struct ObservedGuest {
  std::string resource{};
  std::string name{};
  std::string uuid{};
  std::string home{};  // empty: it does not run
  bool is_disabled = false;
  std::vector<std::string> nodes{};  // in the order in which they are tried
  std::map<std::string, Exclusion> excluded{};
  std::uint64_t memory_kib = 0;
  bool reserves_memory = false;
  std::optional<std::string> huge_page_kib{};  // empty: of the default size
  std::optional<bool> migrates_live{};
  std::vector<std::string> makes_way_after{};  // the failure of these nodes
  std::vector<LeasedStore> stores{};
  std::optional<DowntimeEstimate> downtime{};
};

struct ObservedNode {
  HostMemory memory{};
  std::map<std::string, std::uint64_t> free_huge_kib{};  // by ObservedGuest::huge_page_kib
  std::string host_uuid{};
};

struct ObservedCluster {
  std::string asked_on{};
  std::map<std::string, ObservedNode> nodes{};
  std::vector<ObservedGuest> guests{};
  std::vector<UnprotectedGuest> unprotected{};
  std::vector<CheckFinding> findings{};
  bool has_asked_services = false;
  std::map<std::string, std::uint64_t> rehearsed_s{};  // by resource; 0: never
  bool has_capacity = false;
  std::string fencing{};  // see CheckReport
};

// What `review` finds keeps no guest from migrating, as a fault of quorum or fencing.
template <class Review>
void review_failover_only(ObservedCluster& cluster, const Review& review) {
  std::size_t i = cluster.findings.size();
  review();
  for (; i < cluster.findings.size(); ++i) cluster.findings[i].is_only_of_failover = true;
}

// `shown`: the resources to report; empty: all. The others still take up memory.
CheckReport judge_failovers(ObservedCluster cluster, const std::vector<std::string>& shown = {});

// Every guest comes back, and nothing is at risk.
bool is_all_clear(const CheckReport& report);

}  // namespace xvm::agent
