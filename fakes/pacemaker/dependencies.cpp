// What the plan of one resource does to those of others. As in Pacemaker 2.1.5
// (pcmk__update_action_for_orderings), every resource has a stop and a start, needed or not, and
// the constraints pass their flags on until none changes.
#include "fakes/pacemaker/dependencies.hpp"

#include <algorithm>

namespace xvm::fakes::pacemaker {
namespace {

struct Flags {
  bool must_stop = false;  // where it is active; the remains of a migration are stopped anyway
  bool must_start = false;
  bool can_stop = true;
  bool can_start = false;
  bool is_live = false;
  bool is_pseudo = false;  // multiple-active=stop_unexpected leaves it alone on its node
  friend constexpr bool operator==(const Flags&, const Flags&) = default;

  bool starts_cold() const { return must_start && !is_live; }
};

struct Revision {
  Machine& m;
  unsigned side;
  const Assignment& a;
  std::array<Flags, max_resources> flags{};
  bool does_instance_move = false;
  bool can_storage_run = false;

  Side& part() const { return m.v.parts[side]; }
  Plan& plan(ResourceId r) const { return m.v.plan(side, r); }
  const Status& status(ResourceId r) const { return a.status[index(r)]; }
  bool is_managed(ResourceId r) const { return m.v.resource(r).managed && !status(r).blocked; }
  NodeSet stoppable() const { return a.clean | part().fences; }
  bool does_quorum_allow(bool is_active) const {
    const NoQuorumPolicy policy = m.v.cluster->no_quorum_policy;
    return part().quorate || policy == NoQuorumPolicy::ignore ||
           (policy == NoQuorumPolicy::freeze && is_active);
  }

  void plan_reservations(NodeSet online, NodeSet allowed) {
    Storage& storage = *m.v.storage;
    NodeSet& started = storage.reservation_started;
    started = (started | (allowed & online)) & storage.reserved;
    storage.reservation_stopping =
        storage.reservation_stopping | (started & online).without(allowed);
  }

  void plan_guard(NodeSet online, NodeSet allowed) {
    Storage& storage = *m.v.storage;
    storage.guard_started = storage.guard_started | (allowed & online & storage.guarded);
    storage.guard_stopping =
        storage.guard_stopping | (storage.guard_started & online).without(allowed);
  }

  void plan_storage() {
    const NodeSet started = m.v.storage->started, online = online_members(m, side);
    NodeSet wanted = does_quorum_allow(true) ? a.storage : NodeSet{};
    if (!does_quorum_allow(false)) wanted = wanted & started;
    can_storage_run = !(wanted & online).empty();
    plan_reservations(online, wanted & a.available);
    plan_guard(online, wanted & a.available);
    if (!m.v.storage->managed) return;
    Side& s = part();
    const NodeSet unwanted = started.without(wanted);
    s.storage_starts = wanted.without(started);
    s.storage_stops = unwanted & a.clean;
    if (!unwanted.empty() && !(started & stoppable()).empty()) s.clone_stop = Progress::wanted;
    s.is_clone_stop_blocked = any_resource(
        m, [&](ResourceId r) { return m.v.config(r).needs_storage && status(r).blocked; });
    // An instance that loses its node takes a free one, and no guest migrates while one moves.
    does_instance_move = !(unwanted & online).empty() && !s.storage_starts.empty();
  }

  void begin(ResourceId r) {
    Plan& p = plan(r);
    const Status& s = status(r);
    Flags& f = flags[index(r)];
    p.has_start = p.chosen != NodeId::none && !s.blocked;
    f.can_start = p.has_start && online_members(m, side).contains(p.chosen) &&
                  does_quorum_allow(!s.active.empty());
    f.is_pseudo = p.has_start && p.start == Progress::none && s.active.size() > 1 &&
                  s.partial_source == NodeId::none &&
                  m.v.config(r).multiple_active == MultipleActive::stop_unexpected;
    f.must_stop = p.blocked || !(stopping(p) & s.active).empty();
    f.must_start = f.can_start && (p.start == Progress::wanted || f.is_pseudo);
    f.is_live = p.live && s.dangling.empty();
  }

