#include "model/jobs/placement.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

namespace xvm::jobs {
namespace {

// It needs only clones, and no guest needs it.
bool moves_alone(const Snapshot& s, Resource r) {
  return std::ranges::none_of(s.dependencies, [&](const node::Dependency& d) {
    return (d.dependent == r && s.resources[d.needed].kind != ResourceKind::clone) ||
           (d.needed == r && s.resources[d.dependent].is_any_guest());
  });
}

}  // namespace

void tell_move(ResourceSettings& guest) {
  guest.job.state = JobState::moving;
  if (guest.job.goal == Goal::migrate) return guest.move_to(guest.job.target);
  // One that an earlier move has left would bring the guest back after the job.
  if (is_ours(guest.constraint)) guest.remove_constraint();
}

void tell_stop(ResourceSettings& resource, const Snapshot& s, Resource r) {
  const Job& job = resource.job;
  if (job.goal == Goal::stop) resource.set_role(TargetRole::stopped);
  if (resource.role == TargetRole::stopped) return;
  resource.role = TargetRole::restarting;
  // A stopped guest has no stickiness.
  const Node home = job.target != no_node ? job.target : job.source;
  const bool is_named = job.target != no_node && !s.is_draining(job.source);
  if (s.resources[r].kind != ResourceKind::guest || !s.is_open(home)) return;
  if (is_named) return resource.move_to(home);
  resource.pin_to(home);
}

Configuration after_migrations(Configuration next) {
  for (ResourceSettings& guest : next.resources) {
    if (guest.job.state == JobState::migrating) tell_move(guest);
  }
  return next;
}

Configuration after_drains(Configuration next) {
  for (NodeSettings& n : next.nodes) n.is_in_standby = n.is_in_standby || n.drain.exists();
  return after_migrations(std::move(next));
}

bool stops_needed_on(const Snapshot& s, const Plan& plan, Resource guest, Node n) {
  const std::vector<bool> needed = s.needed_by(guest);
  for (Resource r = 0; r < plan.size(); ++r) {
    if (needed[r] && !s.resources[r].is_any_guest() && has(plan[r].stops_on, n)) return true;
  }
  return false;
}

bool moves_with_other(const Snapshot& s, const Plan& plan, Resource guest) {
  const std::vector<bool> needed = s.needed_by(guest);
  for (Resource r = 0; r < plan.size(); ++r) {
    if (needed[r] && s.resources[r].kind != ResourceKind::clone && plan[r].exists()) return true;
  }
  return false;
}

bool stops_after_other(const Snapshot& s, const Configuration& next, Resource guest) {
  return std::ranges::any_of(s.dependencies, [&](const node::Dependency& d) {
    const ResourceState& later = s.resources[d.dependent];
    if (d.needed != guest || d.tie != node::Tie::order || later.nodes == 0 || !later.is_managed ||
        later.is_stopping || next.resources[d.dependent].job.shuts_down())
      return false;
    // An order need not be symmetrical.
    Configuration stopped = next;
    stopped.resources[guest].set_role(TargetRole::stopped);
    const Effect effect = s.forecast(stopped)[d.dependent];
    return effect.stops_on != 0 && effect.starts_on == 0;
  });
}

Fit fit_of(const Snapshot& s, Configuration next, Resource guest) {
  tell_move(next.resources[guest]);
  const Node target = next.resources[guest].job.target;
  const Plan plan = s.forecast(next);
  if (!s.is_member(target) || plan[guest].starts_on != only(target) ||
      stops_needed_on(s, plan, guest, target))
    return Fit::no;
  const std::vector<bool> needed = s.needed_by(guest);
  bool reboots = !plan[guest].is_live;
  bool waits = false;
  for (Resource r = 0; r < plan.size(); ++r) {
    const Effect& e = plan[r];
    if (r == guest) continue;
    if (!s.resources[r].is_any_guest()) {
      waits = waits || (needed[r] && has(e.starts_on, target));
      continue;
    }
    reboots = reboots || (e.shuts_down() && !s.plan[r].shuts_down());
    // The room is taken, or they are to stay apart.
    const bool makes_way = has(e.stops_on, target) && !s.plan[r].exists() &&
                           next.resources[r].job.state != JobState::moving;
    const bool is_dragged = e.is_live && !s.plan[r].exists() && !s.resources[r].can_migrate;
    waits = waits || makes_way;
    reboots = reboots || is_dragged;
  }
  if ((reboots || waits) && s.is_busy()) return Fit::later;
  return reboots ? Fit::no : waits ? Fit::by_pacemaker : Fit::yes;
}

Fit fit_among_neighbours(const Snapshot& s, const Configuration& next, Resource guest) {
  const Job& own = next.resources[guest].job;
  Configuration all = next;
  bool has_neighbours = false;
  for (Resource r = 0; r < all.resources.size() && own.is_batched(); ++r) {
    Job& job = all.resources[r].job;
    if (r == guest || job.goal != own.goal || job.source != own.source || !moves_alone(s, r))
      continue;
    if (job.state == JobState::queued && own.state == JobState::queued) {
      if (job.goal == Goal::evacuate) job.target = targets_for_drain(s, r).front();
    } else if (job.state != JobState::migrating) {
      continue;
    }
    tell_move(all.resources[r]);
    has_neighbours = true;
  }
  const bool fits = has_neighbours && moves_alone(s, guest) && fit_of(s, all, guest) == Fit::yes;
  return fits ? Fit::yes : fit_of(s, next, guest);
}

bool is_target_contested(const Snapshot& s, Configuration next, Resource guest) {
  const Node target = next.resources[guest].job.target;
  std::vector<Resource> arriving;
  for (Resource r = 0; r < s.resources.size(); ++r) {
    if (r == guest || !s.resources[r].is_any_guest() || next.resources[r].job.exists() ||
        s.destination_of(r) != only(target) || !(s.plan[r].exists() || s.resources[r].is_pending))
      continue;
    // Otherwise the scheduler might choose another node for it only to balance the load.
    next.resources[r].move_to(target);
    arriving.push_back(r);
  }
  if (arriving.empty()) return false;
  tell_move(next.resources[guest]);
  arriving.push_back(guest);
  const Plan plan = s.forecast(next);
  return std::ranges::any_of(arriving,
                             [&](Resource r) { return s.destination_of(r, plan) != only(target); });
}

std::vector<Node> targets_for_drain(const Snapshot& s, Resource guest) {
  std::vector<Node> targets;
  for (std::size_t n = 0; n < s.nodes.size(); ++n) {
    if (s.is_open(static_cast<Node>(n))) targets.push_back(static_cast<Node>(n));
  }
  if (targets.size() < 2) return targets;
  const Nodes chosen = s.forecast(after_drains(s.configuration))[guest].starts_on;
  std::ranges::stable_sort(targets, {}, [&](Node n) {
    return std::tuple(s.is_worse_for(guest, n), !has(chosen, n),
                      std::ranges::count(s.resources, only(n), &ResourceState::nodes));
  });
  return targets;
}

Node healthy_target(const Snapshot& s, const Configuration& next, Resource guest) {
  const Node source = s.node_of(guest);
  for (const Node target : targets_for_drain(s, guest)) {
    if (source == no_node || target == source || s.is_worse_for(guest, target)) continue;
    Configuration told = next;
    told.resources[guest].job = {Goal::evacuate, JobState::moving, source, target};
    if (s.forecast(told)[guest].starts_on == only(target)) return target;
  }
  return no_node;
}

}  // namespace xvm::jobs
