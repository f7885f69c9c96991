// When a stop leaves a guest running because no other node could take it.
#pragma once

#include <string>

namespace xvm::agent::pacemaker {

// Whether Pacemaker stops at the moment, or is about to.
bool pacemaker_stops(const std::string& systemctl);

}  // namespace xvm::agent::pacemaker