  void follow(ResourceId r, ResourceId first) {
    Flags &f = flags[index(r)], &before = flags[index(first)];
    if (before.starts_cold() && plan(r).has_start) f.must_start = true;
    if (!before.can_start) f.can_start = false;
    const bool dangles = is_managed(first) && !status(first).dangling.empty();
    if (dangles || (before.must_stop && !before.is_live)) f.is_live = false;
    if (status(r).blocked) before.can_stop = false;
  }
  void follow_storage(ResourceId r) {
    Flags& f = flags[index(r)];
    if (plan(r).has_start && part().storage_starts.contains(plan(r).chosen)) f.must_start = true;
    if (!can_storage_run) f.can_start = false;
    if (does_instance_move) f.is_live = false;
  }
  // A start that is needed or impossible takes a stop, and one that is impossible prevents it.
  void restart(ResourceId r) {
    Flags& f = flags[index(r)];
    if (!is_managed(r) || !plan(r).has_start || status(r).active.empty()) return;
    if (f.must_start || (!f.can_start && f.can_stop)) f.must_stop = true;
    if (f.must_stop) f.must_start = true;
    if (f.must_stop && (!f.can_stop || plan(r).blocked)) f.can_start = false;
    if (!f.can_start) f.is_live = false;
  }
  void pass_on(ResourceId r) {
    const ResourceConfig& c = m.v.config(r);
    for (const ResourceId first : predecessors(c)) {
      if (m.v.has(first) && !c.has_optional_orders) follow(r, first);
    }
    for (const Colocation& x : std::span(c.colocations.data(), c.colocation_count)) {
      if (x.score >= infinity && m.v.has(x.with) && has_impossible_start(x.with)) {
        flags[index(r)].can_start = false;
      }
    }
    if (c.needs_storage) follow_storage(r);
    restart(r);
  }
  // An order makes up an impossible start for a first resource that has none.
  bool has_impossible_start(ResourceId r) const {
    if (flags[index(r)].can_start) return false;
    return plan(r).has_start || m.v.config(r).has_address || any_resource(m, [&](ResourceId then) {
             return std::ranges::count(predecessors(m.v.config(then)), r) != 0;
           });
  }

  // An optional order ignores a start that is needed but impossible. The order that the scheduler
  // derives from it for two guests that can migrate does not, so migrate_to never begins.
  void stall_migration(ResourceId r) const {
    const ResourceConfig& c = m.v.config(r);
    if (!c.has_optional_orders || plan(r).migrate_to != Progress::wanted) return;
    for (const ResourceId first : predecessors(c)) {
      if (!m.v.has(first) || !m.v.config(first).allow_migrate) continue;
      const Flags& f = flags[index(first)];
      // A stop makes the start needed, even the made-up one of a guest that is to stay down.
      if ((f.must_start || f.must_stop) && !f.can_start) plan(r).migrate_to = Progress::none;
    }
  }

  void plan_address(ResourceId r) const {
    const Resource& guest = m.v.resource(r);
    if (!guest.config.has_address || !guest.address_managed) return;
    Plan& p = plan(r);
    const Flags& f = flags[index(r)];
    const bool is_active = guest.address != NodeId::none;
    p.has_address_start = a.available.contains(p.chosen);
    const bool can_start = p.has_address_start && f.can_start && does_quorum_allow(is_active);
    if (can_start && guest.address == p.chosen && !f.starts_cold()) return;
    p.is_address_blocked = is_active && !stoppable().contains(guest.address);
    if (p.is_address_blocked) return;
    if (is_active) p.address_stop = Progress::wanted;
    if (can_start) p.address_start = Progress::wanted;
  }
  void revise_stops(ResourceId r) const {
    Plan& p = plan(r);
    const Flags& f = flags[index(r)];
    const Status& s = status(r);
    const bool was_to_stay = (stopping(p) & s.active).empty() && !s.assumed && !f.is_pseudo;
    if (f.must_stop && was_to_stay) p.stops = p.stops | (s.active & a.clean);
    p.stops_implied = p.stops_implied | (s.dangling & part().fences);
    if (f.can_stop || stopping(p).empty()) return;
    p.stops = p.stops_implied = NodeSet{};
    p.blocked = true;
  }
  void revise(ResourceId r) const {
    Plan& p = plan(r);
    const Flags& f = flags[index(r)];
    const bool starts = f.must_start && f.can_start;
    if (starts && (f.is_pseudo || !is_managed(r))) p.pseudo_start = Progress::wanted;
    if (!is_managed(r) || f.is_live) return;
    p.live = false;
    p.migrate_to = p.migrate_from = Progress::none;
    p.source = NodeId::none;
    revise_stops(r);
    if (!f.can_start) {
      p.start = p.monitor = Progress::none;
      if (!p.blocked) p.chosen = p.node = NodeId::none;
    } else if (starts && !f.is_pseudo) {
      p.start = Progress::wanted;
      if (m.v.config(r).monitor_interval_s != 0) p.monitor = Progress::wanted;
    }
  }
};

}  // namespace

bool has_dependencies(const Machine& m) {
  return any_resource(m, [&](ResourceId r) {
    const ResourceConfig& c = m.v.config(r);
    return c.order_count != 0 || c.needs_storage || c.has_address;
  });
}

void apply_dependencies(Machine& m, unsigned side, const Assignment& a) {
  Revision revision{m, side, a};
  if (has_storage(m)) revision.plan_storage();
  for_each_resource(m, [&](ResourceId r) { revision.begin(r); });
  for (bool has_changed = true; has_changed;) {
    const auto before = revision.flags;
    for_each_resource(m, [&](ResourceId r) { revision.pass_on(r); });
    has_changed = before != revision.flags;
  }
  for_each_resource(m, [&](ResourceId r) {
    revision.plan_address(r);
    revision.revise(r);
    revision.stall_migration(r);
  });
}

}  // namespace xvm::fakes::pacemaker
