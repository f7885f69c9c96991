#pragma once

#include "agent/command/cli/subcommand.hpp"

#include <vector>

namespace xvm::agent {

std::vector<Subcommand> add_check_command(CLI::App& app);

}  // namespace xvm::agent
