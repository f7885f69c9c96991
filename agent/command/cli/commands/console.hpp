// `xvm console`.
#pragma once

#include "agent/command/cli/subcommand.hpp"

namespace xvm::agent {

Subcommand add_console_command(CLI::App& app);

}  // namespace xvm::agent
