// control_xvm from its words to its exit code; mistakes are one line each on standard error.
#pragma once

#include "agent/guest/control/method_call.hpp"

namespace xvm::agent {

int run_control_xvm(int argc, char** argv, const JobsBetween& between = {});

}  // namespace xvm::agent
