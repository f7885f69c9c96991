// The starts that Pacemaker's executor runs beside this one (model/placement/start_order.hpp). They
// are found among the processes, so one that is killed leaves nothing behind.
#pragma once

#include <cstdint>

namespace xvm::agent::pacemaker {

void await_more_important_starts(std::int64_t timeout_ms);

}  // namespace xvm::agent::pacemaker
