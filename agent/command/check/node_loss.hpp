// What Pacemaker would do if each node failed in turn, by its own scheduler, and whether the others
// could fence it and would keep quorum. The cluster itself is only read.
#pragma once

#include "agent/command/check/failover_verdict.hpp"
#include "agent/pacemaker/schedule.hpp"

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace xvm::agent {

struct PacemakerAnswers {
  std::string trouble{};  // why nothing is known
  std::string cib{};
  std::map<std::string, Schedule> losses{};  // by failed node
  std::string quorum{};                      // corosync-quorumtool -s
  std::string corosync_conf{};
  std::map<std::string, Schedule> standbys{};  // by node; only where resources are ordered
  std::vector<std::string> failed_fencings{};  // nodes
  std::string sbd_devices{};
  std::uint32_t sbd_wait_s = 0;  // until a node must have reset itself; 0: not known
};

PacemakerAnswers ask_about_losses(std::uint32_t bound_ms);

// Orders and excludes each guest's nodes, and adds findings. Pure.
void apply_losses(const PacemakerAnswers& answers, ObservedCluster& cluster);

bool has_fencing(const std::string& cib);

}  // namespace xvm::agent
