// One version of the CIB as plain data. Production (agent/jobs/cib_snapshot.hpp) and the simulator
// (sim/world/job_snapshot.hpp) only fill it in. A change is a new Configuration: the same value is
// forecast and committed.
#pragma once

#include "model/jobs/job.hpp"
#include "model/node/constraint.hpp"
#include "model/node/dependency_hold.hpp"
#include "model/node/health.hpp"
#include "model/node/permission.hpp"
#include "model/placement/edits.hpp"

#include <cstddef>
#include <functional>
#include <vector>

namespace xvm::jobs {

// A position among the cluster's primitives.
using Resource = std::size_t;

enum class TargetRole : std::uint8_t { started, stopped, restarting };

struct ResourceSettings {
  Job job{};
  TargetRole role = TargetRole::started;
  node::Constraint constraint = node::Constraint::none;
  Node preferred = no_node;         // by that constraint
  bool is_disabled_itself = false;  // and not only by its group, or by a default
  bool is_in_maintenance = false;
  bool is_unmanaged = false;  // by an administrator

  // What `xvm undrain` and `xvm start --all` go by.
  Node drained_from = no_node;
  bool was_stopped_with_all = false;
  Node stopped_on = no_node;

  // Only in a forecast: our hold has ended, and Pacemaker has found the guest there.
  Node released_on = no_node;

  Nodes health_bans = 0;  // see health_bans.hpp

  // Whoever sends the guest to a node has considered its health.
  constexpr Nodes effective_health_bans() const {
    return health_bans & ~only(preferred) & ~only(job.target);
  }
  // A pin replaces no other constraint.
  constexpr bool pin_to(Node n) {
    if (constraint != node::Constraint::none) return false;
    constraint = node::Constraint::temporary;
    preferred = n;
    return true;
  }
  constexpr void move_to(Node n) {
    constraint = node::Constraint::ours;
    preferred = n;
  }
  constexpr void set_role(TargetRole to) {
    role = to;
    is_disabled_itself = to == TargetRole::stopped;
  }
  // That lifts a ban from its target, as crm_resource --move does.
  constexpr bool has_new_move(const ResourceSettings& before) const {
    return constraint == node::Constraint::ours &&
           (before.constraint != constraint || before.preferred != preferred);
  }
  friend constexpr bool operator==(const ResourceSettings&, const ResourceSettings&) = default;
};

struct NodeSettings {
  Drain drain{};
  bool is_in_standby = false;
  bool is_reserved = false;  // see reservation.hpp
  friend constexpr bool operator==(const NodeSettings&, const NodeSettings&) = default;
};

struct Configuration {
  std::vector<ResourceSettings> resources{};
  std::vector<NodeSettings> nodes{};
  placement::Edits edits{};  // none in a snapshot
  friend bool operator==(const Configuration&, const Configuration&) = default;
};

// What the scheduler does with a resource.
struct Effect {
  Nodes stops_on = 0;
  Nodes starts_on = 0;
  bool is_live = false;
  bool cannot_start = false;  // it has a node, but something that it needs stays off
  bool is_stalled = false;    // see mark_stalled()

  constexpr bool exists() const { return (stops_on | starts_on) != 0; }
  constexpr bool shuts_down() const { return stops_on != 0 && !is_live; }
  friend constexpr bool operator==(const Effect&, const Effect&) = default;
};
using Plan = std::vector<Effect>;

enum class ResourceKind : std::uint8_t { guest, foreign_guest, primitive, clone };

struct ResourceState {
  ResourceKind kind = ResourceKind::guest;
  Nodes nodes = 0;         // where it is active
  bool is_managed = true;  // and not blocked
  node::Hold hold = node::Hold::none;
  bool is_failed = false;
  bool is_pending = false;   // an action starts, stops or moves it
  bool is_stopping = false;  // ... a stop
  bool is_migrating = false;
  Node sent_to = no_node;  // by a migrate_to that runs
  bool is_unprobed = false;
  bool takes_jobs = true;  // the service can run its methods
  bool can_migrate = true;
  bool stays_on_failure = true;  // of a migration
  bool allows_unhealthy_nodes = false;
  std::vector<node::FaultSet> faults{};  // by node; may be empty
  long priority = 0;
  bool has_optional_rule = false;  // of xvm rule: it should run with another, or apart

  // By an administrator's will, or because it is blocked.
  constexpr bool is_left_alone() const { return !is_managed && !is_set_by_us(hold); }
  constexpr bool is_any_guest() const { return kind <= ResourceKind::foreign_guest; }
  // On a node in standby. No forecast shows that.
  constexpr bool reboots_once_managed() const {
    return is_any_guest() && is_left_alone() && !can_migrate && !is_failed;
  }
};

enum class Service : std::uint8_t {
  running,
  absent,  // or it has not been heard for long
};

// What Pacemaker does with the resource that reserves a node.
enum class Reservation : std::uint8_t { none, starting, active, to_stop, stopping };

struct NodeState {
  bool is_member = true;
  bool is_stopping = false;  // Pacemaker
  bool is_in_maintenance = false;
  Service service = Service::running;
  Reservation reservation = Reservation::none;
  bool has_other_standby = false;  // until its reboot, by a rule, or after a failure
  bool is_unclean = false;
};

struct Snapshot {
  Configuration configuration{};
  std::vector<ResourceState> resources{};
  std::vector<NodeState> nodes{};
  std::vector<node::Dependency> dependencies{};
  Plan plan{};
  // What the scheduler would do with that configuration. If it gives no answer, the caller drops
  // whatever was decided.
  std::function<Plan(const Configuration&)> forecast{};
  // Whether it would stop storage under a guest in a way that no rule shows. Asks the hypervisors.
  std::function<bool(const Configuration&, node::Consent)> kills_guest =
      [](const Configuration&, node::Consent) { return false; };
  bool is_quorate = true;
  bool has_shutdown_lock = false;  // the guests of a node that stops are to wait for its return
  bool has_capacity = false;
  unsigned migration_limit = 2;

  bool is_member(Node n) const;
  bool has_service(Node n) const;
  // Pacemaker may place resources there, and nobody drains it.
  bool is_open(Node n) const;
  bool is_draining(Node n) const;
  // A job may have brought one there.
  bool expects_guest(Node n) const;
  // Whether a drain of that node keeps the resource away from it.
  bool is_banned_by_drain(const Configuration& next, Resource r, Node n) const;

  node::FaultSet faults_on(Resource guest, Node n) const;
  // Than the node where it runs.
  bool is_worse_for(Resource guest, Node target) const;

  Node node_of(Resource r) const;  // no_node: it is active on none, or on several
  Nodes destination_of(Resource r, const Plan& by) const;
  Nodes destination_of(Resource r) const { return destination_of(r, plan); }
  // It runs well there, and Pacemaker has nothing to do for it.
  bool rests_on(Resource r, Node n) const;
  bool is_busy() const;
  // Pacemaker may reboot guests if the configuration changes now.
  bool has_migration() const;
  // Pacemaker plans the migration of a guest that has an optional order after one that cannot
  // start, but never begins it. Only a job's restart can move that guest.
  Plan mark_stalled(Plan effects) const;
  // It is active, and so is something that needs it.
  bool has_followers(Resource r) const;
  // By any chain of orders and colocations.
  std::vector<bool> needed_by(Resource r) const;
};

}  // namespace xvm::jobs
