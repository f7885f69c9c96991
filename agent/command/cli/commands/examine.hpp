// `xvm examine`: the service's answer to `xvm check`, in a process of its own, since storage and
// libvirt may hang.
#pragma once

#include "agent/command/cli/subcommand.hpp"

namespace xvm::agent {

Subcommand add_examine_command(CLI::App& app);

}  // namespace xvm::agent
