// QEMU estimates how fast a guest dirties its memory by reading random pages twice.
#pragma once

#include <string>

namespace xvm::agent {

// Whether that is harmless for the domain of this live XML, and worth a second.
bool may_sample_memory(const std::string& xml);

}  // namespace xvm::agent
