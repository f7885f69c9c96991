// The job controller: from one snapshot to the next configuration, and to what this node does for
// each guest. The service of every node runs it, and so does a command that waits. A job is led by
// its source, and by anybody while that has no service.
//
//   const Decision decision = decide(snapshot, host);
#pragma once

#include "model/jobs/lease.hpp"
#include "model/jobs/snapshot.hpp"
#include "model/node/task_choice.hpp"

#include <cstdint>
#include <vector>

namespace xvm::jobs {

// How long a drained guest that has arrived may wait for others, before Pacemaker is told.
inline constexpr std::int64_t batch_s = 5;

// Losing it costs another attempt, never a guest.
struct JobMemory {
  Nodes tried = 0;
  node::Backoff retry{};
  std::int64_t arrived_s = 0;  // 0: not yet
  std::int64_t down_s = 0;     // since when its guest waits for a recovery; 0: it does not
  bool has_begun = false;      // the job's method
  bool has_aborted = false;
  bool has_aborted_orphan = false;  // a copy whose method has ended
  bool has_settled = false;
  bool has_stayed = false;
  bool has_refreshed = false;
  friend constexpr bool operator==(const JobMemory&, const JobMemory&) = default;
};

// It outlasts jobs.
struct ReconnectionMemory {
  std::int64_t better_since_s = 0;  // 0: no other node is better
  Nodes tried = 0;
  std::int64_t pause_s = 0;
  std::int64_t next_s = 0;

  constexpr bool is_at_work() const { return better_since_s != 0 || tried != 0; }
  friend constexpr bool operator==(const ReconnectionMemory&, const ReconnectionMemory&) = default;
};

// What only the source knows of a job.
struct LocalJob {
  Lease lease = Lease::none;
  bool is_working = false;
  Copy copy = Copy::at_source;
  JobMemory memory{};
  ReconnectionMemory reconnection{};
  bool awaits_backup = false;  // its method, for a backup or block job
  TargetReport target = TargetReport::running;
};

struct Host {
  Node self = no_node;       // of a service
  bool is_stopping = false;  // systemd stops Pacemaker here
  std::int64_t now_s = 1;
  std::vector<LocalJob> jobs{};  // by resource
  bool gives_up_copies = false;  // see node::HostShutdown
};

enum class Work : std::uint8_t {
  none,
  migrate,
  settle,  // what a killed method has left of a migration
  shut_down,
  abort,
  destroy,
  hold,  // on the target; before the commit
  refresh,
};

// Why a copy is aborted.
enum class Objection : std::uint8_t {
  none,
  cancelled,
  no_quorum,
  target_closed,
  unmanaged,
  other_plan,
  contested,
  unwatched
};

struct LocalStep {
  Work work = Work::none;
  bool keeps_lease = false;  // afterwards
  Objection objection = Objection::cancelled;
  bool aborts_backup = false;  // for which the method waits
};

struct Decision {
  // To be committed if the configuration is still that of the snapshot.
  Configuration next{};
  std::vector<LocalStep> steps{};  // by resource
};

bool leads(const Snapshot& s, const Host& host, const Job& job);

// Updates the memories in `host`.
Decision decide(const Snapshot& s, Host& host);

// Pacemaker has yet to finish the job, or has not been told.
bool is_under_way(const Snapshot& s, Resource r);
// Neither Pacemaker nor a job has anything to do.
bool is_quiet(const Snapshot& s);

}  // namespace xvm::jobs
