// `xvm set`.
#pragma once

#include "agent/command/cli/subcommand.hpp"

namespace xvm::agent {

Subcommand add_set_command(CLI::App& app);

}  // namespace xvm::agent
