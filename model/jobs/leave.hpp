// The controller's part in `xvm leave --holds` (model/node/leave.hpp).
#pragma once

#include "model/jobs/look.hpp"

namespace xvm::jobs {

// Begins what has to be done for that guest before Pacemaker stops on this node.
void prepare_leave(GuestLook& g);

// After that: sets Decision::delays_leave. Whoever runs the controller goes on while it is set and
// the timeout has time left.
void judge_leave(Look& look);

}  // namespace xvm::jobs
