// What one snapshot means for one job: the events of job_table.hpp.
#pragma once

#include "model/jobs/controller.hpp"

#include <optional>
#include <variant>

namespace xvm::jobs {

struct CanMigrate {};
struct CanShutDown {};
struct CannotMigrate {};
struct CannotShutDown {};
struct NoTarget {};
struct AllTried {};
struct RetryDue {};
struct NotBegun {};
struct Unwanted {};     // the copy: it was cancelled, or the cluster has changed
struct Interrupted {};  // the method has ended, and its migration is not settled
struct Stayed {};
struct WorkDone {};
struct Forced {};
struct Abandoned {};  // the source or its service is gone, or Pacemaker acts on the guest itself
struct Diverged {};   // the guest may be on the target, and Pacemaker would not migrate it there
struct Died {};       // on the target, before Pacemaker has found it there
struct CaughtUp {};
struct Obsolete {};

using JobEvent = std::variant<CanMigrate, CanShutDown, CannotMigrate, CannotShutDown, NoTarget,
                              AllTried, RetryDue, NotBegun, Unwanted, Interrupted, Stayed, WorkDone,
                              Forced, Abandoned, Diverged, Died, CaughtUp, Obsolete>;

struct JobStep {
  const Snapshot& snapshot;
  const Configuration& next;  // with what was decided for other jobs
  const Host& host;
  Resource resource;
  ResourceSettings settings;  // as they are to be
  LocalJob& local;
  Work work = Work::none;
  Objection objection = Objection::other_plan;
  bool reserves_target = false;
};

// Nothing: the job waits. With CanMigrate, the job in `step` has its target.
std::optional<JobEvent> judge_job(JobStep& step);

// False: the table has no row for it.
bool take_event(JobStep& step, const JobEvent& event);

}  // namespace xvm::jobs
