// `xvm definition`.
#pragma once

#include "agent/command/cli/subcommand.hpp"

namespace xvm::agent {

Subcommand add_definition_command(CLI::App& app);

}  // namespace xvm::agent
