// `xvm lock-release`.
#pragma once

#include "agent/command/cli/subcommand.hpp"

namespace xvm::agent {

Subcommand add_lock_release_command(CLI::App& app);

}  // namespace xvm::agent
