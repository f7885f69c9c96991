// Pacemaker begins the starts of a failover by priority, but two for each core at once. An
// important guest would then be ready no sooner than the others. So a start lets those of a higher
// priority on its node go first. That is before its method, which has observed nothing yet.
#pragma once

#include <algorithm>
#include <cstdint>
#include <span>

namespace xvm::placement {

// A start that takes longer waits for something, such as its storage, and needs no precedence.
inline constexpr std::int64_t precedence_ms = 5'000;

struct RunningStart {
  long priority = 0;
  std::int64_t age_ms = 0;
};

constexpr bool start_waits(const RunningStart& own, std::int64_t timeout_ms,
                           std::span<const RunningStart> others) {
  const auto precedes = [&](const RunningStart& other) {
    return other.priority > own.priority && other.age_ms < precedence_ms;
  };
  return own.age_ms < std::min(precedence_ms, timeout_ms / 20) &&
         std::ranges::any_of(others, precedes);
}

}  // namespace xvm::placement
