#include "model/jobs/reboot.hpp"

#include "model/jobs/change.hpp"
#include "model/jobs/placement.hpp"

#include <algorithm>

namespace xvm::jobs {
namespace {

// It is planned and refused as `xvm restart` would be.
bool restart_on(const Snapshot& s, Configuration& next, Resource guest, Node target,
                node::Consent consent) {
  const PlannedChange plan = plan_change(s, {Command::restart, {guest}, target, consent});
  if (plan.is_refused() || plan.submission != Submission::queued ||
      s.kills_guest(plan.goal, consent))
    return false;
  next = plan.next;
  // It is still the same request.
  next.resources[guest].job.id = s.configuration.resources[guest].job.id;
  return true;
}

bool has_failed_with_consent(const Snapshot& s, Resource guest, const JobMemory& memory) {
  const Job& job = s.configuration.resources[guest].job;
  return job.may_reboot && job.state == JobState::queued && !job.is_cancelled &&
         has(memory.tried, job.target) && s.resources[guest].stays_on_failure &&
         s.rests_on(guest, job.source);
}

// A reboot takes the guests along that need this one, so each of them tries every node first.
bool has_job_under_way(const Snapshot& s, Node source) {
  for (Resource r = 0; r < s.resources.size(); ++r) {
    if (s.configuration.resources[r].job.source == source && is_under_way(s, r)) return true;
  }
  return false;
}

bool reboot_for_drain(const Snapshot& s, Host& host, Configuration& next, Resource guest) {
  const Job& job = s.configuration.resources[guest].job;
  JobMemory& memory = host.jobs[guest].memory;
  if (job.state != JobState::failed || !leads(s, host, job) || !s.is_draining(job.source) ||
      memory.has_no_reboot)
    return false;
  const Drain& drain = s.configuration.nodes[job.source].drain;
  // A node that stops shuts its guests down anyway.
  if (drain.node_stops() || !s.rests_on(guest, job.source) || has_job_under_way(s, job.source))
    return false;
  const Node target = target_of_reboot(s, guest, job.source, drain.consent);
  // The hypervisors are asked once for each round of migrations.
  memory.has_no_reboot = target == no_node || !restart_on(s, next, guest, target, drain.consent);
  return !memory.has_no_reboot;
}

}  // namespace

bool queue_reboot(const Snapshot& s, Host& host, Configuration& next) {
  for (Resource r = 0; r < s.resources.size(); ++r) {
    const Job& job = s.configuration.resources[r].job;
    if (!leads(s, host, job) || !has_failed_with_consent(s, r, host.jobs[r].memory)) continue;
    if (host.guests[r].history.was_cancelled ||
        !restart_on(s, next, r, job.target, {.reboot = true}))
      next.resources[r].job = {};
    return true;
  }
  if (std::ranges::none_of(s.configuration.nodes,
                           [](const NodeSettings& n) { return n.drain.consent.reboot; }))
    return false;
  return std::ranges::any_of(refused_guests(s),
                             [&](Resource r) { return reboot_for_drain(s, host, next, r); });
}

bool has_failed_to_leave(const Snapshot& s, Resource guest) {
  return is_ours(s.resources[guest].hold) ||
         s.configuration.resources[guest].job.state == JobState::failed;
}

std::vector<Resource> refused_guests(const Snapshot& s) {
  std::vector<Resource> guests;
  for (Resource r = 0; r < s.resources.size(); ++r) {
    if (has_failed_to_leave(s, r)) guests.push_back(r);
  }
  std::ranges::stable_sort(guests, {},
                           [&](Resource r) { return std::ranges::count(s.needed_by(r), true); });
  return guests;
}

Node target_of_reboot(const Snapshot& s, Resource guest, Node drained, node::Consent consent) {
  if (!consent.reboot || s.is_open(drained) || !has(s.resources[guest].nodes, drained) ||
      !has_failed_to_leave(s, guest) || s.configuration.resources[guest].job.is_cancelled) {
    return no_node;
  }
  for (const Node target : targets_for_drain(s, guest)) {
    if (s.is_worse_for(guest, target) && !consent.stop) break;
    Configuration moved = after_drains(s.configuration);
    moved.resources[guest].released_on = drained;
    moved.resources[guest].pin_to(target);
    if (s.forecast(moved)[guest].starts_on == only(target) && s.can_boot(guest, target))
      return target;
  }
  return no_node;
}

}  // namespace xvm::jobs
