// `xvm rule`.
#pragma once

#include "agent/command/cli/subcommand.hpp"

namespace xvm::agent {

// Those that can be added.
std::vector<std::string> rule_kinds();

Subcommand add_rule_command(CLI::App& app);

}  // namespace xvm::agent
