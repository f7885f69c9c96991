// The one deadline of a host's shutdown, or of a stop of Pacemaker: the earliest of systemd's job
// timeout, the stop timeouts of the units that are stopping, and Pacemaker's shutdown-escalation.
// model/node/host_shutdown.hpp divides the time. Any thread; each call is bounded.
//
//   if (const auto shutdown = read_host_shutdown()) use(shutdown->copy_s());
#pragma once

#include "agent/pacemaker/client.hpp"
#include "model/node/host_shutdown.hpp"

#include <optional>
#include <string>

namespace xvm::agent {

// Nothing: neither stops, or there is no systemd that answers.
std::optional<node::HostShutdown> read_host_shutdown(
    const std::string& systemctl = "/usr/bin/systemctl", const CrmClient& crm = {});

}  // namespace xvm::agent
