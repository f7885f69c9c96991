// `xvm attend`.
#pragma once

#include "agent/command/cli/subcommand.hpp"
#include "agent/guest/control/options.hpp"

namespace xvm::agent {

using ServiceMain = void (*)(const Options& locations, std::int64_t rounds);

Subcommand add_attend_command(CLI::App& app, ServiceMain service);

}  // namespace xvm::agent
