// When a stop leaves a guest running because no other node could take it.
#pragma once

#include "agent/store/local_folder.hpp"

#include <string>

namespace xvm::agent::pacemaker {

// The note by which older versions told their holds from an administrator's.
bool is_held(const LocalFolder& folder);
void forget_hold(const LocalFolder& folder);

// Whether Pacemaker stops at the moment, or is about to.
bool pacemaker_stops(const std::string& systemctl);

}  // namespace xvm::agent::pacemaker
