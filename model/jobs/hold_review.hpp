// The review of a held guest: the looks from a question about its hold to the answer. It has
// Pacemaker probe the guest, asks the hypervisors and the scheduler, and then ends the hold or
// leaves it, as node::judge_hold() says. A review refreshes only once, because each refresh aborts
// Pacemaker's transition; what is left at its timeout is taken up by a later one. Several nodes
// may review one guest at once, and each may be killed at any moment.
#pragma once

#include "model/jobs/look.hpp"

namespace xvm::jobs {

inline constexpr std::int64_t review_timeout_s = 30;

// ReviewStage::holding holds the guest first: Pacemaker restarts a guest whose migration fails,
// unless it is unmanaged.
void begin_review(GuestLook& g, ReviewStage stage, node::HoldPurpose purpose,
                  std::int64_t timeout_s = review_timeout_s);

// Of an open one, while no call runs. Its end is in `g.step`.
void continue_review(GuestLook& g);

}  // namespace xvm::jobs
