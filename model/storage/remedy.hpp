// What is done for a guest whose storage has failed (R20).
//
//   switch (judge_paused(reach, has_waited))      // ON_IO_ERROR=restart or move
//   switch (next_step(departure, sight, now_ms))  // before a QEMU that hangs is given up
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

namespace xvm::storage {

enum class Reach : std::uint8_t {
  readable,   // by this node
  lost_here,  // another node reads it
  lost,       // no node is known to read it
};

enum class PausedRemedy : std::uint8_t { wait, resume, reboot };

// Of a guest that an I/O error has paused. While it waits it loses nothing, and one that is stopped
// loses its memory. `has_waited`: during this pause, for storage that no node was known to read.
constexpr PausedRemedy judge_paused(Reach reach, bool has_waited) {
  if (reach == Reach::lost) return PausedRemedy::wait;
  return reach == Reach::readable && has_waited ? PausedRemedy::resume : PausedRemedy::reboot;
}

// A guest that still executes is given up only on request, and only for a better node.
constexpr bool is_given_up(bool wants_move, Reach reach) {
  return wants_move && reach == Reach::lost_here;
}

// Only fencing ends a QEMU that the kernel holds, and the guest is down until its stop has failed.
inline constexpr std::int64_t longest_hopeless_stop_ms = 100'000;

// Pacemaker begins no migration while a stop runs, and fences as soon as it has failed. So healthy
// guests leave before the stop, but they do not keep the other guest down for ever.
inline constexpr std::int64_t longest_evacuation_ms = 300'000;

struct DepartureSight {
  bool is_given_up = false;    // some guest of this node
  bool read_hangs = false;     // storage that returns errors holds no process
  std::size_t neighbours = 0;  // healthy guests here that can migrate live
  bool is_evacuating = false;
};

struct Departure {
  std::optional<std::int64_t> evacuation_began_ms{};
};

enum class DepartureStep : std::uint8_t { proceed, evacuate, wait };

constexpr DepartureStep next_step(Departure& d, const DepartureSight& s, std::int64_t now_ms) {
  if (!s.is_given_up) d = {};
  if (!s.is_given_up || !s.read_hangs) return DepartureStep::proceed;
  if (!d.evacuation_began_ms) {
    if (s.neighbours == 0) return DepartureStep::proceed;
    d.evacuation_began_ms = now_ms;
    return s.is_evacuating ? DepartureStep::wait : DepartureStep::evacuate;
  }
  const bool has_time = now_ms - *d.evacuation_began_ms < longest_evacuation_ms;
  return s.is_evacuating && has_time ? DepartureStep::wait : DepartureStep::proceed;
}

}  // namespace xvm::storage
