// `xvm reconcile`.
#pragma once

#include "agent/cli/subcommand.hpp"

namespace xvm::agent {

Subcommand add_reconcile_command(CLI::App& app);

}  // namespace xvm::agent
