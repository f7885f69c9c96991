// The fake nodes inside the world: every call, event of a guest's life and fault goes through
// fakes/node, and the memory anchors are kept at the only place that writes a domain's cell.
//
//   const fakes::Reply reply = ask_node(domain, world, NodeId{1}, fakes::Ask::create);
#pragma once

#include "fakes/node/node.hpp"
#include "sim/world/world.hpp"

#include <algorithm>

namespace xvm::sim {

// Who can reach whom: hosts that work, the network in each direction, the cluster's own membership,
// and the administrative file system.
//
//   if (talk(world, a, b)) ...     // a request arrives and its answer comes back

// The host has power and does not stand still.
template <class W>
bool awake(const W& w, NodeId n) {
  return w.hosts[index(n)].up && !w.frozen.contains(n);
}

template <class W>
bool path(const W& w, NodeId from, NodeId to) {
  return from == to || !w.cut[index(from)].contains(to);
}

// Both directions of the network work; whether somebody answers there is another question.
template <class W>
bool talk(const W& w, NodeId a, NodeId b) {
  return path(w, a, b) && path(w, b, a);
}

template <RgmWorld W>
bool is_member(const W& w, NodeId n) {
  return rgm::node_is_up(w.rgm, n);
}
// Of Corosync's membership, on whichever side of a partition.
template <PacemakerWorld W>
bool is_member(const W& w, NodeId n) {
  return w.pacemaker.nodes[index(n)].side != pacemaker::no_side;
}

// With that domain's peer_uri.
template <class W>
bool reaches_libvirt(const W& w, std::size_t domain, NodeId from, NodeId n) {
  return awake(w, n) && w.hosts[index(n)].answers() && talk(w, from, n) &&
         (n == from || !w.domains[domain].policy.is_unconnected);
}

template <class W>
Seen seen_from(const W& w, std::size_t domain, NodeId from, NodeId n) {
  if (!reaches_libvirt(w, domain, from, n)) return Seen::unknown;
  return classify(fakes::observe(w.domains[domain].places[index(n)].cell));
}

template <class W>
bool has_what_it_needs(const W& w, std::size_t domain, NodeId n) {
  const auto& d = w.domains[domain];
  return is_member(w, n) && w.hosts[index(n)].daemon != fakes::Daemon::down &&
         d.obstacle != fakes::Obstacle::no_memory &&
         d.places[index(n)].hindrance != Reason::mirror_behind;
}

// A member of whose guests the others would know: they hear it, or are going to fence it. One that
// was fenced and joined on the other side of a partition is dead for them.
template <RgmWorld W>
bool is_reckoned_with(const W& w, NodeId n) {
  return is_member(w, n);
}
template <PacemakerWorld W>
bool is_reckoned_with(const W& w, NodeId n) {
  const auto& node = w.pacemaker.nodes[index(n)];
  return is_member(w, n) && (node.unclean || w.pacemaker.parts[1u - node.side].members.empty());
}

// Its cluster framework works together with that of another member, or it is the last one.
template <RgmWorld W>
bool in_touch(const W& w, NodeId n) {
  if (!awake(w, n) || !is_member(w, n)) return false;
  bool alone = true;
  for (unsigned i = 0; i < w.node_count; ++i) {
    const NodeId other = node_at(i);
    if (other == n || !is_member(w, other)) continue;
    alone = false;
    if (awake(w, other) && talk(w, n, other)) return true;
  }
  return alone;
}
// Corosync and Pacemaker run there, as those know who count it a member, be it alone on its side.
template <PacemakerWorld W>
bool in_touch(const W& w, NodeId n) {
  return awake(w, n) && is_member(w, n) && !w.pacemaker.nodes[index(n)].silent;
}

template <PacemakerWorld W>
bool goes_down(const W& w, NodeId n) {
  return w.jobs[index(n)].host.stage != HostStage::up;
}

// `xvm shutdown` needs no cluster manager.
template <class W>
bool runs_methods(const W& w, NodeId n) {
  if constexpr (PacemakerWorld<W>) {
    if (w.jobs[index(n)].host.stage == HostStage::last_guests) return awake(w, n);
  }
  return in_touch(w, n);
}

// Those who have quorum, or nobody, do not know whether it is dead. In a partition each part is
// unclean to the other one.
template <PacemakerWorld W>
bool is_lost_unclean(const W& w, NodeId n) {
  if (!pacemaker::is_unclean(w.pacemaker, n)) return false;
  for (const pacemaker::Side& side : w.pacemaker.parts) {
    if (side.quorate && side.members.contains(n)) return false;
  }
  return true;
}

template <class W>
bool keeps_claims(const W& w) {
  if constexpr (PacemakerWorld<W>) return w.pacemaker.cluster.claims != pacemaker::Claims::folder;
  return false;
}

// Until all is quiet, no claim need explain a copy that waits; until the next stop, none a
// definition that is left. Nothing that executes is excused by it (S1, S1b).
template <class D>
void note_lost_claims(D& d) {
  d.records_split = d.contested = true;
}

// It reads a claim of its own, which may not be the newest.
template <class W>
bool reads_own_copy(const W& w, NodeId n) {
  return (w.stale_admin | w.split_off).contains(n);
}

// What can be asked of ADMIN from a node.
enum class Service : std::uint8_t { whole, reads, errors, none };
template <class W>
Service admin_service(const W& w, NodeId n) {
  if (w.admin == Admin::silent || w.no_admin.contains(n)) return Service::none;
  if (w.admin == Admin::gone) return Service::errors;
  return w.admin == Admin::served ? Service::whole : Service::reads;
}

// S1b: virtual processors are set going. What the copy knew before must not be behind what the
// domain executed elsewhere.
template <class D>
void note_execution(D& d, unsigned n, const fakes::DomainCell& next) {
  auto& place = d.places[n];
  if (!fakes::active(next)) place.ran_past = false;
  d.incarnation = std::max(d.incarnation, next.guest.memory.incarnation);
  const auto runs = [](const auto& cell) {
    return fakes::executing(cell) || fakes::fetches_memory(cell);
  };
  if (!runs(next) || d.forged || place.by_hand.excuses()) return;
  const fakes::Memory memory = next.guest.memory;
  const bool goes_on = runs(place.cell) && place.cell.guest.memory == memory;
  if (goes_on) return;
  fakes::Memory known = memory;
  if (known.executed > 0) --known.executed;
  const bool boots = memory.incarnation > d.furthest.incarnation;
  place.ran_past = !boots && fakes::ran_past(d.furthest, known);
  if (fakes::ran_past(memory, d.furthest)) d.furthest = memory;
}

// What was done by hand is over with the copy, the pause or the definition that it was about.
inline void forget_hand(ByHand& hand, const fakes::DomainCell& next) {
  if (!fakes::active(next)) hand.started = false;
  if (!is_paused_copy(classify(fakes::observe(next)))) hand.suspended = false;
  if (!next.defined) hand.defined = false;
}

template <class D>
void set_cell(D& d, NodeId n, const fakes::DomainCell& next) {
  auto& place = d.places[index(n)];
  const bool boots = next.guest.memory.incarnation > d.incarnation;
  note_execution(d, index(n), next);
  forget_hand(place.by_hand, next);
  place.cell = next;
  if (boots) place.cell.guest.behaviour = d.nature;
}

// A definition, or a node's own copy of it, on any disk. What a frozen daemon is going to undefine
// is as good as gone, and so is that of a source whose target has finished the migration: libvirt
// then undefines it whatever the agent does, so S3 does not blame the agent.
template <class D>
bool is_kept_somewhere(const D& d) {
  const bool has_arrived = d.journey.migration.finish == fakes::Message::done;
  return std::any_of(d.places.begin(), d.places.end(), [&](const auto& place) {
    const bool goes = std::ranges::count(place.late.asks, fakes::Ask::undefine) != 0 ||
                      (has_arrived && &place == &d.places[index(d.journey.source)]);
    return (place.cell.defined && !goes) || place.notes.local_copy;
  });
}

template <class D>
bool has_journey(const D& d) {
  return d.journey.source != NodeId::none;
}
template <class D>
bool travels(const D& d, NodeId n) {
  return has_journey(d) && (d.journey.source == n || d.journey.target == n);
}

// A host that stands still looks to the other one like a cut, and its own daemon does nothing.
template <class W, class D>
fakes::NodeState node_state(const W& w, const D& d, NodeId n) {
  const auto& place = d.places[index(n)];
  fakes::Host host = w.hosts[index(n)];
  if (w.frozen.contains(n) && host.daemon == fakes::Daemon::up) {
    host.daemon = fakes::Daemon::frozen;
  }
  return {host, place.cell, place.late};
}

template <class W, class D>
fakes::Crossing crossing(const W& w, const D& d) {
  const Journey& j = d.journey;
  const bool moves = !w.frozen.contains(j.source) && !w.frozen.contains(j.target);
  const bool there = moves && path(w, j.source, j.target);
  const bool back = moves && path(w, j.target, j.source);
  fakes::Migration migration = j.migration;
  migration.plan.converges = !d.outpaces;
  return {node_state(w, d, j.source),
          node_state(w, d, j.target),
          {there, back, j.data && there && back},
          migration};
}

template <class D>
void put_back(D& d, NodeId n, const fakes::NodeState& state) {
  set_cell(d, n, state.domain);
  d.places[index(n)].late = state.late;
}
// Of a copy that was set going by hand another such copy comes.
template <class D>
void put_back(D& d, const fakes::Crossing& c) {
  d.journey.migration = c.migration;
  ByHand& there = d.places[index(d.journey.target)].by_hand;
  if (d.places[index(d.journey.source)].by_hand.excuses() && fakes::active(c.target.domain)) {
    there.started = d.excused = true;
  }
  if (d.journey.by_hand && c.target.domain.defined) there.defined = true;
  // What somebody or a failed disk paused arrives paused, and waits for the same person.
  const auto& source = d.places[index(d.journey.source)];
  if (source.by_hand.suspended || source.cell.pause == PauseReason::io_error)
    there.suspended = true;
  put_back(d, d.journey.source, c.source);
  put_back(d, d.journey.target, c.target);
}

template <class D>
bool image_taken(const D& d, NodeId by_others_than) {
  for (std::size_t i = 0; i < d.places.size(); ++i) {
    if (node_at(i) != by_others_than && fakes::image_guarded(d.places[i].cell)) return true;
  }
  return false;
}

// Only fencing ends its emulator. Simulated for the guests that are given up for it.
template <class D>
bool hangs_in_kernel(const D& d, NodeId n) {
  const auto& place = d.places[index(n)];
  return d.policy.on_io_error == OnIoError::move &&
         place.hindrance == Reason::storage_unavailable && fakes::executing(place.cell);
}

// A request or an event of a guest's life. Host-wide faults: strike_host.
template <class W, class D>
fakes::Reply ask_node(const W& w, D& d, NodeId n, fakes::Ask ask) {
  const bool ends_it = ask == fakes::Ask::destroy || ask == fakes::Ask::kill_emulator ||
                       ask == fakes::Ask::guest_obeys;
  if (ends_it && hangs_in_kernel(d, n)) return {node_state(w, d, n), CallOutcome::refused, {}};
  for (Call& call : d.places[index(n)].runs[0].calls) {
    if (ask == fakes::Ask::abort_job && call.stage == Stage::waiting) call.stage = Stage::landed;
  }
  const fakes::Request request{ask, image_taken(d, n),
                               static_cast<std::uint16_t>(d.incarnation + 1)};
  if (travels(d, n) && !fakes::only_looks(ask)) {
    const auto side = d.journey.source == n ? fakes::Side::source : fakes::Side::target;
    const fakes::Disturbed after = fakes::disturb(crossing(w, d), side, request);
    put_back(d, after.after);
    return {
        side == fakes::Side::source ? after.after.source : after.after.target, after.outcome, {}};
  }
  const fakes::Reply reply = fakes::apply(node_state(w, d, n), request);
  if (!fakes::only_looks(ask)) put_back(d, n, reply.after);
  return reply;
}

// A fault or repair of a daemon or host concerns all its domains; all agree on the host afterwards.
template <class W>
void strike_host(W& w, NodeId n, fakes::Ask ask) {
  fakes::Host after = w.hosts[index(n)];
  for (auto& d : w.domains_in_use()) after = ask_node(w, d, n, ask).after.host;
  w.hosts[index(n)] = after;
}

}  // namespace xvm::sim
