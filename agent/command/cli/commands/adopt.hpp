// `xvm adopt`.
#pragma once

#include "agent/command/cli/subcommand.hpp"

namespace xvm::agent {

Subcommand add_adopt_command(CLI::App& app);

}  // namespace xvm::agent
