// Pacemaker places a guest as if those of a lower priority were not there. So a failover may stop
// one of them on a full node while another node has room. Where that can happen, the guest gets
// the weakest possible preference for the node with the most room, which only breaks that tie.
#pragma once

#include "model/placement/capacity.hpp"

namespace xvm::placement {

inline constexpr const char* fallback_prefix = "xvm-room-for-";  // of the constraint's id

// By guest, that node.
std::map<std::string, std::string> choose_fallbacks(const Capacity& capacity,
                                                    const MemoryFacts& facts);

}  // namespace xvm::placement
