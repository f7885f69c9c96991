// xvm: what an administrator sees and does beside the cluster's own commands. To add a subcommand,
// write a file in commands/, and name it in command_line.cpp and commands/help.cpp.
#pragma once

#include "agent/command/cli/commands/attend.hpp"

namespace xvm::agent {

// Returns the exit code.
int run_command_line(int argc, char** argv, ServiceMain service);

}  // namespace xvm::agent
