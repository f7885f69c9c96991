// For how long each guest would be down if its host lost its power. Pure.
#pragma once

#include "agent/cluster/locks/lock_report.hpp"
#include "agent/command/check/failover_verdict.hpp"
#include "agent/guest/history/history_record.hpp"

namespace xvm::agent {

struct DowntimeFacts {
  pugi::xml_node configuration{};
  std::uint32_t detection_ms = 0;
  LockReports lock_reports{};
  std::vector<HistoryRecord> history{};  // what was measured here counts more than a default
  std::uint32_t sbd_wait_s = 0;          // 0: not known
};

// Also reports each lease that a guest would wait for.
void estimate_downtimes(const DowntimeFacts& facts, ObservedCluster& cluster);

}  // namespace xvm::agent
