// What a world under Pacemaker holds of jobs and of their controller (sim/world/jobs.hpp).
#pragma once

#include "model/jobs/controller.hpp"
#include "sim/world/kind.hpp"

#include <array>

namespace xvm::sim {

// What a monitor went by that succeeded only under a lease.
struct Vouching {
  jobs::Lease lease = jobs::Lease::none;  // none: the last monitor did not
  bool is_working = false;
  jobs::Copy copy = jobs::Copy::at_source;
  friend constexpr bool operator==(const Vouching&, const Vouching&) = default;
};

enum class MeasuredPace : std::uint8_t { none, quiet, busy };

// Of one guest on one node.
struct JobOnNode {
  jobs::JobMemory memory{};
  jobs::ReconnectionMemory reconnection{};
  jobs::RequestId ended = 0;         // see jobs::EndedRequests
  jobs::ResourceSettings decided{};  // and not committed yet
  jobs::Lease lease = jobs::Lease::none;
  NodeId target = NodeId::none;  // of the lease
  bool settles = false;          // the job's method
  bool is_ahead = false;         // see is_ahead_on()
  bool has_expired = false;      // unless the job's method runs
  bool may_abort_backup = false;
  jobs::TargetReport report = jobs::TargetReport::running;
  std::uint32_t reported_s = 0;  // 0: long ago
  Vouching vouching{};
  Demand demand = Demand::none;  // see demand_on()
  MeasuredPace pace = MeasuredPace::none;

  constexpr std::optional<std::uint32_t> dirty_mib_s() const {
    if (pace == MeasuredPace::none) return std::nullopt;
    return pace == MeasuredPace::busy ? 1'000 : 0;
  }

  constexpr void end_lease() {
    lease = jobs::Lease::none;
    target = NodeId::none;
    settles = has_expired = may_abort_backup = false;
    if (report != jobs::TargetReport::down) report = jobs::TargetReport::running;
    reported_s = 0;
  }
  friend constexpr bool operator==(const JobOnNode&, const JobOnNode&) = default;
};

enum class HostStage : std::uint8_t {
  up,
  draining,
  clearing,  // its storage of the guests that Pacemaker would not wait for
  leaving,   // Pacemaker stops
  last_guests,
};

// A host that shuts down (sim/world/host_shutdown.hpp). The sets have a bit for each guest.
template <unsigned Nodes>
struct HostGoingDown {
  std::array<std::uint64_t, Nodes> to_clear{};  // by node
  std::uint64_t retried = 0;                    // that were blocked
  std::uint64_t unblocking = 0;                 // `xvm shutdown` runs for it
  // For the judges.
  std::uint64_t on_storage = 0;    // here, and no fault has kept it from being stopped
  std::uint64_t unasked = 0;       // at the last look
  std::uint64_t long_unasked = 0;  // ... and at the one before
  std::uint32_t disturbed_s = 0;   // when a fault last kept a request from a guest

  std::uint32_t began_s = 0;
  std::uint32_t stage_began_s = 0;
  HostStage stage = HostStage::up;
  friend constexpr bool operator==(const HostGoingDown&, const HostGoingDown&) = default;
};

// Of a node's memory.
struct DecidedAmounts {
  std::uint16_t memory = 0;
  std::uint16_t movable = 0;
  std::uint16_t has_movable = 0;
  friend constexpr bool operator==(const DecidedAmounts&, const DecidedAmounts&) = default;
};

template <unsigned Nodes>
struct JobsOnNode {
  jobs::Drain drain{};
  HostGoingDown<Nodes> host{};
  std::array<jobs::NodeSettings, Nodes> decided{};
  std::array<jobs::RequestId, Nodes> ended_drains{};
  std::array<DecidedAmounts, Nodes> decided_amounts{};
  bool has_decided = false;
  bool is_uplink_down = false;
  bool lacks_memory = false;     // a guest that is not protected has taken it
  bool leaves = false;           // `xvm leave` waits for the drain
  bool gives_up_copies = false;  // half of the time for that has passed
  friend constexpr bool operator==(const JobsOnNode&, const JobsOnNode&) = default;
};

}  // namespace xvm::sim
