// The jobs of a start that only adopts. Its guest may have been stopped or moved since it was found
// running, so what would boot, end or fetch it is refused (model/node/permission.hpp).
//
//   call_method(options, adoption_jobs);
#pragma once

#include "agent/guest/driver/job.hpp"

#include <memory>

namespace xvm::agent {

std::unique_ptr<JobMaker> adoption_jobs(JobMaker& production);

}  // namespace xvm::agent
