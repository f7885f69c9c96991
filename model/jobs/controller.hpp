// The controller of a node: from one snapshot to the next configuration, and to what this node does
// for each guest. It has the jobs and drains, the holds, the retries, the sweeps, the evacuation,
// the capacity and their timers. The service runs it, and so does `xvm leave --holds`. A command
// does only while no node has a service. A job is led by its source, and by anybody while that
// has no service.
//
//   const Decision decision = decide(snapshot, host);
#pragma once

#include "model/jobs/lease.hpp"
#include "model/jobs/local_guest.hpp"
#include "model/jobs/request.hpp"
#include "model/node/leave.hpp"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

namespace xvm::jobs {

// How long a guest of a batch that has arrived may wait for others, before Pacemaker is told.
inline constexpr std::int64_t batch_s = 20;

// Losing it costs another attempt, never a guest.
struct JobMemory {
  RequestId id = 0;  // of the job, once there is anything to remember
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
  bool has_no_reboot = false;  // see reboot.hpp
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
  std::optional<std::uint32_t> dirty_mib_s{};  // of the guest's memory, if that has been measured
};

// What concerns no single guest.
struct NodeMemory {
  std::int64_t revision_s = 0;  // when the holds are revised next, if no review needs that sooner
  std::int64_t revised_s = 0;   // when that last changed any
  std::int64_t idle_s = 0;      // since when Pacemaker has a migration to do, and does nothing
  std::int64_t chores_until_s = 0;
  int chores = 0;                  // that were begun for the time until then
  std::int64_t capacity_s = 0;     // when it may be updated next
  RequestId capacity_version = 0;  // with the next one: for what it was last found current
  std::uint64_t capacity_reports = 0;
  RequestId bans_version = 0;  // while this node is sick: the configuration, and when it has rested
  std::int64_t bans_s = 0;
  std::int64_t rivals_since_s = 0;  // guests of a batch compete for the link; 0: none do
  std::int64_t measured_s = 0;      // when their last measurement began
  friend constexpr bool operator==(const NodeMemory&, const NodeMemory&) = default;
};

struct Host {
  Node self = no_node;       // a command that stands in has none
  bool is_stopping = false;  // systemd stops Pacemaker here
  std::int64_t now_s = 1;
  std::vector<LocalJob> jobs{};  // by resource
  bool gives_up_copies = false;  // see node::HostShutdown
  bool runs_jobs = true;
  bool has_committed = false;        // the last decision
  std::vector<LocalGuest> guests{};  // by resource
  NodeMemory memory{};
  std::optional<node::LeaveTimeout> leave{};  // of `xvm leave --holds`
  EndedRequests ended{};
  bool must_evacuate = false;  // see node::step_evacuation()
  bool is_measuring = false;
  std::uint32_t sent_mib_s = 0;  // the highest rate that a copy from here has shown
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

// How soon a change of Pacemaker's status or of a guest's local history has to be seen: while a
// guest is held here, while something else waits, and otherwise.
inline constexpr std::int64_t alert_look_s = 2;
inline constexpr std::int64_t waiting_look_s = 10;
inline constexpr std::int64_t idle_look_s = 60;

enum class CapacityNews : std::uint8_t {
  none,
  harmful,       // Pacemaker would reboot or stop a guest for the update
  half_removed,  // so it is switched off
};

struct Decision {
  // To be committed if the configuration is still that of the snapshot.
  Configuration next{};
  std::vector<LocalStep> steps{};   // by resource
  std::vector<GuestStep> guests{};  // the same
  // `xvm leave --holds` waits for that resource, by its position in the HoldGraph.
  std::optional<std::size_t> delays_leave{};
  bool has_evacuated = false;         // no healthy guest is left that has a node to try
  placement::Edits copied_amounts{};  // to be written into the status
  CapacityNews capacity = CapacityNews::none;
  // How fast these guests dirty their memory, or how fast they are copied.
  std::vector<Resource> measures{};

  // The next look follows a change of the configuration or the end of a call at once, and any other
  // change within `look_s`. Without any, it is due at `wake_s`; 0: never.
  std::int64_t look_s = idle_look_s;
  std::int64_t wake_s = 0;

  void look_within(std::int64_t s) { look_s = std::min(look_s, s); }
  void wake_at(std::int64_t s) { wake_s = wake_s == 0 ? s : std::min(wake_s, s); }
};

bool leads(const Snapshot& s, const Host& host, const Job& job);

// Updates the memories in `host`.
Decision decide(const Snapshot& s, Host& host);

// Pacemaker has yet to finish the job, or has not been told.
bool is_under_way(const Snapshot& s, Resource r);
// ... or it has an action for the guest, other than one that waits for the guest to be managed.
bool is_busy(const Snapshot& s, Resource r);
// An action starts, stops or moves a resource.
bool has_pending_action(const Snapshot& s);
// By a refresh, and only while it runs nowhere: that also erases what is known of a migration.
bool may_retry_start(const Snapshot& s, Resource r);
// Neither Pacemaker nor a job has anything to do.
bool is_quiet(const Snapshot& s);

}  // namespace xvm::jobs
