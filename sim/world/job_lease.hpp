// What a job's lease means to Pacemaker's actions on a simulated node: the counterpart of
// agent/guest/control/job_lease.cpp.
#pragma once

#include "sim/world/choice.hpp"
#include "sim/world/node_health.hpp"
#include "sim/world/nodes.hpp"

#include <algorithm>
#include <optional>

namespace xvm::sim {

template <PacemakerWorld W>
bool has_jobs(const W& w) {
  for (unsigned n = 0; w.has_service && n < w.node_count; ++n) {
    if (w.jobs[n].drain.exists() || w.jobs[n].leaves || faults_of(w, node_at(n)) != 0) return true;
    for (unsigned d = 0; d < w.domain_count; ++d) {
      const auto& control = w.controls[d];
      if (control.job.exists() || control.nodes[n].job.lease != jobs::Lease::none ||
          control.nodes[n].job.reconnection.is_at_work() ||
          !w.pacemaker.resources[d].health_bans.empty())
        return true;
    }
  }
  return !w.pacemaker.storage.reserved.empty();
}

// Their controllers decide nothing, renew no lease, and have no heartbeat.
template <PacemakerWorld W>
NodeSet undecided_nodes(const W& w) {
  return w.no_service | w.no_forecast;
}

template <PacemakerWorld W>
bool works_on_job(const W& w, unsigned domain, NodeId n) {
  return is_of_job(w.domains[domain].places[index(n)].runs[0].method);
}

// A job has brought the guest there, and no action of Pacemaker has found it yet.
template <PacemakerWorld W>
bool is_ahead_on(const W& w, unsigned domain, NodeId n) {
  return w.controls[domain].nodes[index(n)].job.is_ahead;
}

template <PacemakerWorld W>
jobs::Copy copy_known_to(const W& w, unsigned domain, NodeId n) {
  return jobs::copy_of(w.domains[domain].places[index(n)].notes.last_seen, n);
}

// A host that loses its power loses its leases here, so none is of an earlier boot.
template <PacemakerWorld W>
jobs::LeaseRecord lease_on(const W& w, unsigned domain, NodeId n) {
  const JobOnNode& local = w.controls[domain].nodes[index(n)].job;
  return {
      .kind = local.lease,
      .is_working = works_on_job(w, domain, n),
      .age_s = local.has_expired ? jobs::lease_s + 1 : 0,
      .target = local.report,
      .report_age_s = local.reported_s == 0 ? jobs::target_report_s : w.now_s - local.reported_s};
}

template <PacemakerWorld W>
jobs::ActionView action_view(const W& w, unsigned domain, NodeId n, pacemaker::Op op) {
  const JobOnNode& local = w.controls[domain].nodes[index(n)].job;
  return {.lease = lease_on(w, domain, n).in_force(),
          .is_working = works_on_job(w, domain, n),
          .joins = op == pacemaker::Op::migrate_to &&
                   w.pacemaker.cells[domain][index(n)].target == local.target};
}

template <PacemakerWorld W>
bool has_expired_reservation(const W& w, NodeId n) {
  return w.pacemaker.storage.reserved.without(w.pacemaker.storage.reservation_started).contains(n);
}

template <PacemakerWorld W>
jobs::MonitorView monitor_view(const W& w, unsigned domain, NodeId n, Seen here) {
  const jobs::Job& job = w.controls[domain].job;
  const bool is_target = NodeId{job.target} == n;
  return {.lease = lease_on(w, domain, n),
          .copy = copy_known_to(w, domain, n),
          .here = here,
          .job = is_target || NodeId{job.source} == n ? job.state : jobs::JobState::done,
          .is_target = is_target,
          .has_expired_reservation = has_expired_reservation(w, n)};
}

template <PacemakerWorld W>
jobs::TargetReport ask_target(const W& w, unsigned domain, NodeId n) {
  return jobs::target_report(
      seen_from(w, domain, n, w.controls[domain].nodes[index(n)].job.target));
}

template <PacemakerWorld W>
bool has_news_of_target(const W& w, unsigned domain, NodeId n) {
  const JobOnNode& local = w.controls[domain].nodes[index(n)].job;
  if (local.lease != jobs::Lease::migration) return false;
  jobs::MonitorView view = monitor_view(w, domain, n, seen_from(w, domain, n, n));
  view.lease.report_age_s = jobs::target_report_s;
  return needs_target_report(view) && ask_target(w, domain, n) != local.report;
}

template <PacemakerWorld W>
Vouching vouching_on(const W& w, unsigned domain, NodeId n) {
  return {w.controls[domain].nodes[index(n)].job.lease, works_on_job(w, domain, n),
          copy_known_to(w, domain, n)};
}

enum class Wake : std::uint8_t { at_once, regular_look, old_report };

// When a waiting monitor looks next: the counterpart of agent/guest/control/waiting_probe.cpp.
// Under a lease it hears no events. Nothing: that look would see the same as the last one.
template <PacemakerWorld W>
std::optional<Wake> wake_of_monitor(const W& w, unsigned domain, NodeId n, bool has_news,
                                    bool has_event) {
  const Vouching& then = w.controls[domain].nodes[index(n)].job.vouching;
  const bool is_target_new = has_news_of_target(w, domain, n);
  if (then.lease == jobs::Lease::none) {
    if (has_event || is_target_new) return Wake::at_once;
    return has_news ? std::optional(Wake::regular_look) : std::nullopt;
  }
  if (!has_news && !is_target_new && then == vouching_on(w, domain, n)) return std::nullopt;
  const auto looks_at_age = [&](std::int64_t report_age_s) {
    jobs::LeaseRecord now = lease_on(w, domain, n);
    now.report_age_s = report_age_s;
    return monitor_looks_again({.kind = then.lease, .is_working = then.is_working}, now);
  };
  if (looks_at_age(0)) return Wake::at_once;
  return looks_at_age(jobs::target_report_s) ? Wake::old_report : Wake::regular_look;
}

template <RgmWorld W>
Finish reported_by_monitor(W&, unsigned, NodeId, const Finish& found) {
  return found;
}
template <PacemakerWorld W>
Finish reported_by_monitor(W& w, unsigned domain, NodeId n, const Finish& found) {
  JobOnNode& local = w.controls[domain].nodes[index(n)].job;
  const auto& run = w.domains[domain].places[index(n)].runs[1];
  jobs::MonitorView view = monitor_view(w, domain, n, run.machine.context.survey.at(n));
  view.is_probe = run.method == pacemaker::Op::probe;
  if (!needs_job(view, found)) view.job.reset();
  if (needs_target_report(view)) {
    view.lease.target = local.report = ask_target(w, domain, n);
    local.reported_s = w.now_s;
  }
  const Finish report = jobs::report_of(view, found);
  const bool vouches = w.has_clock && report.reason == Reason::method_running;
  local.vouching = vouches ? vouching_on(w, domain, n) : Vouching{};
  return report;
}

template <PacemakerWorld W>
void note_news(W& w, NodeId n, News news, Deeds& deeds) {
  News& known = w.loops[index(n)].news;
  if (news <= known) return;
  known = news;
  deeds.touch(0);
}

// A decision is committed only on the configuration that it was made for.
template <PacemakerWorld W>
void drop_decision(W& w, NodeId n) {
  if (!std::exchange(w.jobs[index(n)].has_decided, false)) return;
  w.jobs[index(n)].decided = {};
  w.jobs[index(n)].decided_amounts = {};
  auto& loop = w.loops[index(n)];
  loop.changes_hold = {};
  loop.holds = {};
  loop.was_enabled = loop.is_movable = {};
  loop.fallbacks = {};
  loop.changes_amounts = false;
  loop.news = News::configuration;
  for (auto& control : w.controls) control.nodes[index(n)].job.decided = {};
}

}  // namespace xvm::sim
