#include "model/jobs/copy_turn.hpp"

#include "model/settings/recommended_settings.hpp"

#include <algorithm>
#include <bit>

namespace xvm::jobs {
namespace {

bool is_copying(const LocalJob& local) {
  return local.is_working && local.lease != Lease::shutdown && !local.awaits_backup;
}

// A node that stops has a deadline, which one large guest must not use up for all others.
bool takes_turns(const Snapshot& s, const Job& job) {
  return job.is_batched() && s.migration_limit > 1 &&
         !s.configuration.nodes[job.source].drain.node_stops();
}

}  // namespace

void measure_rates(const Snapshot& s, Host& host, Decision& decision) {
  std::vector<Resource> rivals;
  bool has_waiting = false;
  bool has_unmeasured = false;
  for (Resource r = 0; r < s.resources.size(); ++r) {
    const Job& job = s.configuration.resources[r].job;
    const LocalJob& local = host.jobs[r];
    if (job.state != JobState::migrating || job.source != host.self) continue;
    const bool waits = takes_turns(s, job) && !local.is_working && !local.memory.has_begun;
    if (waits || is_copying(local)) rivals.push_back(r);
    has_waiting |= waits;
    has_unmeasured |= waits && !local.dirty_mib_s;
  }
  NodeMemory& memory = host.memory;
  if (!has_waiting || rivals.size() < 2) {
    memory.rivals_since_s = memory.measured_s = 0;
    return;
  }
  if (memory.rivals_since_s == 0) memory.rivals_since_s = host.now_s;
  const std::int64_t pause_s = has_unmeasured ? measurement_timeout_s : measure_again_s;
  if (host.is_measuring || (memory.measured_s != 0 && host.now_s < memory.measured_s + pause_s))
    return;
  memory.measured_s = host.now_s;
  decision.measures = std::move(rivals);
}

bool is_busy_guest(const Host& host, Resource r) {
  // A copy can be slower than its link, but never faster.
  const std::uint32_t link_mib_s = std::max(host.sent_mib_s, settings::assumed_bandwidth_mib_s);
  return host.jobs[r].dirty_mib_s.value_or(0) > link_mib_s / 8;
}

bool may_begin_copy(const Snapshot& s, const Host& host, Resource r, const Job& job) {
  Nodes sources = only(job.source);
  for (const ResourceSettings& other : s.configuration.resources) {
    if (shares_target(job, other.job) && !other.job.is_waiting) sources |= only(other.job.source);
  }
  const unsigned share = s.migration_limit / static_cast<unsigned>(std::popcount(sources));
  if (std::ranges::count_if(host.jobs, is_copying) >= std::max(share, 1U) ||
      s.nodes[job.target].reservation == Reservation::starting)
    return false;
  if (!takes_turns(s, job)) return true;
  const std::int64_t since_s = host.memory.rivals_since_s;
  if (!host.jobs[r].dirty_mib_s && since_s != 0 && host.now_s < since_s + measurement_timeout_s)
    return false;
  for (Resource other = 0; other < host.jobs.size(); ++other) {
    if (is_copying(host.jobs[other]) && (is_busy_guest(host, r) || is_busy_guest(host, other)))
      return false;
  }
  return true;
}

}  // namespace xvm::jobs
