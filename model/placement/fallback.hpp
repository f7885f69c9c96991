// A fallback is the weakest possible preference of a guest for another node. It moves nothing, and
// only breaks the tie when the guest has to leave, so one that is out of date does no harm.
// A guest gets one for two reasons:
// - Pacemaker places a guest as if those of a lower priority were not there. So a failover may stop
//   one of them on a full node while another node has room.
// - It is the partner of an optional rule, which Pacemaker ignores when it places that partner
//   (Rule::must_lack_influence()).
#pragma once

#include "model/placement/capacity.hpp"

namespace xvm::placement {

inline constexpr const char* fallback_prefix = "xvm-room-for-";  // of the constraint's id

// By guest, that node.
std::map<std::string, std::string> choose_fallbacks(const Capacity& capacity,
                                                    const MemoryFacts& facts);

}  // namespace xvm::placement
