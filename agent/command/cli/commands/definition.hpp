// `xvm definition`.
#pragma once

#include "agent/command/cli/subcommand.hpp"
#include "agent/guest/control/options.hpp"

namespace xvm::agent {

Subcommand add_definition_command(CLI::App& app);

// What the guest's next start would use, and any doubt about it. Only for comparing.
std::string definition_in_force(Options options);

}  // namespace xvm::agent
