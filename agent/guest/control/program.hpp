// What every program of the agent begins and ends with.
//
//   int main(int argc, char** argv) {
//     end_program("control_xvm", [&] { return run_control_xvm(argc, argv); });
//   }
#pragma once

#include <functional>

namespace xvm::agent {

// Opens standard streams that the caller closed (to nothing), runs, flushes, and ends the process
// by _exit: threads may be stuck in calls that never return. What `run` throws is one line on
// standard error, and exit code 1.
[[noreturn]] void end_program(const char* name, const std::function<int()>& run);

}  // namespace xvm::agent
