#include "model/jobs/lease.hpp"

#include "model/node/hold.hpp"

namespace xvm::jobs {
namespace {

bool is_job_of_lease(const MonitorView& v, JobState state) {
  const bool migrates = v.lease.kind == Lease::migration;
  if (state == (migrates ? JobState::migrating : JobState::shutting_down)) return true;
  // Once Pacemaker has been told, its probes are to find the guest where it is.
  if (v.is_probe) return false;
  return migrates ? Job{.state = state}.may_have_arrived() : state == JobState::stopping;
}

// Without an answer from the CIB, only a copy that is still arriving is surely not the guest.
bool is_ahead_of_pacemaker(const MonitorView& v) {
  // Nobody has told Pacemaker in time, and it must stop the guest before its storage.
  if (v.has_expired_reservation && v.here == Seen::executing) return false;
  if (v.job) return v.job == JobState::migrating && v.is_target;
  return v.lease.is_void() && v.here == Seen::incomplete;
}

}  // namespace

TargetReport target_report(Seen there) {
  if (node::has_ended(there)) return TargetReport::down;
  return there == Seen::executing ? TargetReport::running : TargetReport::unknown;
}

bool needs_job(const MonitorView& v, const Finish& found) {
  if (v.is_probe) return !v.lease.is_void() || found.result != Result::not_running;
  return !v.lease.is_void() && v.lease.has_expired() && found.result != Result::success;
}

Lease lease_of_monitor(const MonitorView& v) {
  const bool has_no_job =
      (v.is_probe || v.lease.has_expired()) && v.job && !is_job_of_lease(v, *v.job);
  return v.lease.is_void() || has_no_job ? Lease::none : v.lease.kind;
}

bool needs_target_report(const MonitorView& v) {
  if (lease_of_monitor(v) != Lease::migration || v.copy == Copy::at_source) return false;
  // A guest that is still being copied is not on the target yet.
  const bool has_arrived =
      v.copy == Copy::at_target && !v.lease.is_working && v.here != Seen::executing;
  return (has_arrived || node::has_ended(v.here)) && v.lease.report_age_s >= target_report_s;
}

bool monitor_looks_again(const LeaseRecord& then, const LeaseRecord& now) {
  return now.in_force() == Lease::none || now.kind != then.kind ||
         now.is_working != then.is_working ||
         (now.kind == Lease::migration && now.report_age_s >= target_report_s);
}

// A silent target fails no monitor: Pacemaker would restart whatever is ordered after the guest,
// and could not start that anywhere. The controller hurries its job instead.
Finish report_of(const MonitorView& v, const Finish& found) {
  if (v.is_probe && is_ahead_of_pacemaker(v))
    return {Result::not_running, Reason::absent_here, found.node};
  const Lease lease = lease_of_monitor(v);
  const bool has_left = v.copy != Copy::at_source && v.here != Seen::executing;
  const bool is_leaving = lease == Lease::migration && (has_left || is_paused_copy(v.here));
  if (found.result == Result::success || (!is_leaving && lease != Lease::shutdown)) return found;
  return {Result::success, Reason::method_running, found.node};
}

bool has_waited_long(bool waits, std::int64_t& since_s, std::int64_t now_s) {
  if (!waits || since_s == 0) since_s = waits ? now_s : 0;
  return waits && now_s - since_s >= overdue_s;
}

}  // namespace xvm::jobs
