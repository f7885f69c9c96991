#include "fakes/pacemaker/dependencies.hpp"
#include "fakes/pacemaker/step.hpp"

namespace xvm::fakes::pacemaker {

// --- status --------------------------------------------------------------------------------------

// What the histories mean: where a resource may run, and what a migration left behind. Follows what
// Pacemaker 2.1.5 does with its history of migrate_to and migrate_from (recorded: S2, S2fresh, S3,
// S4, S5, S32, S33).

namespace {

struct Reader {
  const Machine& m;
  ResourceId r;
  NodeSet online;
  Status s{};

  const Cell& cell(NodeId n) const { return m.v.cell(r, n); }

  // Asked for by a controller that is gone.
  static bool under_way(const Cell& c, Op op) {
    return c.running == op || c.waiting[0] == op || c.waiting[1] == op;
  }
  void role_on(NodeId n) {
    const Cell& c = cell(n);
    const bool here = online.contains(n);
    const bool comes_up = here && (under_way(c, Op::start) || under_way(c, Op::migrate_from));
    if ((here ? c.role : c.seen) != Role::started && !comes_up) return;
    s.active = s.active.with(n);
    if (!here) return;
    if (c.failure != Failure::none || (c.found && m.v.cluster->respawn_restarts)) {
      s.failed = s.failed.with(n);
    }
    if (c.failure == Failure::block) s.blocked = true;
  }

  bool started_since(std::uint32_t order) const {
    for (unsigned i = 0; i < m.v.cluster->node_count; ++i) {
      const Record& start = cell(node_at(i)).start;
      if (start.result == Result::ok && start.order > order) return true;
    }
    return false;
  }
  // Something on the target tells more than the migration does. Actions of two nodes are compared
  // by their second, those of one node by their order.
  bool target_knows_more(NodeId source, NodeId target, bool old_arrival_counts) const {
    const Cell& t = cell(target);
    const Record& from = t.migrate_from;
    const std::uint32_t at_s = cell(source).migrate_to.at_s;
    const bool same_node = old_arrival_counts && from.result != Result::none && from.peer == source;
    const auto newer = [&](const Record& x) {
      if (x.result == Result::none && x.order == 0) return false;
      return same_node ? x.order > from.order : x.at_s > at_s;
    };
    return newer(t.stop) || newer(t.start) || newer(t.not_running);
  }

