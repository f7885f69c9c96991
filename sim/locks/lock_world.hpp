// One host, its storage server and Pacemaker's fencer, as a survivor's service sees them. The host
// boots, hangs and is fenced in every way, and each step of that can be late. The service runs
// model/storage/lock_release.hpp, whose requests reach the server at any later time.
#pragma once

#include <cstdint>

namespace xvm::sim {

// Each takes one of the protections away, to show that the seeds need it.
enum class LockFlaw : std::uint8_t {
  none,
  person_counts_as_device,
  any_device_cuts_power,
  pending_fencing_unseen,
  failed_fencing_unseen,
  age_of_record_ignored,
  sync_not_awaited,
  whole_host_released,
};

struct LockRun {
  int live_releases = 0;  // a host that has power has lost its locks
  int releases = 0;
  int missed_releases = 0;  // after a plain loss of power in a calm cluster
};

LockRun run_lock_world(std::uint64_t seed, LockFlaw flaw = LockFlaw::none);

}  // namespace xvm::sim
