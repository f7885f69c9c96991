// How the resource agent behaves while a job is ahead of Pacemaker. Before the service runs a job's
// method, it leaves a lease on its node. It renews that until Pacemaker has caught up.
#pragma once

#include "model/jobs/job.hpp"

#include <algorithm>
#include <cstdint>

namespace xvm::jobs {

enum class Lease : std::uint8_t { none, migration, shutdown };

// After its last renewal, unless the job's method still runs.
inline constexpr std::int64_t lease_s = 45;

// What the newest claim that the source knows says of the guest.
enum class Copy : std::uint8_t { at_source, unsettled, at_target };

constexpr Copy copy_of(const Claim& claim, NodeId source) {
  if (claim.unsettled() && claim.involves(source)) return Copy::unsettled;
  // The copy on a silent target may have outlived its destroy.
  if (claim.state == ClaimState::condemned && claim.owner != source) return Copy::unsettled;
  return claim.migrated_away_from(source) ? Copy::at_target : Copy::at_source;
}

struct MonitorView {
  Lease lease = Lease::none;
  Copy copy = Copy::at_source;
  Seen here = Seen::unknown;
  // Only a probe reads the job in the CIB. Those of all nodes agree, since it is not told
  // meanwhile.
  bool is_probe = false;
  JobState job = JobState::done;
  bool is_target = false;
};

// What a monitor reports. Until Pacemaker is told, the guest is running on the source alone.
constexpr Finish report_of(const MonitorView& v, const Finish& found) {
  if (v.is_probe && v.job == JobState::migrating && v.is_target)
    return {Result::not_running, Reason::absent_here, found.node};
  if (v.is_probe && v.job != JobState::migrating && v.job != JobState::shutting_down) return found;
  const bool has_left = v.copy != Copy::at_source && v.here != Seen::executing;
  const bool is_leaving = v.lease == Lease::migration && (has_left || is_paused_copy(v.here));
  if (found.result == Result::success || (!is_leaving && v.lease != Lease::shutdown)) return found;
  return {Result::success, Reason::method_running, found.node};
}

// A start, stop or migration that Pacemaker orders on the source.
struct ActionView {
  Lease lease = Lease::none;
  bool is_working = false;  // the job's method
  bool joins = false;       // it is a migrate_to, to the job's target
};

// If they disagree, the controller first aborts the copy, or has Pacemaker find the guest. Then the
// action ends the lease, and the job's method if that still runs.
constexpr bool action_waits(const ActionView& v) {
  return v.lease == Lease::migration && (v.is_working || !v.joins);
}

// An abort takes seconds, but a post-copy cannot be aborted.
constexpr std::int64_t longest_wait_ms(const ActionView& v, std::int64_t timeout_ms) {
  return v.joins ? std::max(timeout_ms / 2, timeout_ms - 90'000) : timeout_ms / 2;
}

// Of a job's migration, which ends when it stops making progress.
inline constexpr std::int64_t migration_timeout_s = 86'400;

}  // namespace xvm::jobs
