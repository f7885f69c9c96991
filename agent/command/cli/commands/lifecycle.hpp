// The options and help texts of `xvm protect`, `xvm edit` and `xvm release`.
#pragma once

#include "agent/command/cli/subcommand.hpp"

#include <vector>

namespace xvm::agent {

std::vector<Subcommand> add_lifecycle_commands(CLI::App& app);

}  // namespace xvm::agent
