// Times by the clock that no administrator can set.
#pragma once

#include <chrono>
#include <cstdint>

namespace xvm::agent {

using Deadline = std::chrono::steady_clock::time_point;

inline Deadline in_seconds(std::int64_t s) {
  return std::chrono::steady_clock::now() + std::chrono::seconds(s);
}
inline bool has_passed(Deadline deadline) { return std::chrono::steady_clock::now() >= deadline; }

// Above 0.
inline std::int64_t uptime_s() {
  const auto now = std::chrono::steady_clock::now().time_since_epoch();
  return std::chrono::duration_cast<std::chrono::seconds>(now).count() + 1;
}
// When uptime_s() becomes that.
inline Deadline at_uptime(std::int64_t s) { return Deadline(std::chrono::seconds(s - 1)); }

}  // namespace xvm::agent
