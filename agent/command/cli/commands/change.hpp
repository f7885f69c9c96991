// `xvm change`.
#pragma once

#include "agent/command/cli/subcommand.hpp"

namespace xvm::agent {

Subcommand add_change_command(CLI::App& app);

}  // namespace xvm::agent
