// A drain gives each guest of its node a job: first the migrations, then the shutdowns. The standby
// comes last, when Pacemaker has nothing slow left to do.
#pragma once

#include "model/jobs/controller.hpp"

namespace xvm::jobs {

void step_drains(const Snapshot& s, const Host& host, Configuration& next);

// Whether `xvm leave` goes on waiting. Pacemaker would leave a guest behind that it does not know
// of, and a drain may end early or never begin, as on a node that is joining a new DC.
constexpr bool delays_shutdown(const Drain& drain, bool expects_guest, bool is_quorate) {
  return expects_guest || (is_quorate && drain.is_under_way());
}

}  // namespace xvm::jobs
