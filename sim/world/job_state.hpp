// What a world under Pacemaker holds of jobs and of their controller (sim/world/jobs.hpp).
#pragma once

#include "model/jobs/controller.hpp"

#include <array>

namespace xvm::sim {

// Who has copied the guest to the target of a job.
enum class Arrival : std::uint8_t { none, by_job, by_pacemaker };

// Of one guest on one node.
struct JobOnNode {
  jobs::JobMemory memory{};
  jobs::ReconnectionMemory reconnection{};
  jobs::RequestId ended = 0;         // see jobs::EndedRequests
  jobs::ResourceSettings decided{};  // and not committed yet
  jobs::Lease lease = jobs::Lease::none;
  NodeId target = NodeId::none;     // of the lease
  bool settles = false;             // the job's method
  Arrival arrival = Arrival::none;  // see is_ahead_on()
  bool has_expired = false;         // unless the job's method runs
  bool may_abort_backup = false;
  jobs::TargetReport report = jobs::TargetReport::running;
  std::uint32_t reported_s = 0;  // 0: long ago

  constexpr void end_lease() {
    lease = jobs::Lease::none;
    target = NodeId::none;
    settles = has_expired = may_abort_backup = false;
    if (report != jobs::TargetReport::down) report = jobs::TargetReport::running;
    reported_s = 0;
  }
  friend constexpr bool operator==(const JobOnNode&, const JobOnNode&) = default;
};

template <unsigned Nodes>
struct JobsOnNode {
  jobs::Drain drain{};
  std::array<jobs::NodeSettings, Nodes> decided{};
  std::array<jobs::RequestId, Nodes> ended_drains{};
  std::array<std::uint16_t, Nodes> decided_amounts{};  // of memory; 0: as it is
  bool has_decided = false;
  bool is_uplink_down = false;
  bool lacks_memory = false;     // a guest that is not protected has taken it
  bool leaves = false;           // `xvm leave` waits for the drain
  bool gives_up_copies = false;  // half of the time for that has passed
  friend constexpr bool operator==(const JobsOnNode&, const JobsOnNode&) = default;
};

}  // namespace xvm::sim
