// The loops around jobs::decide() of a simulated service, and a waiting command: the counterpart
// of agent/cluster/controller/node_controller.cpp. A service's decision and its commit are two
// events.
#pragma once

#include "model/jobs/guest_request.hpp"
#include "sim/world/backup_wait.hpp"
#include "sim/world/reconfiguration.hpp"

namespace xvm::sim {

template <PacemakerWorld W>
std::int64_t uptime_s(const W& w) {
  return std::int64_t{w.now_s} + 1;
}

// `xvm leave --holds` is a process of its own, and needs no service.
template <PacemakerWorld W>
bool runs_controller(const W& w, NodeId n) {
  return in_touch(w, n) && (!undecided_nodes(w).contains(n) || w.stopping.contains(n)) &&
         pacemaker::is_online(w.pacemaker, n, w.pacemaker.nodes[index(n)].side);
}

// Otherwise a change of the configuration can wait for some seconds.
template <PacemakerWorld W>
bool is_concerned(const W& w, NodeId n) {
  const auto has_mark = [&](const auto& control) {
    const NodeId source{control.request.source};
    if (control.request.exists() && (source == n || source == NodeId::none ||
                                     undecided_nodes(w).contains(source) || !is_member(w, source)))
      return true;
    const GuestInProcess& guest = control.nodes[index(n)].service;
    return control.hold != node::Hold::none || control.has_refused || control.is_restarting ||
           guest.ended.call != jobs::Call::none || guest.memory.is_alert();
  };
  return w.stopping.contains(n) || std::ranges::any_of(w.controls, has_mark) || may_lead(w, n);
}

template <PacemakerWorld W>
void note_presence(W& w, NodeSet unheard, Deeds& deeds) {
  w.unheard = unheard & undecided_nodes(w);
  deeds.touch_all();
  for (const NodeId n : NodeSet::first(w.node_count)) note_news(w, n, News::configuration, deeds);
}

inline jobs::LocalGuest local_guest(const GuestInProcess& guest) {
  return {.memory = guest.memory, .is_calling = guest.is_calling(), .ended = guest.ended};
}

inline void take_step(GuestInProcess& guest, const jobs::LocalGuest& local,
                      const jobs::GuestStep& step) {
  guest.memory = local.memory;
  guest.ended = local.ended;
  if (step.call != jobs::Call::none) guest.asked = step;
  guest.met_silence &= guest.memory.review.is_open();
}

template <PacemakerWorld W>
jobs::Host host_of(const W& w, NodeId n) {
  const auto& loop = w.loops[index(n)];
  // Only a search, which has no clock, looks before that time without news.
  const std::int64_t due_s = loop.news == News::none ? loop.wake_s : 0;
  jobs::Host host{.self = static_cast<jobs::Node>(n),
                  .is_stopping = w.jobs[index(n)].leaves || pacemaker_stops(w, n),
                  .now_s = std::max(uptime_s(w), due_s),
                  .runs_jobs = !undecided_nodes(w).contains(n),
                  .has_committed = loop.has_committed,
                  .memory = loop.memory};
  host.gives_up_copies = gives_up_copies(w, n);
  if (w.stopping.contains(n)) host.leave = w.leaves[index(n)];
  host.must_evacuate = node::EvacuationStep{w.evacuations[index(n)].move}.delays_recovery();
  const auto& ended_drains = w.jobs[index(n)].ended_drains;
  host.ended.drains.assign(ended_drains.begin(), ended_drains.begin() + w.node_count);
  host.ended.jobs.reserve(w.domain_count + 1U);
  host.jobs.reserve(w.domain_count + 1U);
  host.guests.reserve(w.domain_count + 1U);
  for (unsigned d = 0; d < w.domain_count; ++d) {
    const GuestOnNode& guest = w.controls[d].nodes[index(n)];
    host.jobs.push_back({lease_on(w, d, n).in_force(), works_on_job(w, d, n),
                         copy_known_to(w, d, n), guest.job.memory, guest.job.reconnection,
                         works_on_job(w, d, n) && awaits_backup(w.domains[d], n), guest.job.report,
                         guest.job.dirty_mib_s()});
    host.ended.jobs.push_back(guest.job.ended);
    host.ended.guests.push_back(guest.ended_request);
    const pacemaker::Cell& cell = w.pacemaker.cells[d][index(n)];
    jobs::LocalGuest& local = host.guests.emplace_back(local_guest(guest.service));
    local.history = guest.history;
    local.history.is_sending = cell.running == pacemaker::Op::migrate_to;
    local.history.is_stopping = cell.running == pacemaker::Op::stop;
    local.has_storage_trouble = w.domains[d].places[index(n)].hindrance != Reason::none;
    local.has_failed_here = cell.start_failed || cell.fail_count != 0;
    local.is_banned_here = is_banned_by_failures(cell, w.pacemaker.resources[d].config);
  }
  return host;
}

constexpr bool delays_leave(const jobs::Host& host, const jobs::Decision& decision) {
  return decision.delays_leave && host.leave && host.leave->left_s(host.now_s) > 0;
}

// A look would do more than take note.
template <PacemakerWorld W>
bool has_work(const W& w, NodeId n) {
  const JobSnapshot<W> snapshot(w, n, w.unheard);
  jobs::Host host = host_of(w, n);
  host.now_s = uptime_s(w);
  const jobs::Decision decision = decide(snapshot, host);
  for (unsigned d = 0; d < w.domain_count; ++d) {
    const GuestOnNode& guest = w.controls[d].nodes[index(n)];
    const jobs::LocalStep& step = decision.steps[d];
    const jobs::Review& review = host.guests[d].memory.review;
    const bool ends_lease = guest.job.lease != jobs::Lease::none && !step.keeps_lease;
    const bool of_job = step.work != jobs::Work::none || ends_lease || guest.job.has_expired ||
                        host.jobs[d].memory != guest.job.memory ||
                        host.jobs[d].reconnection != guest.job.reconnection;
    if ((of_job && host.runs_jobs) || decision.guests[d] != jobs::GuestStep{} ||
        host.guests[d].memory.progress.has_failed != guest.service.memory.progress.has_failed ||
        review != guest.service.memory.review || guest.service.ended != jobs::CallEnd{})
      return true;
  }
  return decision.next != snapshot.configuration || !decision.measures.empty() ||
         decision.has_evacuated != w.evacuations[index(n)].has_service_finished ||
         delays_leave(host, decision) != w.loops[index(n)].delays_leave;
}

template <PacemakerWorld W>
void keep_decision(W& w, NodeId n, const jobs::Configuration& next) {
  auto& loop = w.loops[index(n)];
  w.jobs[index(n)].has_decided = true;
  std::ranges::copy(next.nodes, w.jobs[index(n)].decided.begin());
  for (unsigned d = 0; d < w.domain_count; ++d) {
    w.controls[d].nodes[index(n)].job.decided = next.resources[d];
    loop.was_enabled[d] = w.pacemaker.resources[d].enabled;
  }
  keep_amounts(w, n, next.edits);
  for (const auto& [position, hold] : next.holds) {
    loop.changes_hold[position] = true;
    loop.holds[position] = hold;
  }
}

template <PacemakerWorld W>
void look_as_service(W& w, NodeId n, Scratch& s) {
  const JobSnapshot<W> snapshot(w, n, w.unheard);
  jobs::Host host = host_of(w, n);
  const jobs::Decision decision = decide(snapshot, host);
  w.loops[index(n)] = {.memory = host.memory,
                       .look_s = decision.look_s,
                       .wake_s = decision.wake_s,
                       .news = News::none,
                       .delays_leave = delays_leave(host, decision)};
  if (host.leave) w.leaves[index(n)] = *host.leave;
  if (host.runs_jobs) std::ranges::copy(host.ended.drains, w.jobs[index(n)].ended_drains.begin());
  w.evacuations[index(n)].has_service_finished = decision.has_evacuated;
  s.deeds.cluster |= host.leave.has_value();
  if (decision.next != snapshot.configuration) keep_decision(w, n, decision.next);
  for (std::uint8_t d = 0; d < w.domain_count; ++d) {
    GuestOnNode& guest = w.controls[d].nodes[index(n)];
    if (guest.service.is_at_work() || decision.guests[d] != jobs::GuestStep{} ||
        host.guests[d].memory.review.is_open())
      s.deeds.touch(d);
    take_step(guest.service, host.guests[d], decision.guests[d]);
    if (!host.runs_jobs) continue;
    if (is_told_before_work(w, snapshot, d, decision.next))
      note_harm(s.deeds, d, {Violation::told_before_work, n});
    // The abort of a method that has outlived its job carries out nothing.
    const jobs::Work work = decision.steps[d].work;
    if (w.controls[d].is_restored && work != jobs::Work::none && work != jobs::Work::abort)
      note_harm(s.deeds, d, {Violation::request_repeated, n});
    guest.job.ended = host.ended.jobs[d];
    guest.ended_request = host.ended.guests[d];
    guest.job.has_expired = false;
    guest.job.memory = host.jobs[d].memory;
    guest.job.reconnection = host.jobs[d].reconnection;
    if (std::ranges::count(decision.measures, d) > 0 && !host.jobs[d].is_working)
      guest.job.pace = w.domains[d].outpaces ? MeasuredPace::busy : MeasuredPace::quiet;
    if (!w.controls[d].job.exists()) guest.job.pace = MeasuredPace::none;
  }
  for (std::uint8_t d = 0; d < w.domain_count && host.runs_jobs; ++d) {
    const jobs::LocalStep& step = decision.steps[d];
    JobOnNode& local = w.controls[d].nodes[index(n)].job;
    if (step.work != jobs::Work::none || (!step.keeps_lease && local.lease != jobs::Lease::none))
      s.deeds.touch_all();
    if (step.aborts_backup && !std::exchange(local.may_abort_backup, true)) s.deeds.touch(d);
    do_job_work(At<W>{w, d, n, 0}, step.work, s);
    if (!step.keeps_lease) local.end_lease();
  }
}

// A configuration is restored when the services have had their time to see the present one.
template <PacemakerWorld W>
bool may_restore_job(const W& w, unsigned domain) {
  for (const NodeId n : NodeSet::first(w.node_count)) {
    if (!runs_controller(w, n) || undecided_nodes(w).contains(n) ||
        w.loops[index(n)].news != News::none || !w.pacemaker.parts[0].quorate ||
        w.pacemaker.nodes[index(n)].side != 0)
      return false;
  }
  return w.controls[domain].saved_job.id != 0 && !w.controls[domain].job.exists();
}

// Only the job comes back, without its constraint: Pacemaker itself would act on anything else.
template <PacemakerWorld W>
void restore_job(W& w, unsigned domain, Scratch& s) {
  auto& control = w.controls[domain];
  control.job = control.saved_job;
  control.is_restored = true;
  s.deeds.touch_all();
  tell(w, pacemaker::Reconfigured{}, s);
}

// S11: if that gets a node fenced, its hypervisor must have been silent.
template <PacemakerWorld W>
void note_release(W& w, unsigned domain, NodeId host, const GuestInProcess& guest) {
  if (guest.memory.review.stage < jobs::ReviewStage::releasing) return;
  const unsigned side = w.pacemaker.nodes[index(host)].side;
  const NodeSet active = status_of(w.pacemaker, side, resource_at(domain)).active;
  const bool is_left =
      place_of(w, side, active.without(pacemaker::members(w.pacemaker, side))) == node::Place::left;
  const RebootCause cause = guest.met_silence ? RebootCause::node_lost : RebootCause::unexplained;
  w.controls[domain].fencing = is_left ? cause : RebootCause::none;
}

template <PacemakerWorld W>
void commit_decision(W& w, NodeId n, Scratch& s) {
  const JobSnapshot<W> snapshot(w, n, w.unheard);
  auto& loop = w.loops[index(n)];
  jobs::Configuration next = snapshot.configuration;
  std::copy_n(w.jobs[index(n)].decided.begin(), w.node_count, next.nodes.begin());
  bool is_current = true;
  for (unsigned d = 0; d < w.domain_count; ++d) {
    next.resources[d] = w.controls[d].nodes[index(n)].job.decided;
    // crm_resource --restart restores target-role without an event.
    is_current &= loop.was_enabled[d] == w.pacemaker.resources[d].enabled;
  }
  for (std::size_t i = 0; i < loop.holds.size(); ++i) {
    if (loop.changes_hold[i]) next.holds.push_back({i, loop.holds[i]});
  }
  next.edits = decided_amounts(w, n);
  drop_decision(w, n);
  loop.has_committed = is_current;
  if (!is_current) return;
  for (unsigned d = 0; d < w.domain_count && !next.holds.empty(); ++d)
    note_release(w, d, n, w.controls[d].nodes[index(n)].service);
  commit(w, snapshot, next, n, s);
}

// Returns whether it goes on.
template <PacemakerWorld W>
bool submit_command(W& w, unsigned domain, JobSnapshot<W>& snapshot, Scratch& s) {
  CommandProcess& command = w.controls[domain].command;
  const auto target = static_cast<jobs::Node>(command.target);
  jobs::PlannedChange plan{.next = snapshot.configuration};
  if (command.command == jobs::Command::cancel_migration) {
    if (!snapshot.is_quorate) return false;
    plan.next.resources[domain].request = {jobs::RequestGoal::cancel,
                                           static_cast<jobs::Node>(command.source), target};
    command.has_asked = true;
  } else {
    for (jobs::ResourceState& state : snapshot.resources) state.takes_jobs = false;
    plan = plan_change(snapshot, {command.command, {domain}, target, command.consent});
    // Its consent is only to get past the refusals. JobCommand has the one to a later reboot.
    if (plan.next.resources[domain].request.goal == jobs::RequestGoal::migrate)
      request_settling(snapshot, plan.next, domain);
  }
  number_requests(snapshot, plan.next);
  command.has_submitted = plan.submission != jobs::Submission::later;
  commit(w, snapshot, plan.next, command.host, s);
  return !plan.is_refused();
}

// It commits at once.
template <PacemakerWorld W>
void stand_in(W& w, unsigned domain, const JobSnapshot<W>& snapshot, Scratch& s) {
  CommandProcess& command = w.controls[domain].command;
  GuestInProcess& guest = command.guest;
  jobs::Host host{.now_s = uptime_s(w),
                  .runs_jobs = false,
                  .has_committed = command.has_committed,
                  .guests = std::vector<jobs::LocalGuest>(snapshot.resources.size()),
                  .memory = command.memory};
  // It has the memory and the calls of only its own guest.
  for (jobs::LocalGuest& other : host.guests) other.is_calling = true;
  host.guests[domain] = local_guest(guest);
  const jobs::Decision decision = decide(snapshot, host);
  take_step(guest, host.guests[domain], decision.guests[domain]);
  command.memory = host.memory;
  command.has_committed = decision.next != snapshot.configuration;
  if (!decision.next.holds.empty()) note_release(w, domain, command.host, guest);
  commit(w, snapshot, decision.next, command.host, s);
}

// As ClusterOperation::settle().
template <PacemakerWorld W>
void look_as_command(W& w, unsigned domain, Scratch& s) {
  CommandProcess& command = w.controls[domain].command;
  const bool answers =
      in_touch(w, command.host) &&
      pacemaker::is_online(w.pacemaker, command.host, w.pacemaker.nodes[index(command.host)].side);
  if (!answers) {
    if (!command.has_submitted) command = {};
    return;
  }
  JobSnapshot<W> snapshot(w, command.host, undecided_nodes(w));
  if (command.command >= jobs::Command::configure) {
    if (!step_reconfiguration(w, domain, snapshot, s)) command = {};
  } else if (!command.has_submitted) {
    if (!submit_command(w, domain, snapshot, s)) command = {};
  } else if (is_unfinished(snapshot, domain)) {
    if (needs_stand_in(snapshot)) stand_in(w, domain, snapshot, s);
  } else if (command.has_asked || !needs_settling(snapshot, snapshot.configuration, domain)) {
    command = {};
  } else if (snapshot.is_quorate && takes_request(snapshot)) {
    jobs::Configuration next = snapshot.configuration;
    request_settling(snapshot, next, domain);
    number_requests(snapshot, next);
    command.has_asked = true;
    commit(w, snapshot, next, command.host, s);
  }
}

}  // namespace xvm::sim
