// `xvm reconcile`.
#pragma once

#include "agent/command/cli/subcommand.hpp"

namespace xvm::agent {

Subcommand add_reconcile_command(CLI::App& app);

}  // namespace xvm::agent
