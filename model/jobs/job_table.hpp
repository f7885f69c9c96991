// The life of a job (R25). Its state is stored in the CIB. Each snapshot yields at most one event
// (job_judgement.hpp), and a new state counts once it is committed.
#pragma once

#include "model/jobs/job_judgement.hpp"
#include "model/jobs/placement.hpp"
#include "model/jobs/reservation.hpp"
#include "model/tables/row.hpp"

namespace xvm::jobs {

template <auto Function>
struct Run {
  template <class Event, class Fsm, class Source, class Target>
  void operator()(const Event&, Fsm& fsm, Source&, Target&) const {
    Function(*fsm.step);
  }
};

struct JobTable : TableOf<JobTable> {
  struct Queued : State {};
  struct Migrating : State {};
  struct Moving : State {};
  struct Probing : State {};
  struct Failed : State {};
  struct Deferred : State {};
  struct ShuttingDown : State {};
  struct Stopping : State {};
  struct Done : State {};
  using initial_state = Queued;

  JobStep* step = nullptr;

  static void reserve_target(JobStep& j) {
    j.reserves_target = needs_reservation(j.snapshot, j.resource, j.settings.job.target);
  }
  static void migrate(JobStep& j) { j.work = Work::migrate; }
  static void abort_copy(JobStep& j) { j.work = Work::abort; }
  static void settle(JobStep& j) { j.work = Work::settle; }
  static void refresh(JobStep& j) { j.work = Work::refresh; }
  static void shut_down(JobStep& j) { j.work = Work::shut_down; }
  static void destroy(JobStep& j) { j.work = Work::destroy; }
  static void request_move(JobStep& j) { tell_move(j.settings); }
  static void request_stop(JobStep& j) { tell_stop(j.settings, j.snapshot, j.resource); }
  static void note_failure(JobStep& j) {
    JobMemory& memory = j.local.memory;
    memory.has_stayed = true;
    const Node target = j.settings.job.target;
    const bool cannot_reserve = j.snapshot.is_open(target) && loses_reservation(j.snapshot, target);
    if (memory.has_begun ? !memory.has_aborted : cannot_reserve) memory.tried |= only(target);
  }
  static void hold_if_running(JobStep& j) {
    const ResourceState& guest = j.snapshot.resources[j.resource];
    const Job& job = j.settings.job;
    const bool may_run = j.snapshot.is_member(job.source) && has(guest.nodes, job.source) &&
                         j.snapshot.is_member(job.target);
    if (may_run && guest.is_managed && j.settings.role == TargetRole::started) j.work = Work::hold;
  }
  static void allow_start(JobStep& j) {
    if (j.settings.role == TargetRole::restarting) j.settings.role = TargetRole::started;
  }

  // clang-format off
  using transition_table = Rows<
    // R25: the work begins only when the CIB says so, since probes and other nodes go by that.
    Row<Queued,       CanMigrate,     Migrating, Run<reserve_target>>,
    Row<Queued,       CanShutDown,    ShuttingDown>,
    // R25: what the service cannot do, Pacemaker does in a transition.
    Row<Queued,       CannotMigrate,  Moving,   Run<request_move>>,
    Row<Queued,       CannotShutDown, Stopping, Run<request_stop>>,
    Row<Queued,       NoTarget,       Deferred>,
    Row<Queued,       AllTried,       Failed>,
    Row<Queued,       Obsolete,       Done>,

    // R25: a failed copy is no failed action, and the next node is tried.
    Row<Migrating,    NotBegun,       Stay,     Run<migrate>>,
    Row<Migrating,    Unwanted,       Stay,     Run<abort_copy>>,
    Row<Migrating,    Interrupted,    Stay,     Run<settle>>,
    Row<Migrating,    Stayed,         Queued,   Run<note_failure>>,
    Row<Migrating,    Obsolete,       Done>,
    // Section 5: "If the stop function successfully performs a migration then a NO-OP stop".
    Row<Migrating,    WorkDone,       Moving,   Run<request_move>>,
    Row<Migrating,    Abandoned,      Moving,   Run<request_move>>,
    // R25: a job does not end while the guest may run where Pacemaker does not look for it.
    Row<Migrating,    Diverged,       Probing,  Run<hold_if_running>>,
    Row<Moving,       Diverged,       Probing,  Run<hold_if_running>>,
    // R25: the source's monitor fails, and Pacemaker recovers the guest like any other.
    Row<Migrating,    Died,           Done>,
    Row<Moving,       Died,           Done>,
    Row<Moving,       Unwanted,       Stay,     Run<abort_copy>>,
    Row<Moving,       CaughtUp,       Done>,
    Row<Probing,      Unwanted,       Stay,     Run<abort_copy>>,
    Row<Probing,      NotBegun,       Stay,     Run<refresh>>,
    Row<Probing,      CaughtUp,       Done>,
    // R21: a drain tries each other node, then backs off.
    Row<Failed,       RetryDue,       Queued>,
    Row<Failed,       Obsolete,       Done>,
    Row<Deferred,     Obsolete,       Done>,

    // R1: Pacemaker's own stop proves that the guest is off, however the work has ended.
    Row<ShuttingDown, NotBegun,       Stay,     Run<shut_down>>,
    Row<ShuttingDown, Forced,         Stay,     Run<destroy>>,
    Row<ShuttingDown, WorkDone,       Stopping, Run<request_stop>>,
    Row<ShuttingDown, Abandoned,      Stopping, Run<request_stop>>,
    Row<Stopping,     Forced,         Stay,     Run<destroy>>,
    // R25: no stop waits for Pacemaker's copy of a guest that is to be off.
    Row<Stopping,     Unwanted,       Stay,     Run<abort_copy>>,
    Row<Stopping,     CaughtUp,       Done,     Run<allow_start>>,
    Row<Stopping,     Obsolete,       Done>
  >;
  // clang-format on
};

}  // namespace xvm::jobs
