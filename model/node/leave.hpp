// What `xvm leave --holds` does before Pacemaker stops on its node. Pacemaker leaves an unmanaged
// resource active there, and fences the node once that resource is managed again.
//
//   task_before_leave({.hold = Hold::retry, .is_here = true}) == Task::release_hold
#pragma once

#include "model/node/task.hpp"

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
};

constexpr Task task_before_leave(const HeldResource& r) {
  if (is_ours(r.hold) && r.is_nowhere) return Task::rescue;
  const bool is_here = r.is_here || r.here == Seen::executing;
  return is_ours(r.hold) && is_here ? Task::release_hold : Task::none;
}

// Whether the command looks again, until its timeout.
constexpr bool delays_leave(const HeldResource& r) {
  const bool is_dependency = r.hold == Hold::dependency || r.is_held_after_revision;
  const bool may_arrive = is_ours(r.hold) && is_paused_copy(r.here);
  return (is_dependency && r.is_here) || may_arrive || task_before_leave(r) != Task::none;
}

// The probes that end a hold wait for Pacemaker's transition, which the end of another hold may
// have filled with a long migration. Pacemaker could not stop meanwhile, so that time does not
// count.
struct LeaveTimeout {
  // With jobs::drain_before_shutdown_s, below the 30 minutes after which systemd forces a reboot.
  static constexpr std::int64_t longest_s = 720;

  std::int64_t began_s = 0;
  std::int64_t timeout_s = 0;
  std::int64_t waited_s = 0;

  constexpr void note_pending_action(std::int64_t now_s) {
    waited_s = std::max<std::int64_t>(0, std::min(now_s - began_s, longest_s - timeout_s));
  }
  constexpr std::int64_t left_s(std::int64_t now_s) const {
    return std::max<std::int64_t>(0, began_s + waited_s + timeout_s - now_s);
  }
  // Until the next look.
  constexpr std::int64_t task_s(std::int64_t now_s) const {
    return std::min<std::int64_t>(30, left_s(now_s));
  }
  friend constexpr bool operator==(const LeaveTimeout&, const LeaveTimeout&) = default;
};

}  // namespace xvm::node
