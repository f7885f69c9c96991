// Whose hypervisor has the last word on a guest that is off.
#pragma once

#include "model/definitions/ruling.hpp"

namespace xvm::definitions {

// The node whose shut-off definition is at least as new as the version: the one where the guest
// ran, or one where it was defined since the stop.
NodeId heir_of(const Census& census, const Version& version);

}  // namespace xvm::definitions
