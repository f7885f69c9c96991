// `xvm shutdown`.
#pragma once

#include "agent/command/cli/subcommand.hpp"

namespace xvm::agent {

Subcommand add_shutdown_command(CLI::App& app);

}  // namespace xvm::agent
