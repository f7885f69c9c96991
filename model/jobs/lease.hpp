// How the resource agent behaves while a job is ahead of Pacemaker. Before the service runs a job's
// method, it leaves a lease on its node. Under that lease the source's monitor vouches for a guest
// that it cannot find, but only as long as the job exists and the target does not contradict it.
// The monitor finds out both by itself, so it depends neither on the service nor on a forecast.
#pragma once

#include "model/jobs/job.hpp"

#include <algorithm>
#include <cstdint>
#include <optional>

namespace xvm::jobs {

enum class Lease : std::uint8_t { none, migration, shutdown };

// The controller renews a lease with each decision. It expires so long after the last one, unless
// the job's method still runs.
inline constexpr std::int64_t lease_s = 45;
// The monitor asks the target again when its report is so old, and waits as long for the answer.
inline constexpr std::int64_t target_report_s = 5;
// A guest may be down or unwatched behind a job for so long before migrations have to yield.
inline constexpr std::int64_t overdue_s = 15;

// What the target's hypervisor has last said of the guest. A paused guest may be part of a
// migration, and counts as unknown.
enum class TargetReport : std::uint8_t { running, unknown, down };

TargetReport target_report(Seen there);

// What the source keeps of a job.
struct LeaseRecord {
  Lease kind = Lease::none;
  bool is_of_this_boot = true;
  bool is_working = false;  // the job's method
  std::int64_t age_s = 0;   // since the last renewal
  TargetReport target = TargetReport::running;
  std::int64_t report_age_s = 0;

  // Nothing renews such a lease.
  constexpr bool is_void() const {
    return kind == Lease::none || !is_of_this_boot || target == TargetReport::down;
  }
  constexpr bool has_expired() const { return !is_working && age_s > lease_s; }
  // For the controller, and for the actions that wait for it.
  constexpr Lease in_force() const { return is_void() || has_expired() ? Lease::none : kind; }
};

// What the newest claim that the source knows says of the guest.
enum class Copy : std::uint8_t { at_source, unsettled, at_target };

constexpr Copy copy_of(const Claim& claim, NodeId source) {
  if (claim.unsettled() && claim.involves(source)) return Copy::unsettled;
  // The copy on a silent target may have outlived its destroy.
  if (claim.state == ClaimState::condemned && claim.owner != source) return Copy::unsettled;
  return claim.migrated_away_from(source) ? Copy::at_target : Copy::at_source;
}

struct MonitorView {
  LeaseRecord lease{};
  Copy copy = Copy::at_source;
  Seen here = Seen::unknown;
  bool is_probe = false;
  // In the CIB. Nothing: that was not read, or gave no answer.
  std::optional<JobState> job{};
  bool is_target = false;
  bool has_expired_reservation = false;  // this node
};

// The probes of all nodes agree by the CIB, since a job is not told while they run.
bool needs_job(const MonitorView& v, const Finish& found);
// The lease under which the monitor acts. One that has expired counts until its job has ended.
Lease lease_of_monitor(const MonitorView& v);
bool needs_target_report(const MonitorView& v);

// Whether a monitor that vouched under the lease `then` has cause to look again. The guest is not
// here, so no event of this node's hypervisor tells anything of it.
bool monitor_looks_again(const LeaseRecord& then, const LeaseRecord& now);

// What a monitor reports. Until Pacemaker is told, the guest is running on the source alone.
Finish report_of(const MonitorView& v, const Finish& found);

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

// Whether a guest has waited for its recovery for overdue_s. `since_s` is the controller's memory.
bool has_waited_long(bool waits, std::int64_t& since_s, std::int64_t now_s);

// Of a job's migration, which ends when it stops making progress.
inline constexpr std::int64_t migration_timeout_s = 86'400;

}  // namespace xvm::jobs