  void failed_migration(NodeId n, NodeId target) {
    if (!online.contains(target) || cell(target).role == Role::unknown) return;
    if (!target_knows_more(n, target, true)) s.active = s.active.with(target);
  }
  void sent(NodeId n, NodeId target) {
    const Cell& c = cell(n);
    const Record& from = cell(target).migrate_from;
    const std::uint32_t order = c.migrate_to.order;
    if (c.migrate_from.order > order) return;  // the source knows more
    const bool received = from.peer == n && from.order > order;
    // An order can turn the rest of a migration into a stop on the source alone.
    if (c.stop.order > order) {
      if (received || !online.contains(target) || cell(target).role != Role::stopped ||
          target_knows_more(n, target, false))
        return;
      s.active = s.active.with(target);
      s.unreceived = s.unreceived.with(target);
      return;
    }
    if (received && from.result == Result::ok) {
      s.dangling = s.dangling.with(n);
      s.active = s.active.without(n);
      s.failed = s.failed.without(n);
    } else if (received) {
      return;  // migrate_from failed: active on both, by their own histories
    } else if (online.contains(target) && !target_knows_more(n, target, false)) {
      s.active = s.active.with(target);
      if (online.contains(n)) s.partial_source = n, s.partial_target = target;
    } else {
      s.failed = s.failed.with(n);  // its memory went where nobody is
    }
  }
  void migration_from(NodeId n) {
    const Record& to = cell(n).migrate_to;
    if (to.result == Result::none || started_since(to.order)) return;
    const bool is_kept = m.v.node(n).unclean || (m.v.node(n).has_left && has_dependencies(m));
    if (!online.contains(n) && !is_kept) return;
    switch (to.result) {
      case Result::pending:
        if (!online.contains(n) && online.contains(to.peer)) s.forced = s.forced.with(to.peer);
        return;
      case Result::failed: return failed_migration(n, to.peer);
      case Result::ok: return sent(n, to.peer);
      case Result::none: return;
    }
  }
};

}  // namespace

Status assess(const Machine& m, unsigned side, ResourceId r) {
  Reader reader{m, r, online_members(m, side)};
  for (unsigned i = 0; i < m.v.cluster->node_count; ++i) reader.role_on(node_at(i));
  const bool known = !reader.s.active.empty();
  for (unsigned i = 0; i < m.v.cluster->node_count; ++i) reader.migration_from(node_at(i));
  Status& s = reader.s;
  s.assumed = !known && !s.active.without(s.unreceived).empty();
  const bool many = s.active.size() > 1 && s.partial_source == NodeId::none;
  if (many && m.v.config(r).multiple_active == MultipleActive::block) s.blocked = true;
  return s;
}

NodeId current_node(const Status& s, NodeSet clean) {
  if (s.partial_source != NodeId::none) return s.partial_source;
  if (s.listed_first != NodeId::none) return s.listed_first;
  const NodeSet here = s.active & clean;
  for (const NodeId n : here.empty() ? s.active : here) return n;
  return NodeId::none;
}

bool has_managed_resource(const Machine& m, unsigned side, NodeId n) {
  for (unsigned i = 0; i < m.v.resource_capacity; ++i) {
    const ResourceId r = resource_at(i);
    if (!m.v.has(r) || !m.v.resource(r).managed) continue;
    const Status s = assess(m, side, r);
    if (s.active.contains(n) || (s.dangling.contains(n) && has_dependencies(m))) return true;
  }
  return has_managed_companion(m, n);
}

NodeSet nodes_to_fence(const Machine& m, unsigned side) {
  const NodeSet online = online_members(m, side);
  NodeSet fence;
  for (unsigned i = 0; i < m.v.cluster->node_count; ++i) {
    const NodeId n = node_at(i);
    if (m.v.node(n).unclean && !m.v.parts[side].members.contains(n)) fence = fence.with(n);
    if (m.v.node(n).has_left && !m.v.node(n).is_pending && has_managed_resource(m, side, n))
      fence = fence.with(n);
    if (!online.contains(n)) continue;
    for (unsigned k = 0; k < m.v.resource_capacity; ++k) {
      const ResourceId r = resource_at(k);
      if (m.v.has(r) && m.v.cell(r, n).failure == Failure::fence) fence = fence.with(n);
    }
  }
  return fence;
}

// --- plan ----------------------------------------------------------------------------------------

// What is to be done: the difference between where every resource is and where it shall be.

namespace {

struct Planner {
  Machine& m;
  unsigned side;
  const Assignment& a;
  NodeSet online;
  NodeSet to_fence;  // none without quorum

  Plan& plan(ResourceId r) const { return m.v.plan(side, r); }
  const Status& status(ResourceId r) const { return a.status[index(r)]; }
  static NodeSet everywhere(const Status& s) { return s.active | s.dangling | s.forced; }

  void probes(ResourceId r, Plan& p) const {
    for (const NodeId n : online) {
      if (m.v.cell(r, n).role == Role::unknown) p.probes = p.probes.with(n);
    }
  }
  void stop(Plan& p, const Status& s, NodeSet nodes) const {
    for (const NodeId n : nodes) {
      if (to_fence.contains(n)) {
        p.stops_implied = p.stops_implied.with(n);
      } else if (a.clean.contains(n)) {
        p.stops = p.stops.with(n);
      } else {
        p.blocked = true;  // unclean or pending, and nobody may fence it
      }
    }
    p.stops_last = s.failed;
  }
  void start(Plan& p, ResourceId r) const {
    p.start = Progress::wanted;
    if (m.v.config(r).monitor_interval_s != 0) p.monitor = Progress::wanted;
  }
  void migrate(Plan& p, ResourceId r, NodeId source, Progress migrate_to) const {
    p.live = true;
    p.source = source;
    p.migrate_to = migrate_to;
    p.migrate_from = Progress::wanted;
    p.stops = (status(r).dangling & a.clean).with(source);
    start(p, r);
  }
  bool may_migrate(ResourceId r, NodeId current) const {
    const Status& s = status(r);
    return m.v.config(r).allow_migrate && s.active == NodeSet::of(current) &&
           a.clean.contains(current) && s.failed.empty() && s.forced.empty();
  }
  // With stop_unexpected the scheduler tries it even onto a node where the resource is active.
  bool may_migrate_though_twice(ResourceId r, NodeId current) const {
    const ResourceConfig& c = m.v.config(r);
    return c.allow_migrate && c.multiple_active == MultipleActive::stop_unexpected &&
           status(r).active.size() > 1 && status(r).failed.empty() && a.clean.contains(current);
  }

