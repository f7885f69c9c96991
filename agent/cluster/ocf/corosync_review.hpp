// Where the quorum section of corosync.conf would lose guests or run them twice. Pure.
#pragma once

#include "agent/cluster/ocf/cib_review.hpp"

#include <string_view>
#include <vector>

namespace xvm::agent::pacemaker {

std::vector<Deviation> review_corosync(std::string_view text, bool has_diskless_sbd = false);

}  // namespace xvm::agent::pacemaker
