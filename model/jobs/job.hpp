// A job is a migration or a shutdown that the service of the guest's node does outside Pacemaker's
// transitions. Pacemaker is told afterwards, and its actions find nothing left to do
// (docs/developers/jobs.md). Jobs and drains are stored in the CIB, so that any node can finish
// them.
#pragma once

#include "model/node/permission.hpp"

#include <cstdint>

namespace xvm::jobs {

using xvm::to_text;

// A position among the cluster's nodes. A set of nodes has one bit for each.
using Node = std::uint8_t;
using Nodes = std::uint64_t;
inline constexpr Node most_nodes = 64;
inline constexpr Node no_node = 255;

constexpr Nodes only(Node n) { return n < most_nodes ? Nodes{1} << n : 0; }
constexpr bool has(Nodes nodes, Node n) { return (nodes & only(n)) != 0; }

// See request.hpp. 0: none, as for the jobs of version 1.2.0.
using RequestId = std::uint64_t;

enum class Goal : std::uint8_t {
  migrate,    // to the node that an administrator has named
  evacuate,   // to any node, for a drain
  move_back,  // after a drain, or before a new rule
  reconnect,  // see reconnection.hpp
  stop,
  restart,  // also of what has to be off while another resource stops
};

// The states of job_table.hpp, in its order.
enum class JobState : std::uint8_t {
  queued,
  migrating,
  moving,  // Pacemaker was told
  probing,
  failed,    // on every target
  deferred,  // Pacemaker moves it when the drain ends
  shutting_down,
  stopping,  // Pacemaker was told
  done,
};

struct Job {
  Goal goal = Goal::migrate;
  JobState state = JobState::done;
  Node source = no_node;
  Node target = no_node;
  bool is_cancelled = false;
  bool is_forced = false;  // the guest is destroyed
  // For a backup or block job. That may take hours, in which it takes no other migration's turn.
  bool is_waiting = false;
  bool aborts_backup = false;  // by consent; a drain has its own
  // The guest is down or unwatched until the job goes on, so Pacemaker's migrations have to yield.
  bool is_overdue = false;
  bool keeps_ban = false;   // from its target: there was none when it was submitted
  bool may_reboot = false;  // on its target, if the migration fails; a drain has its own consent
  RequestId id = 0;

  constexpr bool exists() const { return state != JobState::done; }
  constexpr bool shuts_down() const { return exists() && goal >= Goal::stop; }
  constexpr bool migrates() const { return exists() && goal < Goal::stop; }
  // After the migration, its constraints may have to keep the guest from the source.
  constexpr bool may_linger() const { return goal == Goal::evacuate || goal == Goal::reconnect; }
  // Many are submitted at once. They take their turns on the source, and are told together.
  constexpr bool is_batched() const { return goal == Goal::evacuate || goal == Goal::move_back; }
  // A drain has not moved it, which may last for days.
  constexpr bool is_left_behind() const {
    return state == JobState::failed || state == JobState::deferred;
  }
  // The guest may be on the target, whatever Pacemaker says.
  constexpr bool may_have_arrived() const {
    return state == JobState::migrating || state == JobState::moving || state == JobState::probing;
  }
  constexpr bool may_have_arrived_on(Node n) const { return target == n && may_have_arrived(); }
  // Pacemaker's status may be behind in these states, so nothing else is done for the guest.
  constexpr bool is_ahead() const {
    return state == JobState::migrating || state == JobState::probing ||
           state == JobState::shutting_down;
  }

  // The location constraints that come and go with the job. A guest that is to stop must not boot
  // elsewhere if its node dies.
  constexpr bool confines_to_source() const {
    return state == JobState::shutting_down || (state == JobState::queued && goal == Goal::stop);
  }
  // `xvm migrate` has a constraint of its own, which may outlast the job.
  constexpr bool points_to_target() const {
    return state == JobState::moving && goal != Goal::migrate;
  }

  friend constexpr bool operator==(const Job&, const Job&) = default;
};

// See guest_request.hpp.
enum class RequestGoal : std::uint8_t {
  none,
  settle,    // once Pacemaker is done, our marks go and a hold is checked
  migrate,   // ... and if the migration has failed, the guest is rebooted on the target
  evacuate,  // ... after a held guest has tried each other node; by consent it is then rebooted
  cancel,    // the migration that Pacemaker runs
  probe,  // Pacemaker probes it anew. Until then it seems stopped, so what follows it is held first
};

struct GuestRequest {
  RequestGoal goal = RequestGoal::none;
  Node source = no_node;
  Node target = no_node;
  node::Consent consent{};
  bool ends_hold = false;  // first of all, even that of a cancelled migration
  RequestId id = 0;

  constexpr bool exists() const { return goal != RequestGoal::none; }
  // It does not wait for Pacemaker's actions.
  constexpr bool is_urgent() const { return goal >= RequestGoal::cancel; }

  friend constexpr bool operator==(const GuestRequest&, const GuestRequest&) = default;
};

enum class DrainStage : std::uint8_t {
  none,
  migrating,
  blocked,  // a guest cannot leave; it is tried again
  shutting_down,
  ready,  // Pacemaker may be stopped
};

struct Drain {
  DrainStage stage = DrainStage::none;
  bool is_for_shutdown = false;  // of Pacemaker on the node; otherwise a standby follows
  node::Consent consent{};
  bool is_awaited = false;  // by a shutdown, although an administrator has begun it
  RequestId id = 0;

  constexpr bool node_stops() const { return is_for_shutdown || is_awaited; }
  constexpr bool exists() const { return stage != DrainStage::none; }
  constexpr bool is_under_way() const {
    return stage == DrainStage::migrating || stage == DrainStage::shutting_down;
  }
  // From guests that are elsewhere. A shutdown's bans would outlast a stop of the whole cluster.
  constexpr bool bans_node() const { return exists() && !is_for_shutdown; }

  friend constexpr bool operator==(const Drain&, const Drain&) = default;
};

}  // namespace xvm::jobs
