// `xvm take-over`.
#pragma once

#include "agent/command/cli/subcommand.hpp"

namespace xvm::agent {

Subcommand add_take_over_command(CLI::App& app);

}  // namespace xvm::agent
