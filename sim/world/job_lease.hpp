// What a job's lease means to Pacemaker's actions on a simulated node: the counterpart of
// agent/control/job_lease.cpp. A lease does not expire here: the service returns sooner.
#pragma once

#include "sim/world/node_health.hpp"
#include "sim/world/world.hpp"

#include <algorithm>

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

template <PacemakerWorld W>
bool works_on_job(const W& w, unsigned domain, NodeId n) {
  return is_of_job(w.domains[domain].places[index(n)].runs[0].method);
}

// A job has brought the guest there, and no action of Pacemaker has found it yet.
template <PacemakerWorld W>
bool is_ahead_on(const W& w, unsigned domain, NodeId n) {
  return w.controls[domain].nodes[index(n)].job.arrival != Arrival::none;
}

template <PacemakerWorld W>
jobs::Copy copy_known_to(const W& w, unsigned domain, NodeId n) {
  return jobs::copy_of(w.domains[domain].places[index(n)].notes.last_seen, n);
}

template <PacemakerWorld W>
jobs::ActionView action_view(const W& w, unsigned domain, NodeId n, pacemaker::Op op) {
  const JobOnNode& local = w.controls[domain].nodes[index(n)].job;
  return {.lease = local.lease,
          .is_working = works_on_job(w, domain, n),
          .joins = op == pacemaker::Op::migrate_to &&
                   w.pacemaker.cells[domain][index(n)].target == local.target};
}

template <RgmWorld W>
Finish reported_by_monitor(const W&, unsigned, NodeId, const Finish& found) {
  return found;
}
template <PacemakerWorld W>
Finish reported_by_monitor(const W& w, unsigned domain, NodeId n, const Finish& found) {
  const JobOnNode& local = w.controls[domain].nodes[index(n)].job;
  const auto& run = w.domains[domain].places[index(n)].runs[1];
  return jobs::report_of({.lease = local.lease,
                          .copy = copy_known_to(w, domain, n),
                          .here = run.machine.context.survey.at(n),
                          .is_probe = run.method == pacemaker::Op::probe,
                          .job = w.controls[domain].job.state,
                          .is_target = NodeId{w.controls[domain].job.target} == n},
                         found);
}

// A decision is committed only on the configuration that it was made for.
template <PacemakerWorld W>
void drop_job_decision(W& w, NodeId n) {
  if (!std::exchange(w.jobs[index(n)].has_decided, false)) return;
  w.jobs[index(n)].decided = {};
  for (auto& control : w.controls) control.nodes[index(n)].job.decided = {};
}

}  // namespace xvm::sim
