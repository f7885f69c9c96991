// `xvm attend`.
#pragma once

#include "agent/cli/subcommand.hpp"

namespace xvm::agent {

Subcommand add_attend_command(CLI::App& app);

}  // namespace xvm::agent
