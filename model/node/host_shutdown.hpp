// How a host that shuts down, or on which Pacemaker stops, divides the time until its deadline.
// Guests migrate in the first half. The second half is for the clean shutdown of those that are
// left: a reboot is a lesser harm than the kill that comes with the deadline.
//
//   HostShutdown{.elapsed_s = 600, .left_s = 1'200}.copy_s() == 300
#pragma once

#include "model/vocabulary/observation.hpp"

#include <algorithm>
#include <cstdint>
#include <string_view>

namespace xvm::node {

struct HostShutdown {
  std::int64_t elapsed_s = 0;
  std::int64_t left_s = 1'800;  // the default of systemd's reboot and of Pacemaker's unit
  bool host_goes_down = false;  // otherwise only Pacemaker stops

  constexpr std::int64_t whole_s() const { return elapsed_s + left_s; }

  // Until every copy is given up, whoever runs it.
  constexpr std::int64_t copy_s() const { return whole_s() / 2 - elapsed_s; }
  constexpr bool gives_up_copies() const { return copy_s() <= 0; }

  // Until Pacemaker is told to stop, even if the drain has not ended.
  constexpr std::int64_t drain_s() const { return whole_s() * 3 / 4 - elapsed_s; }

  // Pacemaker may be busy elsewhere, or stop guests one after the other. From here on they are all
  // asked to shut down, in no order, and whoever manages them.
  constexpr bool is_last_call() const { return host_goes_down && drain_s() <= 0; }

  // For the end of the holds, which comes before Pacemaker can move or stop their guests.
  constexpr std::int64_t holds_s() const { return std::max<std::int64_t>(left_s, 0) / 2; }

  // For a guest that is asked to shut down now, unless its own timeout gives it less. The rest is
  // for what stops after it. A deadline that has passed was evidently not enforced.
  constexpr std::int64_t grace_s(std::int64_t own_s) const {
    if (left_s <= 0) return own_s;
    return std::min(own_s, left_s - std::min<std::int64_t>(left_s / 3, 300));
  }
};

// Without quorum, Pacemaker stops the storage on the nodes that are left as well. They cannot
// prepare for that, so the host that takes the quorum along does it for them.
constexpr bool stops_storage_everywhere(const HostShutdown& shutdown, bool takes_quorum_along,
                                        std::string_view no_quorum_policy) {
  return shutdown.host_goes_down && takes_quorum_along && no_quorum_policy != "ignore" &&
         no_quorum_policy != "freeze";
}

// A guest that Pacemaker would not wait for before it stops the storage.
struct GuestOnStorage {
  bool is_here = true;
  bool is_surely_on_it = true;
  bool has_resource = false;
};

// One that may have its disks elsewhere is left alone, unless its host goes down anyway.
constexpr bool stops_before_storage(const GuestOnStorage& guest, const HostShutdown& shutdown) {
  return guest.is_surely_on_it || (guest.is_here && shutdown.host_goes_down);
}

// What a guest has with the default timeout of a stop.
inline constexpr std::int64_t default_grace_s = 420;

enum class PowerMove : std::uint8_t { done, ask, resume, cut, give_up };

// The stop of such a guest. The storage's agent would kill it, or fail and get the node fenced.
// `silent_s`: for how long its hypervisor has not answered.
constexpr PowerMove judge_before_storage(const GuestOnStorage& guest, const Observation& found,
                                         bool has_time, std::int64_t silent_s = 0) {
  const Seen seen = classify(found);
  if (proves_inactive(seen)) return PowerMove::done;
  // The paused copy of a resource may be a stale one, which must never execute.
  const bool is_suspended =
      seen == Seen::paused && found.pause == PauseReason::user && !guest.has_resource;
  if (has_time && is_suspended) return PowerMove::resume;
  // Another host may have gone down meanwhile.
  const bool may_listen =
      seen != Seen::paused && seen != Seen::dead && (guest.is_here || silent_s < 15);
  if (has_time && may_listen) return PowerMove::ask;
  return guest.is_here ? PowerMove::cut : PowerMove::give_up;
}

}  // namespace xvm::node
