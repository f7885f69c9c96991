// What the service and the commands ask of a resource's hypervisors, outside any method.
#pragma once

#include "agent/service/service_loop.hpp"

namespace xvm::agent {

GuestAccess libvirt_access();

enum class PowerOff : std::uint8_t { clean, cut, unknown };

// Of a domain on this node, by its name: it need not be a resource. Both block as long as libvirt
// does.
bool send_shutdown_here(const std::string& domain);
// Asks it to shut down until `grace_end`, and then destroys it.
PowerOff power_off_here(const std::string& domain, Deadline grace_end);

}  // namespace xvm::agent
