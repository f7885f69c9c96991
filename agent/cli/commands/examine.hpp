// `xvm examine`: the service's answer to `xvm check`, in a process of its own, since storage and
// libvirt may hang.
#pragma once

#include "agent/cli/subcommand.hpp"
#include "agent/hypervisor/service_call.hpp"
#include "agent/rehearsal/node_examination.hpp"

namespace xvm::agent {

ServiceReply examine_in_child(const NodeQuestion& question, const std::string& state_folder);

Subcommand add_examine_command(CLI::App& app);

}  // namespace xvm::agent
