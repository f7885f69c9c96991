// What corosync.conf means for a failover, and where it would lose guests or run them twice. Pure.
#pragma once

#include "agent/cluster/ocf/cib_review.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent::pacemaker {

std::vector<Deviation> review_corosync(std::string_view text, bool has_diskless_sbd = false);

struct CorosyncFacts {
  std::uint32_t detection_ms = 0;        // of a dead node: the token's timeout and the consensus
  std::vector<std::string> sole_link{};  // the nodes' addresses, if there is no second link
  bool pair_can_split = false;           // two nodes, each with quorum when it is alone
};
CorosyncFacts read_corosync(std::string_view text);

}  // namespace xvm::agent::pacemaker
