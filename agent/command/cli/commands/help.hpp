// The help of xvm itself: one screen, grouped by task.
#pragma once

#include "model/text/command_line.hpp"

#include <string>

namespace xvm::agent {

// Subcommands that belong to no task share one line.
std::string overview_of(const CLI::App& app);

// Those that xvm takes without a subcommand.
std::string own_options();

// CLI11's help of a subcommand, without its type names and its notes on options that exclude each
// other.
std::string tidied_help(const std::string& help);

// False for an internal one.
bool is_listed(const std::string& command);

}  // namespace xvm::agent
