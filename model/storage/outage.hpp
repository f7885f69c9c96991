// What a node makes of a store whose reads hang or fail (R20). Times are of one monotonic clock.
//
//   note_elsewhere(outage, other_node_reads, now_ms);
//   if (is_local(outage, now_ms)) ...      // ON_IO_ERROR=move acts
#pragma once

#include <cstdint>
#include <optional>

namespace xvm::storage {

// With a monitor that looks every 10 s, a hang is reported within 30 s.
inline constexpr std::int64_t read_every_ms = 4'000;
inline constexpr std::int64_t hung_after_ms = 10'000;

struct Outage {
  std::optional<std::int64_t> read_elsewhere_since_ms{};  // without a break
  bool was_everywhere = false;                            // at some moment no other node read it
};

constexpr void note_elsewhere(Outage& outage, bool is_read, std::int64_t now_ms) {
  if (!is_read) outage = {.was_everywhere = true};
  if (is_read && !outage.read_elsewhere_since_ms) outage.read_elsewhere_since_ms = now_ms;
}

// The node's own read may just be starved of CPU. Storage that serves a guest here is not lost.
constexpr void note_guest_io(Outage& outage) { outage.read_elsewhere_since_ms.reset(); }

// After an outage for all, clients come back one by one: TCP waits up to 120 s between two tries.
constexpr bool is_local(const Outage& outage, std::int64_t now_ms) {
  const std::int64_t patience_ms = outage.was_everywhere ? 180'000 : 30'000;
  return outage.read_elsewhere_since_ms && now_ms - *outage.read_elsewhere_since_ms >= patience_ms;
}

}  // namespace xvm::storage
