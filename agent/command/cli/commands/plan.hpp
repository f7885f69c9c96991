// `xvm plan`.
#pragma once

#include "agent/command/cli/subcommand.hpp"

namespace xvm::agent {

Subcommand add_plan_command(CLI::App& app);

}  // namespace xvm::agent
