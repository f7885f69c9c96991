// `xvm prepare-boot`.
#pragma once

#include "agent/command/cli/subcommand.hpp"

namespace xvm::agent {

Subcommand add_prepare_boot_command(CLI::App& app);

}  // namespace xvm::agent
