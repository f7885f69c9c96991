// The beginning of `xvm explain`: how a guest is now, how it came to that, and what to do. Pure.
#pragma once

#include "agent/cluster/survey/situation.hpp"
#include "agent/guest/history/history.hpp"

#include <string>
#include <string_view>

namespace xvm::agent {

// `history`: of that guest. `now`: wall time as the records have it.
std::string present_state(const Situation& situation, const History& history, std::string_view now,
                          const std::vector<std::string>& reasons_for_place = {});

}  // namespace xvm::agent
