// The cluster manager inside the world, whichever it is: tell_end, command, facts_for, crash_host,
// expire_timer and fence exist for both.
//
//   command(world, 0, rgm::Verb::switch_to, NodeId{1}, scratch);
//   command(world, 0, pacemaker::Verb::move, NodeId{1}, scratch);
#pragma once

#include "sim/world/cluster_pacemaker.hpp"
#include "sim/world/cluster_rgm.hpp"
#include "sim/world/definitions.hpp"
#include "sim/world/formation.hpp"

namespace xvm::sim {

// --- cluster -------------------------------------------------------------------------------------

// How Corosync hears of what happens to hosts and to the network, and how nodes are fenced and
// join. A node is heard through others too. fakes/pacemaker knows two parts of a cluster: of more
// the smaller ones count as silent until they hear the others again.
//
//   settle_membership(world, scratch);        // after every event of hosts and network
//   if (can_fence(world, n)) fence(world, n, scratch);
template <PacemakerWorld W>
bool runs_corosync(const W& w, NodeId n) {
  return awake(w, n) && !w.no_corosync.contains(n);
}

// Counted as a member, and nobody told yet that it is silent.
template <PacemakerWorld W>
bool counts_as_heard(const W& w, NodeId n) {
  return is_member(w, n) && !w.pacemaker.nodes[index(n)].silent;
}

// Those that take part, on whichever side.
template <PacemakerWorld W>
NodeSet active_members(const W& w) {
  NodeSet active;
  for (unsigned i = 0; i < w.node_count; ++i) {
    if (in_touch(w, node_at(i)) && runs_corosync(w, node_at(i))) active = active.with(node_at(i));
  }
  return active;
}

// `n` and those of `others` that it hears, directly or through one that runs Corosync.
template <PacemakerWorld W>
NodeSet part_of(const W& w, NodeId n, NodeSet others) {
  NodeSet part = NodeSet::of(n);
  for (NodeSet before; before != part;) {
    before = part;
    for (const NodeId a : before.without(w.pacemaker.cluster.remote).with(n)) {
      for (const NodeId b : others.without(part)) {
        if (talk(w, a, b)) part = part.with(b);
      }
    }
  }
  return part;
}

// The two largest parts; what is left over is lost.
struct Parts {
  NodeSet first, second, lost;
};
template <PacemakerWorld W>
Parts parts_of(const W& w, NodeSet active) {
  Parts parts;
  const NodeSet remote = w.pacemaker.cluster.remote;
  while (!active.without(remote).empty()) {
    NodeSet next = part_of(w, *active.without(remote).begin(), active);
    active = active.without(next);
    if (next.size() > parts.first.size()) std::swap(next, parts.first);
    if (next.size() > parts.second.size()) std::swap(next, parts.second);
    parts.lost = parts.lost | next;
  }
  parts.lost = parts.lost | active;
  return parts;
}

template <PacemakerWorld W>
void settle_partition(W& w, const Parts& parts, Scratch& s) {
  const NodeSet now = w.parted;
  const bool swapped = (parts.first & now).size() > (parts.second & now).size();
  const NodeSet apart = parts.second.empty() ? NodeSet{} : swapped ? parts.first : parts.second;
  if (apart == now) return;
  w.parted = apart;
  const bool heals = !now.without(apart).empty();
  if (heals) tell(w, pacemaker::Healed{}, s);
  if (apart.empty()) w.presumed_dead = w.presumed_dead.without(parts.first);
  const NodeSet leaving = heals ? apart : apart.without(now);
  if (!leaving.empty()) tell(w, pacemaker::Parted{leaving}, s);
}

// Where the cluster keeps the claims, a node that is cut off goes on with its own copy of them.
// What it writes is lost when it is back. Where it outlives all the others, what they wrote is
// lost.
template <PacemakerWorld W>
void split_records(W& w, NodeSet active, const Parts& parts, Scratch& s) {
  const bool second_has_them =
      parts.second.size() == parts.first.size() && parts.first.without(w.split_off).empty();
  const NodeSet keepers = second_has_them ? parts.second : parts.first;
  if (keepers.empty()) return;
  const NodeSet apart = (w.split_off | active).without(keepers);
  if (apart == w.split_off) return;
  const bool is_outlived = keepers.without(w.split_off).empty();
  for (auto& d : w.domains_in_use()) {
    for (const NodeId n : apart.without(w.split_off)) d.places[index(n)].cached = d.newest;
    if (!is_outlived) continue;
    d.newest = d.places[index(*keepers.begin())].cached;
    d.before = {};
    lose_shared_version(d);
    note_lost_claims(d);
    s.deeds.claims_struck = true;
  }
  w.split_off = apart;
  s.deeds.touch_all();
}

// A node's attributes go when it leaves. Real nodes keep more: other copies, and their files.
template <PacemakerWorld W>
void lose_claims_of_the_absent(W& w, NodeSet active, Scratch& s) {
  for (unsigned i = 0; i < w.domain_count; ++i) {
    auto& d = w.domains[i];
    if (d.newest.state == ClaimState::none) continue;
    const NodeId deputy = node_at((index(d.newest.owner) + 1) % w.node_count);
    if (active.contains(d.newest.owner) || active.contains(deputy)) continue;
    d.newest = d.before = {};
    d.torn = false;
    note_lost_claims(d);
    s.deeds.claims_struck = true;
    s.deeds.touch(i);
  }
}

template <PacemakerWorld W>
void settle_membership(W& w, Scratch& s) {
  for (unsigned i = 0; i < w.node_count; ++i) {
    const NodeId n = node_at(i);
    if (counts_as_heard(w, n) && !runs_corosync(w, n)) tell(w, pacemaker::NodeLost{n}, s);
  }
  const NodeSet active = active_members(w);
  const Parts parts = parts_of(w, active);
  for (const NodeId n : parts.lost) tell(w, pacemaker::NodeLost{n}, s);
  w.parted = w.parted & active.without(parts.lost);
  settle_partition(w, parts, s);
  if (!keeps_claims(w)) return;
  split_records(w, active, parts, s);
  lose_claims_of_the_absent(w, active, s);
}

// --- fencing -------------------------------------------------------------------------------------

template <PacemakerWorld W>
bool can_fence(const W& w, NodeId n) {
  return w.fencing.contains(n);
}

// The fence agent's call ends. A node that it reset stays off until somebody boots it.
template <PacemakerWorld W>
void fence(W& w, NodeId n, Scratch& s) {
  w.fencing = w.fencing.without(n);
  const NodeId by = w.pacemaker.nodes[index(n)].fenced_by;
  // Of two that fence each other one is late.
  const bool calls = by == NodeId::none || awake(w, by);
  const bool ok = calls && !w.unfenceable.contains(n);
  if (ok) {
    if (w.has_service) note_fencing(w, n, s.deeds);
    if (w.hosts[index(n)].up) crash_host(w, n, s);
    lose_processes(w, n);  // what was launched there before anybody noticed
    if (counts_as_heard(w, n)) tell(w, pacemaker::NodeLost{n}, s);
  }
  tell(w, pacemaker::FenceEnded{n, ok}, s);
  s.deeds.touch_all();
}

template <PacemakerWorld W>
bool can_presume_dead(const W& w, NodeId n) {
  return w.hosts[index(n)].up && is_lost_unclean(w, n);
}

template <PacemakerWorld W>
void presume_dead(W& w, NodeId n, Scratch& s) {
  if (!can_presume_dead(w, n)) return;
  command(w, 0, pacemaker::Verb::confirm, n, s);
  s.deeds.touch_all();
}

// --- joining -------------------------------------------------------------------------------------

template <PacemakerWorld W>
bool can_join(const W& w, NodeId n) {
  if (!runs_corosync(w, n) || in_touch(w, n)) return false;
  const NodeSet active = active_members(w);
  const bool hears = part_of(w, n, active) != NodeSet::of(n);
  if (w.pacemaker.cluster.remote.contains(n)) return hears;
  return hears || active.empty() || w.parted.empty();  // a second part would be a third
}

// Its framework starts anew, also where it only stood still and was left out meanwhile.
template <PacemakerWorld W>
void join(W& w, NodeId n, Scratch& s) {
  const NodeSet active = active_members(w);
  const NodeSet heard = part_of(w, n, active).without(n);
  const bool alone = !active.empty() && heard.without(w.parted).empty();
  const bool believed_dead = w.presumed_dead.contains(n);
  kill_processes(w, n);
  // The others do not hear it: what they were told of its death still counts.
  if (alone && believed_dead) w.presumed_dead = w.presumed_dead.with(n);
  w.parted = alone ? w.parted.with(n) : w.parted.without(n);
  tell(w, pacemaker::NodeJoined{n, alone}, s);
}

// A daemon of Pacemaker is killed there, and started again by the one that watches it.
template <PacemakerWorld W>
void respawn(W& w, NodeId n, pacemaker::Daemon daemon, Scratch& s) {
  if (runs_corosync(w, n)) tell(w, pacemaker::Respawned{n, daemon}, s);
}

// How the cluster manager comes to believe that a node is dead, rightly or not, and how a node
// joins (again). A false confirmation leaves the node going on with its guests, its methods and
// their calls; it joins as any other, after its framework was started anew.
//
//   if (can_fence(world, n)) fence(world, n, scratch);
//   presume_dead(world, n, scratch);        // "I confirm that it is dead", and it is not

// How many members it is in touch with, itself included.
template <RgmWorld W>
unsigned votes_of(const W& w, NodeId n) {
  unsigned votes = 0;
  for (unsigned i = 0; i < w.node_count; ++i) {
    const NodeId other = node_at(i);
    if (is_member(w, other) && awake(w, other) && talk(w, n, other)) ++votes;
  }
  return votes;
}

// The cluster manager proves a node dead: without power, standing still, or out of touch with
// another one that goes on, in a part of the cluster that is at least as large (quorum).
template <RgmWorld W>
bool can_fence(const W& w, NodeId n) {
  if (!is_member(w, n) || w.unfenceable.contains(n)) return false;
  if (!awake(w, n)) return true;
  for (unsigned i = 0; i < w.node_count; ++i) {
    const NodeId other = node_at(i);
    const bool apart = other != n && is_member(w, other) && awake(w, other) && !talk(w, n, other);
    if (apart && votes_of(w, other) >= votes_of(w, n)) return true;
  }
  return false;
}

template <RgmWorld W>
bool can_join(const W& w, NodeId n) {
  if (is_member(w, n) || !awake(w, n)) return false;
  for (unsigned i = 0; i < w.node_count; ++i) {
    if (is_member(w, node_at(i)) && !(awake(w, node_at(i)) && talk(w, n, node_at(i)))) return false;
  }
  return true;
}

// Somebody else must be left to hear of it.
template <RgmWorld W>
bool can_presume_dead(const W& w, NodeId n) {
  if (!w.hosts[index(n)].up || !is_member(w, n)) return false;
  for (unsigned i = 0; i < w.node_count; ++i) {
    if (node_at(i) != n && is_member(w, node_at(i)) && awake(w, node_at(i))) return true;
  }
  return false;
}

template <RgmWorld W>
void presume_dead(W& w, NodeId n, Scratch& s) {
  if (!can_presume_dead(w, n)) return;
  w.presumed_dead = w.presumed_dead.with(n);
  for (auto& d : w.domains_in_use()) {
    d.places[index(n)].by_hand.presumed_dead = d.excused = d.contested = true;
  }
  tell(w, rgm::NodeDied{n, rgm::Death::fenced}, s);
  s.deeds.touch_all();
}

// It joins as any other, after its framework was started anew.
template <RgmWorld W>
void join(W& w, NodeId n, Scratch& s) {
  if (w.presumed_dead.contains(n)) kill_processes(w, n);
  tell(w, rgm::NodesJoined{NodeSet::of(n)}, s);
}

// It goes by what it is told (Kind::fence, Kind::join).
template <RgmWorld W>
void settle_membership(W&, Scratch&) {}

// --- form ----------------------------------------------------------------------------------------

// Makes a world of a formation: a cluster whose nodes have just joined and whose groups are about
// to start.
//
//   World33 world = form<World33>(alike({.nodes = 3, .domains = 2}), scratch);

// Affinities name other groups, so that all groups are created before the first is restricted.
template <RgmWorld W>
void form_groups(W& w, const Formation& f) {
  for (const bool with_affinities : {false, true}) {
    for (unsigned i = 0; i < w.domain_count; ++i) {
      rgm::GroupConfig config = group_config(f, i);
      if (!with_affinities) config.affinity_count = 0;
      if (rgm::configure(w.rgm, group_at(i), config) != rgm::ConfigError::none) std::abort();
    }
  }
}

template <PacemakerWorld W>
void form_groups(W& w, const Formation& f) {
  w.pacemaker.cluster = cluster_config(f);
  w.has_service = f.pacemaker.has_service;
  w.waits_for_events = f.pacemaker.waits_for_events;
  w.node_memory = f.pacemaker.node_memory;
  for (unsigned i = 0; i < w.node_count; ++i) w.pacemaker.nodes[i].memory = f.pacemaker.node_memory;
  for (unsigned i = 0; i < w.domain_count; ++i) {
    w.pacemaker.resources[i].config = resource_config(f, i);
  }
}

template <RgmWorld W>
void join_first(W& w, Scratch& s) {
  tell(w, rgm::NodesJoined{NodeSet::first(w.node_count)}, s);
}
template <PacemakerWorld W>
void join_first(W& w, Scratch& s) {
  for (unsigned i = 0; i < w.node_count; ++i) tell(w, pacemaker::NodeJoined{node_at(i)}, s);
}

template <class W>
void form_domain(W& w, unsigned domain, const DomainForm& form, const rgm::GroupConfig& config) {
  auto& d = w.domains[domain];
  d.policy = form.policy;
  d.exported = form.exported;
  d.nature = form.behaviour;
  for (unsigned i = 0; i < config.node_count; ++i)
    d.node_list = d.node_list.with(config.node_list[i]);
  for (auto& place : d.places) {
    place.cell.guest.behaviour = form.behaviour;
    place.cell.guest.on_crash = form.on_crash;
    place.cell.guest.locks_image = form.locks_image;
  }
  for (NodeId n : form.defined.value_or(NodeSet::of(config.node_list[0]))) {
    d.places[index(n)].cell.defined = true;
  }
  for (NodeId n : form.executing) {
    const bool defined = d.places[index(n)].cell.defined;
    ask_node(w, d, n, defined ? fakes::Ask::create : fakes::Ask::create_transient);
    ask_node(w, d, n, fakes::Ask::boot_done);
  }
  if (w.has_versions && form.exported) store_first_version(scene_of(w, domain));
  Deeds unjudged;
  follow_definitions(w, domain, unjudged);
}

// The formation must pass check() and fit the capacities.
template <class W>
W form(const Formation& f, Scratch& s) {
  const ClusterSize size = size_of(f);
  if (size.nodes > W::node_capacity || size.domains > W::domain_capacity) std::abort();
  W w;
  w.node_count = f.node_count;
  w.has_versions = f.has_versions;
  w.domain_count = static_cast<std::uint8_t>(size.domains);
  for (unsigned i = w.node_count; i < W::node_capacity; ++i)
    w.hosts[i] = {false, fakes::Daemon::down};
  w.faults_left.fill(f.faults_of_a_kind);
  form_groups(w, f);
  for (unsigned i = 0; i < w.domain_count; ++i) form_domain(w, i, f.domains[i], group_config(f, i));
  s.deeds.forget();
  join_first(w, s);
  return w;
}

}  // namespace xvm::sim
