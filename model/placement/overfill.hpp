// R28: where Pacemaker would exceed a node's capacity. It gives away the room of a guest that is
// unmanaged, and of guests that swap nodes it migrates one before the other has left.
#pragma once

#include "model/placement/capacity.hpp"

namespace xvm::placement {

// Pacemaker goes by the capacities, and some node could not hold all guests.
bool can_be_overfilled(const Capacity& capacity);

// Those that leave a node where a higher priority arrives, and would no longer fit there.
std::set<std::string> displaced_guests(const Capacity& capacity, const MemoryFacts& before,
                                       const Places& after);

// By how many MiB a restart with a pending edit would exceed the node's memory. Pacemaker has been
// told that the node holds the guest, so that the edit would not stop it.
std::int64_t overfill_by_restart(const std::string& guest, const std::string& node,
                                 const Capacity& capacity, const MemoryFacts& facts);

// Before the copy of a migration that Pacemaker has begun.
struct Departure {
  std::string guest{};
  std::string target{};
  Places places{};  // with the targets of other migrations
  std::set<std::string> stopping{};
  std::int64_t waited_ms = 0;
  std::int64_t timeout_ms = 0;
};

enum class DepartureMove : std::uint8_t { migrate, wait, fail };

DepartureMove judge_departure(const Capacity& capacity, Departure departure);

}  // namespace xvm::placement
