#include "model/jobs/snapshot.hpp"

#include <algorithm>
#include <bit>

namespace xvm::jobs {

bool Snapshot::is_member(Node n) const { return n < nodes.size() && nodes[n].is_member; }

std::size_t Snapshot::member_count() const {
  return static_cast<std::size_t>(std::ranges::count(nodes, true, &NodeState::is_member));
}

bool Snapshot::has_service(Node n) const {
  return is_member(n) && nodes[n].service == Service::running;
}

bool Snapshot::is_open(Node n) const {
  return is_member(n) && !nodes[n].is_stopping && !nodes[n].is_in_maintenance &&
         !configuration.nodes[n].is_in_standby && !nodes[n].has_other_standby && !is_draining(n);
}

bool Snapshot::is_draining(Node n) const {
  return n < nodes.size() && configuration.nodes[n].drain.exists();
}

bool Snapshot::expects_guest(Node n) const {
  return std::ranges::any_of(configuration.resources, [n](const ResourceSettings& guest) {
    return guest.job.may_have_arrived_on(n);
  });
}

bool Snapshot::is_banned_by_drain(const Configuration& next, Resource r, Node n) const {
  const Job& job = next.resources[r].job;
  const bool may_be_there = has(resources[r].nodes | plan[r].starts_on, n) ||
                            (resources[r].is_unprobed && resources[r].nodes == 0) ||
                            job.may_have_arrived_on(n);
  return next.nodes[n].drain.bans_node() && resources[r].is_any_guest() && !may_be_there;
}

node::FaultSet Snapshot::faults_on(Resource guest, Node n) const {
  const ResourceState& state = resources[guest];
  return n < state.faults.size() && !state.allows_unhealthy_nodes ? state.faults[n] : 0;
}

bool Snapshot::is_worse_for(Resource guest, Node target) const {
  return node::is_worse(faults_on(guest, target), faults_on(guest, node_of(guest)));
}

Node Snapshot::node_of(Resource r) const {
  const Nodes active = resources[r].nodes;
  return std::has_single_bit(active) ? static_cast<Node>(std::countr_zero(active)) : no_node;
}

Nodes Snapshot::destination_of(Resource r, const Plan& by) const {
  return (resources[r].nodes & ~by[r].stops_on) | by[r].starts_on;
}

bool Snapshot::rests_on(Resource r, Node n) const {
  const ResourceState& state = resources[r];
  return is_member(n) && state.nodes == only(n) && state.is_managed && !state.is_failed &&
         !state.is_pending && !state.is_migrating && !plan[r].exists() &&
         configuration.resources[r].role == TargetRole::started;
}

bool Snapshot::is_busy() const {
  return std::ranges::any_of(plan, &Effect::exists) ||
         std::ranges::any_of(resources,
                             [](const ResourceState& r) { return r.is_pending || r.is_unprobed; });
}

bool Snapshot::has_migration() const {
  return std::ranges::any_of(plan, &Effect::is_live) ||
         std::ranges::any_of(resources, [](const ResourceState& r) {
           return r.is_migrating && r.is_managed && !r.is_failed;
         });
}

Plan Snapshot::mark_stalled(Plan effects) const {
  for (const node::Dependency& d : dependencies) {
    Effect& then = effects[d.dependent];
    const ResourceState& first = resources[d.needed];
    if (d.tie != node::Tie::optional_order || !then.is_live ||
        resources[d.dependent].is_migrating || !effects[d.needed].cannot_start ||
        first.nodes != 0 || !first.can_migrate)
      continue;
    then.is_live = false;
    then.is_stalled = true;
  }
  return effects;
}

bool Snapshot::has_followers(Resource r) const {
  // What is being probed only seems stopped.
  const auto may_run = [this](Resource one) {
    return resources[one].nodes != 0 || resources[one].is_unprobed;
  };
  return may_run(r) && std::ranges::any_of(dependencies, [&](const node::Dependency& d) {
           return d.needed == r && d.tie != node::Tie::optional_order && may_run(d.dependent);
         });
}

std::vector<bool> Snapshot::needed_by(Resource r) const {
  std::vector<bool> needed(resources.size());
  for (std::vector<Resource> open{r}; !open.empty();) {
    const Resource dependent = open.back();
    open.pop_back();
    for (const node::Dependency& d : dependencies) {
      if (d.dependent != dependent || d.needed == r || needed[d.needed]) continue;
      needed[d.needed] = true;
      open.push_back(d.needed);
    }
  }
  return needed;
}

}  // namespace xvm::jobs
