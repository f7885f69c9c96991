// What Pacemaker says of one guest, and the two views that the node controller takes of that.
// Production (agent/service/guest_status.cpp) and the simulator (sim/world/controller_view.hpp)
// only copy facts.
#pragma once

#include "model/jobs/job.hpp"
#include "model/node/task_choice.hpp"

#include <bit>
#include <optional>

namespace xvm::node {

// Only the guest's nodes, and the one that a view is about, need a bit.
struct GuestFacts {
  jobs::Nodes active = 0;
  jobs::Nodes members = 0;
  jobs::Nodes unclean = 0;
  // Only Corosync runs there. Pacemaker would not fence it, so no hold on it may become overdue.
  jobs::Nodes pending = 0;
  jobs::Nodes in_standby = 0;
  jobs::Nodes in_maintenance = 0;
  jobs::Nodes stopping = 0;  // Pacemaker
  jobs::Nodes banned = 0;    // by an administrator
  jobs::Nodes with_other_blocked = 0;
  bool is_managed = true;
  bool is_blocked = false;
  bool is_failed = false;
  bool is_disabled = false;
  bool lacks_ticket = false;
  Hold hold = Hold::none;
  Constraint constraint = Constraint::none;
  bool is_restarting = false;
  bool has_refused = false;
  bool has_dependencies = false;  // only asked of a held guest

  constexpr Place place() const {
    if ((active & members) != 0) return Place::member;
    if ((active & unclean) != 0) return Place::lost;
    return active == 0 ? Place::nowhere : Place::left;
  }
  constexpr bool is_drained() const { return (active & (in_standby | banned)) != 0; }
};

// From the cluster's status, which is cheap to ask.
struct StatusFacts {
  jobs::Nodes self = 0;
  std::uint64_t placement = 0;  // differs with the nodes where it is active
  std::size_t member_count = 0;
  bool is_pending = false;
  bool has_failed_here = false;
  bool is_banned_here = false;
  bool others_wait = false;
  jobs::Job job{};
  LocalHistory local{};
};

// Nothing: this node takes no part in the cluster.
constexpr std::optional<GuestView> guest_view(const GuestFacts& g, const StatusFacts& s) {
  if ((s.self & g.members & ~g.stopping) == 0) return std::nullopt;
  return GuestView{.place = g.place(),
                   .nodes = s.placement,
                   .members = s.member_count,
                   .is_here = (g.active & s.self) != 0,
                   .is_elsewhere = (g.active & ~s.self) != 0,
                   .is_on_left_node = (g.active & ~g.members & ~g.unclean & ~g.pending) != 0,
                   .is_managed = g.is_managed && !g.is_blocked,
                   .is_blocked = g.is_blocked,
                   .is_pending = s.is_pending,
                   .is_failed = g.is_failed,
                   .is_disabled = g.is_disabled,
                   .lacks_ticket = g.lacks_ticket,
                   .is_restarting = g.is_restarting,
                   .is_in_standby = (g.in_standby & s.self) != 0,
                   .has_failed_here = s.has_failed_here,
                   .is_banned_here = s.is_banned_here,
                   .others_wait = s.others_wait,
                   .node_cannot_stop = (g.active & g.stopping & g.with_other_blocked) != 0,
                   .hold = g.hold,
                   .has_constraint = is_ours(g.constraint),
                   .has_refused = g.has_refused,
                   .has_dependencies = g.has_dependencies,
                   .has_job = s.job.exists() && !s.job.is_left_behind(),
                   .job_is_ahead = s.job.excludes_tasks(),
                   .local = s.local};
}

// From the whole CIB, and from the scheduler.
struct ScheduleFacts {
  jobs::Nodes target = 0;
  bool exists = true;
  bool is_quorate = true;
  bool is_busy = false;
  bool has_action = false;
  bool is_stalled = false;  // that is a migration which Pacemaker never begins
  bool has_traces = false;
  bool has_unfinished_stop = false;
  bool holds_are_outdated = false;
};

constexpr ResourceStatus resource_status(const GuestFacts& g, const ScheduleFacts& s) {
  const bool is_multiple_active = std::popcount(g.active) > 1;
  return {.exists = s.exists,
          .hold = g.hold,
          .constraint = g.constraint,
          .place = g.place(),
          .is_quorate = s.is_quorate,
          .is_managed = g.is_managed && !g.is_blocked,
          .is_busy = s.is_busy,
          .is_under_way =
              (is_multiple_active && !g.is_failed) || s.is_busy || (s.has_action && !s.is_stalled),
          .has_traces = s.has_traces,
          .is_multiple_active = is_multiple_active,
          .is_disabled = g.is_disabled,
          .is_restarting = g.is_restarting,
          .has_refused = g.has_refused,
          .has_unfinished_stop = s.has_unfinished_stop,
          .is_drained = g.is_drained(),
          .is_on_target = s.target != 0 && g.active == s.target,
          .target_is_member = (s.target & ~g.members) == 0,
          .target_takes_guests = (s.target & (g.in_standby | g.in_maintenance | g.stopping)) == 0,
          .has_dependencies = g.has_dependencies,
          .holds_are_outdated = s.holds_are_outdated,
          .lacks_ticket = g.lacks_ticket};
}

}  // namespace xvm::node
