// The work of the jobs on every simulated node, its judge, and what a decision writes.
#pragma once

#include "model/jobs/change.hpp"
#include "model/jobs/drain.hpp"
#include "model/jobs/reservation.hpp"
#include "sim/world/by_hand.hpp"
#include "sim/world/job_snapshot.hpp"

namespace xvm::sim {

// As in production, a node that leads nothing takes its time to look.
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

template <PacemakerWorld W>
bool leave_waits(const W& w, NodeId n) {
  const unsigned side = w.pacemaker.nodes[index(n)].side;
  const bool expects_guest = std::ranges::any_of(w.controls, [n](const auto& control) {
    return control.job.may_have_arrived_on(static_cast<jobs::Node>(n));
  });
  return delays_shutdown(w.jobs[index(n)].drain, expects_guest,
                         side != pacemaker::no_side && may_act(w, side));
}

template <PacemakerWorld W>
void commit(W& w, const jobs::Snapshot& snapshot, const jobs::Configuration& next, NodeId host,
            Scratch& s) {
  if (next == snapshot.configuration) return;
  HoldGraph<W> holds(w, w.pacemaker.nodes[index(host)].side);
  for (const auto& [position, hold] : next.holds) {
    node::Hold& present = holds.graph().resources[position].hold;
    if (std::exchange(present, hold) == node::Hold::foreign)
      note_harm(s.deeds, static_cast<unsigned>(position), {Violation::setting_overridden, host});
  }
  if (!next.holds.empty()) write_holds(w, holds);
  configure(w.pacemaker, snapshot, next);
  for (unsigned n = 0; n < w.node_count; ++n) w.jobs[n].drain = next.nodes[n].drain;
  for (unsigned d = 0; d < w.domain_count; ++d) {
    const jobs::ResourceSettings& settings = next.resources[d];
    auto& control = w.controls[d];
    // S15
    if (control.is_restored && settings.job.id == control.job.id &&
        settings.job.state != control.job.state)
      note_harm(s.deeds, d, {Violation::request_repeated, host});
    control.is_restored &= settings.job.id == control.job.id;
    control.job = settings.job;
    control.request = settings.request;
    if (control.job.state == jobs::JobState::queued && control.job.id != 0)
      control.saved_job = control.job;
    control.is_restarting = settings.role == jobs::TargetRole::restarting;
    control.constraint =
        is_ours(settings.constraint) ? settings.constraint : node::Constraint::none;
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

inline jobs::Change change_of(const Choice& c) {
  using enum jobs::Command;
  const auto n = static_cast<jobs::Node>(c.node);
  switch (static_cast<JobCommand>(c.detail)) {
    case JobCommand::migrate: return {migrate, {c.domain}, n};
    case JobCommand::migrate_with_consent: return {migrate, {c.domain}, n, {.reboot = true}};
    case JobCommand::cancel: return {cancel_migration, {c.domain}};
    case JobCommand::stop: return {stop, {c.domain}};
    case JobCommand::force_stop: return {.command = stop, .guests = {c.domain}, .is_forced = true};
    case JobCommand::restart: return {restart, {c.domain}};
    case JobCommand::start: return {start, {c.domain}};
    case JobCommand::power_off:
    case JobCommand::leave: return {leave, {}, n};
    case JobCommand::drain: return {drain, {}, n};
    case JobCommand::drain_with_consent: return {drain, {}, n, {true, true, true}};
    case JobCommand::rebalance: return {rebalance};
    case JobCommand::restore:
    case JobCommand::undrain: break;
  }
  return {undrain, {}, n};
}

// What has to wait, the other commands of a seed cover.
template <PacemakerWorld W>
void submit_job(W& w, const Choice& c, NodeId console, Scratch& s) {
  const jobs::Change change = change_of(c);
  const bool rebalances = change.command == jobs::Command::rebalance;
  const bool is_typed_there = rebalances || change.command == jobs::Command::leave;
  JobSnapshot<W> snapshot(w, is_typed_there ? c.node : console, undecided_nodes(w));
  if (rebalances) snapshot.balance_facts = balance_facts(w, snapshot);
  const jobs::Node n = change.node;
  if (change.command == jobs::Command::leave) w.jobs[n].leaves = true;
  if (change.command == jobs::Command::undrain)
    snapshot.configuration.resources[c.domain].drained_from = n;
  commit(w, snapshot, plan_change(snapshot, change).next, rebalances ? c.node : console, s);
}

// After every choice.
template <RgmWorld W>
void follow_jobs(W&, Scratch&) {}
template <PacemakerWorld W>
void follow_jobs(W& w, Scratch& s) {
  if (!w.has_service) return;
  if (has_jobs(w) || !w.pacemaker.storage.guard_stopping.empty()) s.deeds.touch(0);
  for (std::uint8_t d = 0; d < w.domain_count; ++d) {
    if ((s.deeds.touched >> d & 1U) == 0) continue;
    for (const NodeId n : NodeSet::first(w.node_count)) {
      const At<W> at{w, d, n, 0};
      const jobs::Job& job = w.controls[d].job;
      bool& is_ahead = w.controls[d].nodes[index(n)].job.is_ahead;
      is_ahead = fakes::active(at.place().cell) &&
                 w.pacemaker.cells[d][index(n)].role != pacemaker::Role::started &&
                 (is_ahead || (job.may_have_arrived() && NodeId{job.target} == n));
      const pacemaker::Op op = at.place().queue.method;
      if (op != pacemaker::Op::none && !action_waits(action_view(w, d, n, op))) refuse_lock(at, s);
    }
  }
}

}  // namespace xvm::sim
