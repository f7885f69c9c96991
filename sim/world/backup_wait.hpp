// A migration that finds a backup of its guest under way, and the end of the copies from a node
// that stops: the counterparts of agent/hypervisor/job_wait.cpp and of objection_of_host() in
// agent/guest/driver/migration_jobs.cpp.
#pragma once

#include "model/methods/migration_judgement.hpp"
#include "sim/world/methods.hpp"

namespace xvm::sim {

template <class W>
bool gives_up_copies(const W& w, NodeId n) {
  if constexpr (PacemakerWorld<W>) return w.jobs[index(n)].gives_up_copies;
  return false;
}

template <class W>
JobFate fate_of_backup(const At<W>& at) {
  if constexpr (PacemakerWorld<W>) {
    const Policy& policy = at.d().policy;
    const pacemaker::Op op = at.run().method;
    const bool stays = op == pacemaker::Op::migrate_to &&
                       node::stays_on_failure(policy.failover, policy.on_migrate_fail);
    const bool has_consent = at.w.controls[at.domain].nodes[index(at.node)].job.may_abort_backup;
    const bool node_stops = at.w.jobs[index(at.node)].leaves || at.w.stopping.contains(at.node) ||
                            at.w.pacemaker.nodes[index(at.node)].shuts_down;
    return fate_of_jobs(is_of_job(op) && has_consent, is_of_job(op) || stays, node_stops);
  }
  return fate_of_jobs(false, false, false);
}

// `is_late`: only the time for the copy is left.
template <class W>
DrainStep judge_backup(const At<W>& at, bool is_late) {
  if (!at.d().newest.is_moving() || gives_up_copies(at.w, at.node)) return DrainStep::refuse;
  return judge_jobs(at.d().has_backup, {.left_ms = is_late ? 1 : 2, .copy_ms = 1},
                    fate_of_backup(at));
}

template <class W>
void look_at_backup(const At<W>& at, Call& call, bool is_late) {
  switch (judge_backup(at, is_late)) {
    case DrainStep::wait: return;
    case DrainStep::refuse: call.stage = Stage::landed; return;
    case DrainStep::cancel_jobs: at.d().has_backup = false; [[fallthrough]];
    case DrainStep::copy: call.stage = Stage::asked;
  }
}

template <class D>
bool awaits_backup(const D& d, NodeId n) {
  return std::ranges::count(d.places[index(n)].runs[0].calls, Stage::waiting, &Call::stage) > 0;
}

}  // namespace xvm::sim
