// How fast guests dirty their memory, and how fast they are copied (model/jobs/copy_turn.hpp).
#pragma once

#include "agent/cluster/node/hypervisor_access.hpp"

namespace xvm::agent {

// Takes about a second for any number of guests, but blocks as long as libvirt does.
GuestRates measure_guest_rates(const std::vector<RateQuestion>& questions);

}  // namespace xvm::agent
