// xvm jobs
#pragma once

#include "agent/command/cli/subcommand.hpp"

namespace xvm::agent {

Subcommand add_jobs_command(CLI::App& app);

}  // namespace xvm::agent
