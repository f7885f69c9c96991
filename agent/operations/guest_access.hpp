// What the service and the commands ask of a resource's hypervisors, outside any method.
#pragma once

#include "agent/service/service_loop.hpp"

namespace xvm::agent {

GuestAccess libvirt_access();

}  // namespace xvm::agent
