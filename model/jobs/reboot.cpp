#include "model/jobs/reboot.hpp"

#include "model/jobs/change.hpp"
#include "model/jobs/placement.hpp"

#include <algorithm>
#include <utility>

namespace xvm::jobs {
namespace {

enum class Restart : std::uint8_t { refused, undecided, planned };

// It is planned and refused as `xvm restart` would be.
Restart restart_on(const Snapshot& s, Configuration& next, Resource guest, Node target,
                   node::Consent consent) {
  const PlannedChange plan = plan_change(s, {Command::restart, {guest}, target, consent});
  if (plan.is_refused() || plan.submission == Submission::later || plan.next == s.configuration)
    return Restart::refused;
  const std::optional<bool> kills = s.kills_guest(plan.goal, consent);
  if (kills.value_or(true)) return kills ? Restart::refused : Restart::undecided;
  next = plan.next;
  // It is still the same request.
  if (const Job& failed = s.configuration.resources[guest].job; failed.exists())
    next.resources[guest].job.id = failed.id;
  return Restart::planned;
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

// Where a drain reboots a guest that no node has accepted. no_node: it keeps running, or `checks`
// wants an answer first.
Node target_of_reboot(const Snapshot& s, Resource guest, Node drained, node::Consent consent,
                      BootChecks& checks) {
  if (!consent.reboot || s.is_open(drained) || !has(s.resources[guest].nodes, drained) ||
      s.configuration.resources[guest].job.is_cancelled) {
    return no_node;
  }
  for (const Node target : targets_for_drain(s, guest)) {
    if (s.is_worse_for(guest, target) && !consent.stop) break;
    Configuration moved = after_drains(s.configuration);
    moved.resources[guest].released_on = drained;
    moved.resources[guest].pin_to(target);
    if (s.forecast(moved)[guest].starts_on != only(target)) continue;
    if (has(checks.possible, target)) return target;
    if (has(checks.answered, target)) continue;
    checks.wanted = target;
    break;
  }
  return no_node;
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
  BootChecks& checks = host.guests[guest].memory.boot_checks;
  const Node target = target_of_reboot(s, guest, job.source, drain.consent, checks);
  if (checks.wanted != no_node) return false;
  // The hypervisors are asked once for each round of migrations.
  memory.has_no_reboot =
      target == no_node || restart_on(s, next, guest, target, drain.consent) == Restart::refused;
  return !memory.has_no_reboot;
}

}  // namespace

bool queue_reboot(const Snapshot& s, Host& host, Configuration& next) {
  for (Resource r = 0; r < s.resources.size(); ++r) {
    const Job& job = s.configuration.resources[r].job;
    if (!leads(s, host, job) || !has_failed_with_consent(s, r, host.jobs[r].memory)) continue;
    if (host.guests[r].history.was_cancelled ||
        restart_on(s, next, r, job.target, {.reboot = true}) == Restart::refused)
      next.resources[r].job = {};
    return true;
  }
  if (std::ranges::none_of(s.configuration.nodes,
                           [](const NodeSettings& n) { return n.drain.consent.reboot; }))
    return false;
  std::vector<Resource> refused;
  for (Resource r = 0; r < s.resources.size(); ++r) {
    if (has_failed_to_leave(s, r)) refused.push_back(r);
  }
  sort_for_reboots(s, refused);
  for (const Resource r : refused) {
    if (reboot_for_drain(s, host, next, r)) return true;
    if (host.guests[r].memory.boot_checks.wanted != no_node) break;
  }
  return false;
}

bool reboots_by_request(GuestLook& g, bool others_try) {
  const GuestRequest& request = g.settings.request;
  const bool is_of_drain = request.goal == RequestGoal::evacuate;
  const bool was_cancelled = g.look.host.self == request.source && g.local.history.was_cancelled;
  const bool has_failed = is_of_drain ? g.state.hold == node::Hold::retry
                                      : g.memory.progress.has_failed && !was_cancelled;
  if (!request.consent.reboot || !has_failed || g.is_disabled() ||
      g.s.node_of(g.r) != request.source)
    return false;
  if (g.look.has_edited()) return true;
  Node target = request.target;
  if (is_of_drain) {
    if (others_try || has_job_under_way(g.s, request.source)) return true;
    target = target_of_reboot(g.s, g.r, request.source, request.consent, g.memory.boot_checks);
    if (target == no_node) return g.memory.boot_checks.wanted != no_node;
  }
  return restart_on(g.s, g.look.decision.next, g.r, target, request.consent) != Restart::refused;
}

bool has_failed_to_leave(const Snapshot& s, Resource guest) {
  return is_ours(s.resources[guest].hold) ||
         s.configuration.resources[guest].job.state == JobState::failed;
}

void sort_for_reboots(const Snapshot& s, std::vector<Resource>& guests) {
  std::ranges::stable_sort(guests, {},
                           [&](Resource r) { return std::ranges::count(s.needed_by(r), true); });
}

void note_boot_checks(const Snapshot& s, Host& host) {
  for (Resource r = 0; r < s.resources.size(); ++r) {
    LocalGuest& local = host.guests[r];
    BootChecks& checks = local.memory.boot_checks;
    if (!has_failed_to_leave(s, r)) checks = {};
    checks.wanted = no_node;
    if (local.ended.call != Call::check_boot) continue;
    const Nodes asked = only(std::exchange(checks.asked, no_node));
    checks.answered |= asked;
    if (std::exchange(local.ended, {}).could_boot) checks.possible |= asked;
  }
}

void begin_boot_checks(Look& look) {
  for (Resource r = 0; r < look.s.resources.size(); ++r) {
    GuestLook g(look, r);
    BootChecks& checks = g.memory.boot_checks;
    if (checks.wanted == no_node || g.local.is_calling || g.step.call != Call::none ||
        g.memory.review.is_open())
      continue;
    g.step.on = checks.asked = checks.wanted;
    g.call(Call::check_boot);
  }
}

}  // namespace xvm::jobs
