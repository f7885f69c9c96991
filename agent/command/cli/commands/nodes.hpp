// xvm nodes
#pragma once

#include "agent/command/cli/subcommand.hpp"

namespace xvm::agent {

Subcommand add_nodes_command(CLI::App& app);

}  // namespace xvm::agent
