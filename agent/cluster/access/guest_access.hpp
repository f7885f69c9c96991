// What the service and the commands ask of a resource's hypervisors, outside any method.
#pragma once

#include "agent/cluster/node/hypervisor_access.hpp"
#include "model/node/host_shutdown.hpp"

namespace xvm::agent {

GuestAccess libvirt_access();

enum class PowerOff : std::uint8_t { clean, cut, unknown };

// Of a domain by its name: it need not be a resource. Both block as long as libvirt does.
bool send_shutdown_here(const std::string& domain);
// Carries out node::judge_before_storage() on the hypervisor at `uri`.
PowerOff power_off(const std::string& uri, const std::string& domain,
                   const node::GuestOnStorage& guest, Deadline grace_end);

}  // namespace xvm::agent
