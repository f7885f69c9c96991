// `xvm records`.
#pragma once

#include "agent/command/cli/subcommand.hpp"

namespace xvm::agent {

Subcommand add_records_command(CLI::App& app);

}  // namespace xvm::agent
