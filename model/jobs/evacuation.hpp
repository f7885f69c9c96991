// R20: the healthy guests leave a node that is about to give up a guest for its hanging storage,
// since that may get it fenced. Each is submitted as by `xvm migrate`, to the targets of a drain.
// node::step_evacuation() says when this begins, and how long the other guest waits for it.
#pragma once

#include "model/jobs/look.hpp"

namespace xvm::jobs {

void evacuate(Look& look);

}  // namespace xvm::jobs
