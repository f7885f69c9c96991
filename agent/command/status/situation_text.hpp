// A Situation for people: where the guest runs at one look, a line for each node, and what somebody
// should do. `explain` tells one decision in full. `now` is wall time as the records have it, from
// which ages are counted.
//
//   std::fputs(to_text(situation, wall_time_text()).c_str(), stdout);
#pragma once

#include "agent/cluster/survey/situation.hpp"
#include "model/vocabulary/method.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent {

std::string to_text(const Situation& situation, std::string_view now);

// Its first line: where the guest runs.
std::string headline_of(const Situation& situation);

// Why the last method did what it did: the newest one that changed something or complained, of
// `method` alone when it is given; then one line for each other. `with_steps`: of its state
// machine.
std::string explain(const Situation& situation, std::optional<Method> method, std::string_view now,
                    bool with_steps = false);

// "2 min ago", "3 days ago"; the time itself when it cannot be read, or lies ahead.
std::string age_of(std::string_view then, std::string_view now);

}  // namespace xvm::agent
