// What the service publishes of its node for `xvm status` and `xvm check`: its release, and when
// its certificates expire.
#pragma once

#include "agent/system/process/duty.hpp"

namespace xvm::agent {

Duty keep_node_published();

}  // namespace xvm::agent
