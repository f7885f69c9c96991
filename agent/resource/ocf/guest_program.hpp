// Ocf:ha-xvm:guest from its word and environment to its exit code. The methods are those of
// control_xvm (agent/guest/control); this is what Pacemaker says and wants to hear.
//
//   int main(int argc, char** argv) {
//     end_program("guest", [&] { return run_guest(argc, argv, own_variables()); });
//   }
#pragma once

#include "agent/guest/control/method_call.hpp"

#include <functional>
#include <string>
#include <vector>

namespace xvm::agent::pacemaker {

// Carries a method out. Tests put something around call_method().
using Carrier = std::function<CallResult(const Options& options)>;

int run_guest(int argc, char** argv, const std::vector<std::string>& environment,
              const Carrier& carrier = {});

// "NAME=value" of this process.
std::vector<std::string> own_variables();

}  // namespace xvm::agent::pacemaker
