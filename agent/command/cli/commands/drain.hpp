// `xvm drain` and `xvm undrain`.
#pragma once

#include "agent/command/cli/subcommand.hpp"

namespace xvm::agent {

Subcommand add_drain_command(CLI::App& app);
Subcommand add_undrain_command(CLI::App& app);

}  // namespace xvm::agent
