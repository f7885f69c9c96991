// The job controller of every simulated node, and the commands that submit jobs: the counterpart of
// agent/jobs/job_runner.cpp. A decision and its commit are two events.
#pragma once

#include "model/jobs/change.hpp"
#include "model/jobs/drain.hpp"
#include "sim/world/by_hand.hpp"
#include "sim/world/job_snapshot.hpp"

namespace xvm::sim {

// Of the controller's next look.
enum class JobUrgency : std::uint8_t {
  due,
  repeats,     // an abort, a destroy, or the wait for a batch or a recovery
  takes_over,  // from a service that was killed, or cannot forecast
  retries,
};

template <PacemakerWorld W>
jobs::Host job_host(const W& w, NodeId n) {
  jobs::Host host{.self = static_cast<jobs::Node>(n),
                  .is_stopping = w.jobs[index(n)].leaves || pacemaker_stops(w, n),
                  .now_s = std::int64_t{w.now_s} + 1};
  for (unsigned d = 0; d < w.domain_count; ++d) {
    const JobOnNode& local = w.controls[d].nodes[index(n)].job;
    host.jobs.push_back({lease_on(w, d, n).in_force(), works_on_job(w, d, n),
                         copy_known_to(w, d, n), local.memory, local.reconnection, false,
                         local.report});
  }
  return host;
}

template <PacemakerWorld W>
bool runs_job_controller(const W& w, NodeId n) {
  return in_touch(w, n) && !undecided_nodes(w).contains(n) &&
         pacemaker::is_online(w.pacemaker, n, w.pacemaker.nodes[index(n)].side);
}

// As in production, a node that leads nothing does not ask the scheduler.
template <PacemakerWorld W>
bool may_lead(const W& w, NodeId n) {
  const NodeSet members = pacemaker::members(w.pacemaker, w.pacemaker.nodes[index(n)].side);
  const auto leads = [&](NodeId source) {
    return source == n || source == NodeId::none || !members.contains(source) ||
           undecided_nodes(w).contains(source) || pacemaker::is_unclean(w.pacemaker, source);
  };
  bool has_job = false;
  for (unsigned d = 0; d < w.domain_count; ++d) {
    const auto& control = w.controls[d];
    const JobOnNode& local = control.nodes[index(n)].job;
    has_job |= control.job.exists();
    if (local.lease != jobs::Lease::none || local.memory != jobs::JobMemory{} ||
        local.reconnection.is_at_work() ||
        (control.job.exists() && leads(NodeId{control.job.source})))
      return true;
    for (const NodeId sick : w.pacemaker.resources[d].health_bans) {
      if (leads(sick)) return true;
    }
  }
  for (const NodeId other : NodeSet::first(w.node_count)) {
    const bool is_left_over = !has_job && w.pacemaker.storage.reserved.contains(other);
    if ((w.jobs[index(other)].drain.exists() || is_left_over) && leads(other)) return true;
  }
  return faults_of(w, n) != 0;
}

// Nothing: a look would change nothing.
template <PacemakerWorld W>
std::optional<JobUrgency> job_urgency(const W& w, NodeId n) {
  if (!may_lead(w, n)) return std::nullopt;
  JobSnapshot<W> snapshot(w, n);
  std::optional<JobUrgency> urgency;
  if (!undecided_nodes(w).empty()) {
    jobs::Host host = job_host(w, n);
    if (decide(snapshot, host).next != snapshot.configuration) urgency = JobUrgency::takes_over;
    for (jobs::NodeState& other : snapshot.nodes) other.service = jobs::Service::running;
  }
  jobs::Host host = job_host(w, n);
  const jobs::Decision decision = decide(snapshot, host);
  if (decision.next != snapshot.configuration) return JobUrgency::due;
  for (unsigned d = 0; d < w.domain_count; ++d) {
    const JobOnNode& local = w.controls[d].nodes[index(n)].job;
    const jobs::LocalStep& step = decision.steps[d];
    const bool ends_lease = local.lease != jobs::Lease::none && !step.keeps_lease;
    if (ends_lease || local.has_expired || host.jobs[d].memory != local.memory ||
        host.jobs[d].reconnection != local.reconnection)
      return JobUrgency::due;
    const bool is_batched = local.memory.arrived_s != 0 &&
                            host.now_s - local.memory.arrived_s <= jobs::batch_s &&
                            w.controls[d].job.state == jobs::JobState::migrating;
    const std::int64_t better_s = local.reconnection.better_since_s;
    const bool leaves_soon = better_s != 0 && host.now_s < better_s + node::better_for_s;
    const bool is_down =
        local.memory.down_s != 0 && host.now_s - local.memory.down_s <= jobs::overdue_s;
    if (step.work != jobs::Work::none || is_batched || leaves_soon || is_down)
      urgency = JobUrgency::repeats;
    if (!urgency && (local.memory.retry.next_s != 0 || better_s != 0))
      urgency = JobUrgency::retries;
  }
  return urgency;
}

template <PacemakerWorld W>
bool leave_waits(const W& w, NodeId n) {
  const unsigned side = w.pacemaker.nodes[index(n)].side;
  const bool expects_guest = std::ranges::any_of(w.controls, [n](const auto& control) {
    return control.job.may_have_arrived_on(static_cast<jobs::Node>(n));
  });
  return delays_shutdown(w.jobs[index(n)].drain, expects_guest,
                         side != pacemaker::no_side && may_act(w, side));
}

// Calls push(kind, node, slot, detail).
template <PacemakerWorld W, class Push>
void list_jobs(const W& w, Push& push) {
  if (!has_jobs(w)) return;
  for (const NodeId n : NodeSet::first(w.node_count)) {
    const auto& local = w.jobs[index(n)];
    if (local.leaves && awake(w, n)) push(Kind::leave_ends, n, 0U, leave_waits(w, n) ? 1U : 0U);
    if (!runs_job_controller(w, n)) continue;
    if (local.has_decided) {
      push(Kind::job_commit, n, 0U, 0U);
    } else if (const auto urgency = job_urgency(w, n)) {
      push(Kind::job_look, n, 0U, static_cast<unsigned>(*urgency));
    }
  }
}

template <PacemakerWorld W>
void commit_jobs(W& w, const jobs::Snapshot& snapshot, const jobs::Configuration& next,
                 Scratch& s) {
  if (next == snapshot.configuration) return;
  configure(w.pacemaker, snapshot, next);
  for (unsigned n = 0; n < w.node_count; ++n) w.jobs[n].drain = next.nodes[n].drain;
  for (unsigned d = 0; d < w.domain_count; ++d) {
    const jobs::ResourceSettings& settings = next.resources[d];
    auto& control = w.controls[d];
    control.job = settings.job;
    control.is_restarting = settings.role == jobs::TargetRole::restarting;
    control.constraint =
        is_ours(settings.constraint) ? settings.constraint : node::Constraint::none;
    // The real controller looks again after each change.
    for (GuestOnNode& guest : control.nodes) {
      if (!control.job.exists()) guest.job.memory = {};
    }
  }
  s.deeds.touch_all();
  tell(w, pacemaker::Reconfigured{}, s);
}

template <PacemakerWorld W>
void launch_job(const At<W>& at, jobs::Work work) {
  auto& control = at.w.controls[at.domain];
  JobOnNode& local = control.nodes[index(at.node)].job;
  end_unordered_method(at);
  if (at.run().life != Life::none) return;  // the lock
  const bool shuts_down = work == jobs::Work::shut_down;
  local.end_lease();
  local.report = jobs::TargetReport::running;
  local.lease = shuts_down ? jobs::Lease::shutdown : jobs::Lease::migration;
  local.target = NodeId{control.job.target};
  local.settles = work == jobs::Work::settle;
  launch(at, shuts_down ? pacemaker::Op::job_stop : pacemaker::Op::job_migrate);
}

template <PacemakerWorld W>
void do_job_work(const At<W>& at, jobs::Work work, Scratch& s) {
  W& w = at.w;
  const jobs::Job job = w.controls[at.domain].job;
  const auto ask = [&](NodeId n, fakes::Ask what) {
    if (can_type(w, n) && talk(w, at.node, n)) ask_node(w, at.d(), n, what);
  };
  switch (work) {
    case jobs::Work::none: return;
    case jobs::Work::migrate:
    case jobs::Work::settle:
    case jobs::Work::shut_down: return launch_job(at, work);
    case jobs::Work::abort: return ask(at.node, fakes::Ask::abort_job);
    case jobs::Work::destroy: return ask(NodeId{job.source}, fakes::Ask::destroy);
    case jobs::Work::hold:
      take_hold(w, {.domain = at.domain, .host = at.node, .home = NodeId{job.target}}, s);
      return;
    case jobs::Work::refresh:
      return tell(w, pacemaker::Erase{pacemaker::Erasure::refresh, resource_at(at.domain), at.node},
                  s);
  }
}

// Only Pacemaker can stop that guest before this one.
inline bool has_later_guest_without_job(const jobs::Snapshot& snapshot,
                                        const jobs::Configuration& next, unsigned domain) {
  return std::ranges::any_of(snapshot.dependencies, [&](const node::Dependency& d) {
    const jobs::ResourceState& later = snapshot.resources[d.dependent];
    return d.needed == domain && d.tie == node::Tie::order && later.nodes != 0 &&
           !later.is_stopping && !next.resources[d.dependent].job.shuts_down();
  });
}

// L4: a recovery waits for Pacemaker's transition, so that must not be given a copy or a shutdown
// that the service could have done.
template <PacemakerWorld W>
bool is_told_before_work(const W& w, const jobs::Snapshot& snapshot, unsigned d,
                         const jobs::Configuration& next) {
  using jobs::JobState;
  const jobs::Job& job = w.controls[d].job;
  const JobState state = next.resources[d].job.state;
  const NodeId source{job.source};
  const bool is_told =
      state != job.state && (state == JobState::moving || state == JobState::stopping);
  if (!is_told || !undecided_nodes(w).empty() || !snapshot.rests_on(d, job.source)) return false;
  if (works_on_job(w, d, source)) return true;
  const bool was_tried = w.controls[d].nodes[job.source].job.memory != jobs::JobMemory{};
  const bool is_claimed = w.domains[d].places[job.source].notes.last_seen.held_by(source);
  // The scheduler may need to move something else first.
  const bool could_begin = job.state != JobState::queued ||
                           (job.shuts_down() && !has_later_guest_without_job(snapshot, next, d));
  return could_begin && !was_tried && is_claimed && is_healthy_on(w.domains[d], source);
}

template <PacemakerWorld W>
void look_at_jobs(W& w, const Choice& c, Scratch& s) {
  const NodeId n = c.node;
  JobSnapshot<W> snapshot(w, n);
  if (static_cast<JobUrgency>(c.detail) != JobUrgency::takes_over) {
    for (jobs::NodeState& other : snapshot.nodes) other.service = jobs::Service::running;
  }
  jobs::Host host = job_host(w, n);
  const jobs::Decision decision = decide(snapshot, host);
  auto& own = w.jobs[index(n)];
  own.has_decided = decision.next != snapshot.configuration;
  if (own.has_decided) std::ranges::copy(decision.next.nodes, own.decided.begin());
  for (unsigned d = 0; d < w.domain_count; ++d) {
    if (is_told_before_work(w, snapshot, d, decision.next))
      note_harm(s.deeds, d, {Violation::told_before_work, n});
    JobOnNode& local = w.controls[d].nodes[index(n)].job;
    local.has_expired = false;
    local.memory = host.jobs[d].memory;
    local.reconnection = host.jobs[d].reconnection;
    if (own.has_decided) local.decided = decision.next.resources[d];
  }
  s.deeds.touch_all();
  for (std::uint8_t d = 0; d < w.domain_count; ++d) {
    do_job_work(At<W>{w, d, n, 0}, decision.steps[d].work, s);
    if (!decision.steps[d].keeps_lease) w.controls[d].nodes[index(n)].job.end_lease();
  }
}

template <PacemakerWorld W>
void commit_job_decision(W& w, NodeId n, Scratch& s) {
  const JobSnapshot<W> snapshot(w, n);
  jobs::Configuration next = snapshot.configuration;
  std::copy_n(w.jobs[index(n)].decided.begin(), w.node_count, next.nodes.begin());
  for (unsigned d = 0; d < w.domain_count; ++d)
    next.resources[d] = w.controls[d].nodes[index(n)].job.decided;
  drop_job_decision(w, n);
  commit_jobs(w, snapshot, next, s);
}

inline jobs::Change change_of(const Choice& c) {
  using enum jobs::Command;
  const auto n = static_cast<jobs::Node>(c.node);
  switch (static_cast<JobCommand>(c.detail)) {
    case JobCommand::migrate: return {migrate, {c.domain}, n};
    case JobCommand::cancel: return {cancel_migration, {c.domain}};
    case JobCommand::stop: return {stop, {c.domain}};
    case JobCommand::force_stop: return {.command = stop, .guests = {c.domain}, .is_forced = true};
    case JobCommand::restart: return {restart, {c.domain}};
    case JobCommand::start: return {start, {c.domain}};
    case JobCommand::leave: return {leave, {}, n};
    case JobCommand::drain: return {drain, {}, n};
    case JobCommand::drain_with_consent: return {drain, {}, n, {true, true}};
    case JobCommand::undrain: break;
  }
  return {undrain, {}, n};
}

// What has to wait, or needs a task, the other commands of a seed cover.
template <PacemakerWorld W>
void submit_job(W& w, const Choice& c, NodeId console, Scratch& s) {
  jobs::Change change = change_of(c);
  JobSnapshot<W> snapshot(w, change.command == jobs::Command::leave ? c.node : console);
  const jobs::Node n = change.node;
  if (change.command == jobs::Command::leave) w.jobs[n].leaves = true;
  if (change.command == jobs::Command::undrain)
    snapshot.configuration.resources[c.domain].drained_from = n;
  // A repeated drain stands for the command that has waited for its first round.
  for (const jobs::Resource r : refused_guests(snapshot)) {
    if (change.command != jobs::Command::drain) break;
    const jobs::Node target =
        target_of_reboot(snapshot, r, n, change.consent, [](jobs::Node) { return true; });
    if (target != jobs::no_node) change = {jobs::Command::restart, {r}, target};
  }
  commit_jobs(w, snapshot, plan_change(snapshot, change).next, s);
}

// The method of a job outlives the service.
template <PacemakerWorld W>
void end_job_controller(W& w, NodeId n) {
  drop_job_decision(w, n);
  for (auto& control : w.controls) {
    control.nodes[index(n)].job.memory = {};
    control.nodes[index(n)].job.reconnection = {};
  }
}

// After every choice.
template <RgmWorld W>
void follow_jobs(W&, Scratch&) {}
template <PacemakerWorld W>
void follow_jobs(W& w, Scratch& s) {
  if (!w.has_service) return;
  if (has_jobs(w)) s.deeds.touch(0);
  for (std::uint8_t d = 0; d < w.domain_count; ++d) {
    if ((s.deeds.touched >> d & 1U) == 0) continue;
    for (const NodeId n : NodeSet::first(w.node_count)) {
      const At<W> at{w, d, n, 0};
      const jobs::Job& job = w.controls[d].job;
      Arrival& arrival = w.controls[d].nodes[index(n)].job.arrival;
      if (!fakes::active(at.place().cell) ||
          w.pacemaker.cells[d][index(n)].role == pacemaker::Role::started) {
        arrival = Arrival::none;
      } else if (arrival == Arrival::none && job.may_have_arrived() && NodeId{job.target} == n) {
        const bool is_sent = at.d().places[job.source].runs[0].method == pacemaker::Op::migrate_to;
        arrival = is_sent ? Arrival::by_pacemaker : Arrival::by_job;
      }
      const pacemaker::Op op = at.place().queue.method;
      if (op != pacemaker::Op::none && !action_waits(action_view(w, d, n, op))) refuse_lock(at, s);
    }
  }
}

}  // namespace xvm::sim