  void stay(Plan& p, ResourceId r) const {
    const Cell& cell = m.v.cell(r, p.node);
    const bool runs =
        (cell.role == Role::started || status(r).unreceived.contains(p.node)) && !cell.monitored;
    if (runs && m.v.config(r).monitor_interval_s != 0) p.monitor = Progress::wanted;
  }
  // It is on its node and elsewhere, or it failed.
  void recover(Plan& p, ResourceId r) const {
    const Status& s = status(r);
    NodeSet stops = everywhere(s);
    const bool unexpected = m.v.config(r).multiple_active == MultipleActive::stop_unexpected;
    const bool is_broken_off = a.has_dependencies && s.partial_source != NodeId::none;
    if (unexpected && s.active.size() > 1 && !is_broken_off) {
      // It is not started on its node, even if it has never run there: only its monitor will tell.
      const bool has_failed = s.failed.contains(p.node);
      stop(p, s, has_failed ? stops : stops.without(p.node));
      const bool is_monitored = m.v.cell(r, p.node).monitored && !has_failed;
      if (!is_monitored && m.v.config(r).monitor_interval_s != 0) p.monitor = Progress::wanted;
      return;
    }
    stop(p, s, stops);
    start(p, r);
  }

  void bring_up(Plan& p, ResourceId r) const {
    const Status& s = status(r);
    const NodeId current = current_node(s, a.clean);
    const bool moving = current != NodeId::none && current != p.node;
    const bool partial = s.partial_source != NodeId::none;
    if (partial && moving && s.partial_target == p.node && s.active.size() == 2 &&
        m.v.config(r).allow_migrate && s.failed.empty()) {
      return migrate(p, r, current, Progress::done);
    }
    if (partial || !s.unreceived.empty()) return recover(p, r);
    if (moving && a.has_dependencies && may_migrate_though_twice(r, current)) {
      const NodeSet elsewhere = everywhere(s).without(p.node);
      if (elsewhere == NodeSet::of(current)) return migrate(p, r, current, Progress::wanted);
      stop(p, s, elsewhere);
      return start(p, r);
    }
    if (moving && may_migrate(r, current)) return migrate(p, r, current, Progress::wanted);
    if (moving || !s.failed.empty() || s.active.size() > 1 || s.forced.contains(p.node)) {
      return recover(p, r);
    }
    stop(p, s, (s.dangling | s.forced).without(p.node));
    // Assumed active, but stopped: it is started without a stop (crm_simulate says "Restart").
    if (s.active.empty() || s.assumed) return start(p, r);
    stay(p, r);
  }

  void plan_resource(ResourceId r) const {
    Plan& p = plan(r);
    p = Plan{};
    probes(r, p);
    p.chosen = p.node = a.chosen[index(r)];
    if (!m.v.resource(r).managed) {
      if (online.contains(p.node)) stay(p, r);
      return;
    }
    if (status(r).blocked) return;
    if (p.chosen == NodeId::none) return stop(p, status(r), everywhere(status(r)));
    bring_up(p, r);
  }
};

}  // namespace

void make_plan(Machine& m, unsigned side) {
  Assignment a;
  assign_all(m, side, a);
  Side& s = m.v.parts[side];
  const bool may_fence = s.quorate || m.v.cluster->no_quorum_policy == NoQuorumPolicy::ignore;
  s.fences = may_fence ? nodes_to_fence(m, side) : NodeSet{};
  s.fences_fired = s.fences_failed = NodeSet{};
  drop_storage_plan(s);
  const Planner planner{m, side, a, online_members(m, side), s.fences};
  for (unsigned i = 0; i < m.v.resource_capacity; ++i) {
    if (m.v.has(resource_at(i))) planner.plan_resource(resource_at(i));
  }
  s.has_dependencies = a.has_dependencies;
  if (a.has_dependencies) apply_dependencies(m, side, a);
}

// --- questions -----------------------------------------------------------------------------------

namespace {

Outbox& unused_outbox() {
  static Outbox none;  // neither assessing nor planning writes to it
  return none;
}

}  // namespace

Status status_in(View view, unsigned side, ResourceId r) {
  const Machine m{view, unused_outbox()};
  Status s = assess(m, side, r);
  // Of an unmanaged resource, "not running" is no failure.
  for (const NodeId n : online_members(m, side)) {
    if (view.resource(r).managed || !view.cell(r, n).absent) continue;
    // A start that is under way is newer than what the monitor said.
    if (!Reader::under_way(view.cell(r, n), Op::start)) s.active = s.active.without(n);
    s.failed = s.failed.without(n);
  }
  return s;
}

void plan_all_in(View view, unsigned side) {
  Machine m{view, unused_outbox()};
  make_plan(m, side);
}

Plan plan_in(View view, unsigned side, ResourceId r) {
  plan_all_in(view, side);
  return view.plan(side, r);
}

}  // namespace xvm::fakes::pacemaker
