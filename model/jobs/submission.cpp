#include "model/jobs/submission.hpp"

#include "model/jobs/controller.hpp"
#include "model/jobs/placement.hpp"
#include "model/jobs/reservation.hpp"

#include <algorithm>
#include <utility>

namespace xvm::jobs {
namespace {

bool works_on(const Snapshot& s, Node n) { return s.is_quorate && s.has_service(n); }

// The source would begin it at once, by the same forecast. That saves a write and two forecasts.
bool needs_no_turn(const Snapshot& s, const Configuration& next, Node target) {
  return next == s.configuration && is_quiet(s) && takes_change(s) &&
         !next.nodes[target].is_reserved;
}

// A later command overrules an earlier one, but cannot take back a destroy.
void add_shutdown(const Snapshot& s, ResourceSettings& settings, Resource r, Job job) {
  const Job before = settings.job;
  job.state = before.shuts_down() ? before.state : JobState::queued;
  job.source = before.shuts_down() ? before.source : s.node_of(r);
  job.is_forced |= before.is_forced;
  settings.job = job;
  if (job.goal == Goal::restart && job.is_forced && job.source != no_node)
    settings.set_role(TargetRole::started);
  if (job.state == JobState::queued && s.rests_on(r, job.source)) return;
  if (job.state == JobState::shutting_down) return;
  settings.job.state = JobState::stopping;
  tell_stop(settings, s, r);
}

}  // namespace

bool can_move_ahead(const Snapshot& s, Resource guest, Node target) {
  const ResourceState& state = s.resources[guest];
  const Node source = s.node_of(guest);
  return state.takes_jobs && s.rests_on(guest, source) && source != target && works_on(s, source) &&
         works_on(s, target);
}

Submission submit_migration(const Snapshot& s, Configuration& next, Resource guest, Node target) {
  const ResourceState& state = s.resources[guest];
  const bool is_moving = state.is_pending || state.is_unprobed ||
                         (s.plan[guest].exists() && !s.plan[guest].is_stalled);
  if (is_under_way(s, guest) || (is_moving && state.is_managed)) return Submission::later;
  if (!can_move_ahead(s, guest, target) || !s.is_open(target)) return Submission::by_pacemaker;
  Configuration queued = next;
  queued.resources[guest].job = {Goal::migrate, JobState::queued, s.node_of(guest), target};
  Configuration told = queued;
  tell_move(told.resources[guest]);
  if (const Effect move = s.forecast(told)[guest]; !state.can_migrate || move.is_stalled) {
    if (move.starts_on != only(target)) return Submission::by_pacemaker;
    return submit_shutdown(s, next, {guest}, {.goal = Goal::restart, .target = target});
  }
  const Fit fit = s.has_migration() ? Fit::later : fit_of(s, queued, guest);
  if (fit != Fit::yes) return fit == Fit::later ? Submission::later : Submission::by_pacemaker;
  if (needs_no_turn(s, next, target)) {
    queued.resources[guest].job.state = JobState::migrating;
    queued.nodes[target].is_reserved = needs_reservation(s, guest, target);
  }
  next = queued;
  return Submission::queued;
}

Submission submit_return(const Snapshot& s, Configuration& next, Resource guest, Node target) {
  if (is_under_way(s, guest)) return Submission::later;
  if (!can_move_ahead(s, guest, target) || !s.resources[guest].can_migrate ||
      next.resources[guest].constraint == node::Constraint::foreign) {
    return Submission::by_pacemaker;
  }
  next.resources[guest].job = {Goal::move_back, JobState::queued, s.node_of(guest), target};
  return Submission::queued;
}

Submission submit_shutdown(const Snapshot& s, Configuration& next,
                           const std::vector<Resource>& guests, Job job) {
  const auto is_worked_on = [&](Resource r) {
    const Node n = s.node_of(r);
    const bool ends_copy = job.goal == Goal::stop && s.resources[r].sent_to != no_node &&
                           s.resources[r].takes_jobs && works_on(s, s.resources[r].sent_to);
    return next.resources[r].job.exists() || ends_copy ||
           (job.is_forced && s.resources[r].nodes != 0) ||
           (s.resources[r].takes_jobs && s.rests_on(r, n) && works_on(s, n));
  };
  if (std::ranges::none_of(guests, is_worked_on)) return Submission::by_pacemaker;
  Configuration stopped = next;
  for (const Resource r : guests) stopped.resources[r].set_role(TargetRole::stopped);
  const Plan plan = s.forecast(stopped);
  std::vector<Resource> all = guests;
  for (Resource r = 0; r < plan.size(); ++r) {
    const bool stops_too = plan[r].shuts_down() && plan[r].starts_on == 0 && !s.plan[r].exists();
    if (stops_too && std::ranges::count(guests, r) == 0) all.push_back(r);
  }
  bool waits = false;
  for (const Resource r : all) {
    if (!next.resources[r].job.may_have_arrived() || !is_under_way(s, r)) continue;
    cancel_migration(next, r);
    waits = true;
  }
  if (waits) return Submission::later;
  // Only Pacemaker can stop some instances of a clone, and it must do so before the guest.
  const bool has_clone = std::ranges::any_of(
      all, [&](Resource r) { return s.resources[r].kind == ResourceKind::clone; });
  for (const Resource r : guests) {
    Job& own = next.resources[r].job;
    if (has_clone && !own.shuts_down()) own = {job.goal, JobState::stopping, s.node_of(r)};
    add_shutdown(s, next.resources[r], r, job);
  }
  for (const Resource r : all) {
    if (!has_clone && !next.resources[r].job.shuts_down())
      add_shutdown(s, next.resources[r], r, {.goal = Goal::restart});
  }
  return Submission::queued;
}

Submission submit_drain(const Snapshot& s, Configuration& next, Node n, Drain drain) {
  // No guest may be sent there while the node stops or loses its storage.
  const bool is_involved = std::ranges::any_of(next.resources, [n](const ResourceSettings& r) {
    return r.job.migrates() && (r.job.goal == Goal::evacuate || r.job.target == n);
  });
  const bool has_guest = std::ranges::any_of(
      s.resources, [n](const ResourceState& r) { return r.takes_jobs && has(r.nodes, n); });
  if (!s.is_member(n) || s.nodes[n].is_in_maintenance) return Submission::by_pacemaker;
  if (next.nodes[n].is_in_standby && !(is_involved && drain.is_for_shutdown))
    return Submission::by_pacemaker;
  if (!is_involved && !((has_guest || drain.is_for_shutdown) && works_on(s, n)))
    return Submission::by_pacemaker;
  // An administrator's drain ends in a standby, also if the host is rebooted meanwhile.
  Drain& own = next.nodes[n].drain;
  const bool node_stops = drain.node_stops() || own.node_stops();
  if (!drain.is_for_shutdown || !own.exists()) own = drain;
  own.is_awaited = node_stops && !own.is_for_shutdown;
  own.stage = DrainStage::migrating;
  for (ResourceSettings& guest : next.resources) {
    if (guest.job.is_left_behind() && guest.job.source == n) guest.job = {};
  }
  return Submission::queued;
}

void request_evacuations(const Snapshot& s, Configuration& next, Node n, node::Consent consent,
                         bool ends_holds) {
  for (Resource r = 0; r < s.resources.size(); ++r) {
    const ResourceState& state = s.resources[r];
    ResourceSettings& guest = next.resources[r];
    const bool is_held = is_ours(state.hold);
    const bool migrates = next.nodes[n].is_in_standby && state.can_migrate &&
                          !state.is_left_alone() && !guest.job.exists();
    if (state.kind != ResourceKind::guest || !has(state.nodes, n) || !(is_held || migrates) ||
        guest.role != TargetRole::started ||
        (guest.request.goal > RequestGoal::settle && !ends_holds))
      continue;
    guest.request = {RequestGoal::evacuate, n, no_node, consent, ends_holds && is_held};
  }
}

void cancel_drain(Configuration& next, Node n) {
  next.nodes[n].is_in_standby = false;
  Drain& drain = next.nodes[n].drain;
  if (drain.is_awaited) drain = {DrainStage::migrating, true, {true, true}};
  if (drain.is_for_shutdown || std::exchange(drain, {}).stage != DrainStage::shutting_down) return;
  // What it is shutting down boots here again.
  for (ResourceSettings& guest : next.resources) {
    if (guest.job.shuts_down() && guest.job.source == n && guest.drained_from == n)
      guest.job.target = no_node;
  }
}

bool cancel_migration(Configuration& next, Resource guest) {
  Job& job = next.resources[guest].job;
  if (!job.migrates() || job.state > JobState::migrating) return false;
  job.is_cancelled = true;
  return true;
}

bool cancel_stop(Configuration& next, Resource guest) {
  ResourceSettings& settings = next.resources[guest];
  if (!settings.job.shuts_down()) return false;
  settings.job.goal = Goal::restart;
  if (settings.job.state == JobState::queued) settings.job = {};
  const bool was_told = settings.job.state == JobState::stopping;
  settings.set_role(was_told ? TargetRole::restarting : TargetRole::started);
  return true;
}

}  // namespace xvm::jobs
