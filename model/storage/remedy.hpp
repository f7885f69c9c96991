// What is done for a guest whose storage has failed (R20).
//
//   switch (judge_paused(reach, has_waited))      // ON_IO_ERROR=restart or move
#pragma once

#include <cstdint>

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

}  // namespace xvm::storage
