// Pauses that double while their cause lasts.
#pragma once

#include <algorithm>
#include <cstdint>

namespace xvm::node {

struct Backoff {
  std::int64_t pause_s = 0;
  std::int64_t next_s = 0;  // 0: no pause has begun

  constexpr bool is_due(std::int64_t now_s, std::int64_t first_s, std::int64_t longest_s) {
    if (next_s == 0) {
      pause_s = std::clamp(2 * pause_s, first_s, longest_s);
      next_s = now_s + pause_s;
    }
    if (now_s < next_s) return false;
    next_s = 0;
    return true;
  }
  friend constexpr bool operator==(const Backoff&, const Backoff&) = default;
};

}  // namespace xvm::node
