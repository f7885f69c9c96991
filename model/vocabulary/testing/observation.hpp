// The observations that most tests of methods need.
//
//   using samples::running;
//   machine.step(Observed{node, running}, out);
#pragma once

#include "model/vocabulary/observation.hpp"

namespace xvm::samples {

inline constexpr Observation running{.activity = Activity::running, .defined = true};
inline constexpr Observation off{.activity = Activity::inactive, .defined = true};
inline constexpr Observation absent{.activity = Activity::inactive};
inline constexpr Observation paused{
    .activity = Activity::paused, .pause = PauseReason::user, .defined = true};
inline constexpr Observation silence{};

}  // namespace xvm::samples
