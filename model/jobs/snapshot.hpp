// One version of the CIB as plain data. Production (agent/cluster/controller/cib_snapshot.hpp) and
// the simulator (sim/world/job_snapshot.hpp) only fill it in. A change is a new Configuration: the
// same value is forecast and committed.
#pragma once

#include "model/jobs/job.hpp"
#include "model/node/constraint.hpp"
#include "model/node/dependency_hold.hpp"
#include "model/node/health.hpp"
#include "model/node/permission.hpp"
#include "model/placement/capacity.hpp"
#include "model/placement/priority.hpp"

#include <bit>
#include <cstddef>
#include <functional>
#include <optional>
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

  // Only in a forecast: any hold of ours has ended, and Pacemaker has found the guest there.
  Node released_on = no_node;
  Node retried_on = no_node;  // the same: its failed start there is forgotten

  Nodes health_bans = 0;  // see health_bans.hpp
  GuestRequest request{};

  // Whoever sends the guest to a node has considered its health.
  constexpr Nodes effective_health_bans() const {
    return health_bans & ~only(preferred) & ~only(job.target);
  }
  constexpr void remove_constraint() {
    constraint = node::Constraint::none;
    preferred = no_node;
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
  // As crm_resource --move, a new move lifts a ban from its target, unless that ban is newer.
  constexpr bool lifts_ban() const { return !job.keeps_ban; }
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
  bool is_guarded = false;   // see storage_guard.hpp
  friend constexpr bool operator==(const NodeSettings&, const NodeSettings&) = default;
};

struct HoldChange {
  std::size_t position = 0;  // in the HoldGraph
  node::Hold hold = node::Hold::none;
  friend constexpr bool operator==(const HoldChange&, const HoldChange&) = default;
};

struct Configuration {
  std::vector<ResourceSettings> resources{};
  std::vector<NodeSettings> nodes{};
  placement::Edits edits{};  // none in a snapshot
  // The same. They are committed only while the members are those of the snapshot: Pacemaker fences
  // a node that has left meanwhile, once its guest is managed.
  std::vector<HoldChange> holds{};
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
  // It is listed there only for a migrate_to in the history of one of the `senders`.
  Nodes unconfirmed = 0;
  Nodes senders = 0;
  bool is_unprobed = false;
  bool takes_jobs = true;  // the service can run its methods
  bool can_migrate = true;
  bool stays_on_failure = true;  // of a migration
  bool allows_unhealthy_nodes = false;
  std::vector<node::FaultSet> faults{};  // by node; may be empty
  long priority = 0;
  bool has_optional_rule = false;  // of xvm rule: it should run with another, or apart

  node::Place place = node::Place::nowhere;
  bool is_blocked = false;
  bool is_busy = false;     // an action for it runs, or a probe is due
  bool has_action = false;  // one is planned that Pacemaker can begin, be it only a reload
  bool has_traces = false;  // of a failure or a migration, in Pacemaker's history
  bool is_drained = false;  // its node is in standby, or an administrator banned it there
  Nodes banned_from = 0;    // by an administrator
  bool awaits_recovery = false;
  bool lacks_ticket = false;  // another site may start it
  bool has_refused = false;   // see node::RefusalView
  bool has_unfinished_stop = false;
  bool has_dependencies = false;  // it is held, and needs a resource or is needed by one

  constexpr bool is_multiple_active() const {
    return kind != ResourceKind::clone && std::popcount(nodes) > 1;
  }
  // An action runs or is planned, or a migration is half done.
  constexpr bool is_under_way() const {
    return is_busy || has_action || (is_multiple_active() && !is_failed);
  }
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
  // Only Corosync runs there. Pacemaker would not fence it, so no hold on it may become overdue.
  bool is_pending = false;
  bool reports_memory = false;
};

// What the capacity is kept by (R28).
struct CapacityView {
  placement::Capacity present{};
  placement::MemoryFacts facts{};
  std::vector<std::string> names{};  // of the resources in those two
  placement::Ranks ranks{};
  // The edits that move misplaced options, and keep rules from moving other guests.
  std::vector<placement::Attribute> corrections{};
  // In the status, by member. Nothing: this Pacemaker does not read them there.
  std::optional<std::map<std::string, placement::Amounts>> copies{};
  std::vector<std::string> node_names{};
  std::vector<placement::Rule> member_rules{};  // with tags, groups and templates resolved
};

// With the forecasts that node::revise_holds() needs. A guest's position is that in the snapshot.
struct HoldGraph {
  std::vector<node::ClusterResource> resources{};
  std::vector<node::Dependency> dependencies{};
  Nodes standby_members = 0;

  node::DependencyGraph view() { return {resources, dependencies, standby_members}; }
};

struct Snapshot {
  RequestId version = 0;  // it rises with each change of the configuration; 0: not known
  Configuration configuration{};
  std::vector<ResourceState> resources{};
  std::vector<NodeState> nodes{};
  std::vector<node::Dependency> dependencies{};
  Plan plan{};
  // What the scheduler would do with that configuration. If it gives no answer, the caller drops
  // whatever was decided.
  std::function<Plan(const Configuration&)> forecast{};
  // These three ask the scheduler too, but a hold's questions must not stop the jobs. Without an
  // answer they return nothing, and the decision stands.
  std::function<std::optional<Plan>(const Configuration&)> try_forecast{};
  // `leaving`: the node where Pacemaker is about to be stopped.
  std::function<std::optional<HoldGraph>(Node leaving)> hold_graph{};
  // Where a pin would make a held guest migrate, without moving another resource.
  std::function<Nodes(Resource)> migration_targets{};
  // Whether it would stop storage under a guest in a way that no rule shows. Asks the hypervisors.
  // Nothing: they have not answered yet, and their answer brings another look.
  std::function<std::optional<bool>(const Configuration&, node::Consent)> kills_guest =
      [](const Configuration&, node::Consent) { return false; };
  // It is costly. Not set: this process does not keep the capacity.
  std::function<CapacityView()> capacity{};
  CapacityView balance_facts{};      // only for `xvm rebalance`, also while capacity is off
  std::uint64_t memory_reports = 0;  // differs when any node's does
  bool is_quorate = true;
  bool has_shutdown_lock = false;  // the guests of a node that stops are to wait for its return
  bool has_capacity = false;
  bool has_dependency_holds = false;  // a resource is held for another, or a held guest has any
  unsigned migration_limit = 2;

  Node node_count() const { return static_cast<Node>(nodes.size()); }
  bool is_member(Node n) const;
  std::size_t member_count() const;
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
