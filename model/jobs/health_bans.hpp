// R27: Pacemaker knows nothing of a node's health, and would fail guests over to a sick one. So
// that node bans the guests that are elsewhere, as long as each has a healthier node to go to.
// Pacemaker has no "last choice": a negative score forbids a node, and a positive one permits it.
#pragma once

#include "model/jobs/controller.hpp"

namespace xvm::jobs {

// Sets those of this node, and lifts those of a node whose service is gone.
void update_health_bans(const Snapshot& s, Host& host, Decision& decision, Configuration& next);

}  // namespace xvm::jobs
