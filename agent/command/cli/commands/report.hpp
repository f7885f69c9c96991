// `xvm report`.
#pragma once

#include "agent/command/cli/subcommand.hpp"

namespace xvm::agent {

Subcommand add_report_command(CLI::App& app);

}  // namespace xvm::agent
