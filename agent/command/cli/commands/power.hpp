// `xvm start`, `xvm stop` and `xvm restart`.
#pragma once

#include "agent/command/cli/subcommand.hpp"

namespace xvm::agent {

Subcommand add_start_command(CLI::App& app);
Subcommand add_stop_command(CLI::App& app);
Subcommand add_restart_command(CLI::App& app);

}  // namespace xvm::agent
