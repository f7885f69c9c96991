// A drain gives each guest of its node a job: first the migrations, then the shutdowns. The standby
// comes last, when Pacemaker has nothing slow left to do.
#pragma once

#include "model/jobs/controller.hpp"

namespace xvm::jobs {

void step_drains(const Snapshot& s, const Host& host, Configuration& next);

}  // namespace xvm::jobs
