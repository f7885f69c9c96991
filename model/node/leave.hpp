// What `xvm leave --holds` does before Pacemaker stops on its node. Pacemaker leaves an unmanaged
// resource active there, and fences the node once that resource is managed again.
//
//   move_before_leave({.hold = Hold::retry, .is_here = true}) == LeaveMove::release
#pragma once

#include "model/node/hold.hpp"

#include <algorithm>
#include <cstdint>

namespace xvm::node {

struct HeldResource {
  Hold hold = Hold::none;
  // What a held guest needs may have started here since the last revision of the holds.
  bool is_held_after_revision = false;
  bool is_here = false;
  bool is_nowhere = false;  // as in the middle of its refresh
  // By libvirt. Until the end of that refresh, Pacemaker may list it only on another node.
  Seen here = Seen::unknown;
  bool is_last_try = false;  // see LeaveTimeout

  constexpr bool is_active_here() const { return is_here || here == Seen::executing; }
};

enum class LeaveMove : std::uint8_t { none, rescue, release, force_release };

constexpr LeaveMove move_before_leave(const HeldResource& r) {
  // That may reboot what depends on it. But left behind, the guest would have no monitor.
  if (r.is_last_try && is_set_by_us(r.hold) && r.here == Seen::executing)
    return LeaveMove::force_release;
  if (is_ours(r.hold) && r.is_nowhere) return LeaveMove::rescue;
  return is_ours(r.hold) && r.is_active_here() ? LeaveMove::release : LeaveMove::none;
}

// Whether the command looks again, until its timeout.
constexpr bool delays_leave(const HeldResource& r) {
  const bool is_dependency = r.hold == Hold::dependency || r.is_held_after_revision;
  const bool may_arrive = is_ours(r.hold) && is_paused_copy(r.here);
  return (is_dependency && r.is_active_here()) || may_arrive ||
         move_before_leave(r) != LeaveMove::none;
}

// The probes that end a hold wait for Pacemaker's transition, which the end of another hold may
// have filled with a long migration. Pacemaker could not stop meanwhile, so that time does not
// count.
struct LeaveTimeout {
  std::int64_t began_s = 0;
  std::int64_t timeout_s = 0;
  std::int64_t longest_s = 0;  // see HostShutdown::holds_s()
  std::int64_t waited_s = 0;

  constexpr void note_pending_action(std::int64_t now_s) {
    waited_s = std::max<std::int64_t>(0, std::min(now_s - began_s, longest_s - timeout_s));
  }
  constexpr std::int64_t left_s(std::int64_t now_s) const {
    return std::max<std::int64_t>(0, began_s + waited_s + timeout_s - now_s);
  }
  constexpr bool is_last_try(std::int64_t now_s) const { return left_s(now_s) <= timeout_s / 4; }
  friend constexpr bool operator==(const LeaveTimeout&, const LeaveTimeout&) = default;
};

}  // namespace xvm::node
