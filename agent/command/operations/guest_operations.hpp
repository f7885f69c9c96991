// `xvm start`, `stop`, `restart` and `maintenance`. Without names: all guests, for power
// maintenance. Those that were stopped so are remembered in the CIB, with their nodes.
#pragma once

#include "agent/command/operations/cluster_operation.hpp"

namespace xvm::agent {

Outcome start_guests(const ResourceNames& named, const OperationOrder& order);
Outcome stop_guests(const ResourceNames& named, const OperationOrder& order);

// On `target`; empty: where it runs.
Outcome restart_guest(const std::string& resource, const std::string& target,
                      const OperationOrder& order);

Outcome set_maintenance(const std::string& named, bool is_on, const OperationOrder& order);

// Nothing: no job migrates the guest.
std::optional<Outcome> cancel_job(const std::string& resource, const OperationOrder& order);

}  // namespace xvm::agent
