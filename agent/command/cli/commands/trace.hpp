// `xvm trace`.
#pragma once

#include "agent/command/cli/subcommand.hpp"

namespace xvm::agent {

Subcommand add_trace_command(CLI::App& app);

}  // namespace xvm::agent
