// Administrators who type virsh behind the cluster manager's back, and what the judge must know of
// it: overlaps that they made count apart, and only those (docs/developers/rules.md). They also put
// right in the end what they did.
//
//   act_by_hand(world, 0, NodeId{1}, fakes::Ask::start);          // virsh start web, on node 1
//   migrate_by_hand(world, 0, NodeId{0}, NodeId{1});              // libvirt's own plan
//   settle_excuses(world, 0);                                     // after every choice
//
// virsh of a daemon that is down is refused; of a frozen one it hangs before it is connected, so
// that nothing comes of it. A copy is excused from the moment when somebody sets it going by hand
// until it is the only one, no method is under way, its node is a member and the claim names it:
// from then on whoever starts another one could have known of it.
#pragma once

#include "sim/world/definitions.hpp"
#include "sim/world/nodes.hpp"

#include <optional>

namespace xvm::sim {

constexpr bool sets_going(fakes::Ask ask) {
  using fakes::Ask;
  return ask == Ask::create || ask == Ask::start || ask == Ask::create_transient ||
         ask == Ask::resume;
}

template <class W>
bool can_type(const W& w, NodeId n) {
  return awake(w, n) && w.hosts[index(n)].answers();
}

template <class D>
bool is_active_beside(const D& d, NodeId n) {
  for (std::size_t i = 0; i < d.places.size(); ++i) {
    if (node_at(i) != n && fakes::active(d.places[i].cell)) return true;
  }
  return false;
}

template <class D>
bool is_defined_beside(const D& d, NodeId n) {
  for (std::size_t i = 0; i < d.places.size(); ++i) {
    if (node_at(i) != n && d.places[i].cell.defined) return true;
  }
  return false;
}

// A method there is at a migration, if only at its preparation.
template <class D>
bool is_at_migration(const D& d, NodeId n) {
  const Machine& machine = d.places[index(n)].runs[0].machine;
  const auto begin = machine.frames.begin();
  return std::any_of(begin, begin + machine.depth,
                     [](const Frame& frame) { return frame.table == Table::migration; });
}

template <class D>
void note_hand(D& d, NodeId n, fakes::Ask ask, const ByHand& before, bool was_defined) {
  using fakes::Ask;
  ByHand& hand = d.places[index(n)].by_hand;
  if (ask == Ask::suspend) hand.suspended = true;
  if (ask == Ask::define && !was_defined) hand.defined = true;
  // Who cleans up looks after the definition as well.
  const bool cleans = ask == Ask::destroy && before.excuses();
  if (was_defined && (cleans || ask == Ask::managed_save_remove)) hand.defined = true;
  if (ask != Ask::undefine) return;
  // R7: a source that is absent and undefined is the evidence that its copy is complete.
  if (has_journey(d) || is_at_migration(d, n) || d.newest.unsettled()) d.forged = d.excused = true;
  if (!d.exported && !is_kept_somewhere(d)) d.destroyed = true;
}

// Of two copies nobody can tell any more which one the claim means.
template <class D>
void excuse_copies(D& d) {
  for (auto& place : d.places) place.by_hand.started |= fakes::active(place.cell);
  d.excused = true;
}

template <class W>
void act_by_hand(W& w, std::uint8_t domain, NodeId n, fakes::Ask ask) {
  if (!can_type(w, n)) return;
  auto& d = w.domains[domain];
  auto& place = d.places[index(n)];
  const ByHand before = place.by_hand;
  const bool was_defined = place.cell.defined;
  if (sets_going(ask)) place.by_hand.started = d.excused = true;
  const bool done = ask_node(w, d, n, ask).outcome == CallOutcome::ok;
  if (!done) {
    place.by_hand.started = before.started;
    return;
  }
  note_hand(d, n, ask, before, was_defined);
  if (sets_going(ask)) excuse_copies(d);
}

template <class W>
bool can_migrate_by_hand(const W& w, std::uint8_t domain, NodeId from, NodeId to) {
  const auto& d = w.domains[domain];
  return from != to && !has_journey(d) && can_type(w, from) && can_type(w, to) &&
         talk(w, from, to) && fakes::active(d.places[index(from)].cell);
}

// virsh migrate --live --p2p --persistent --undefinesource: the target is set going by libvirt.
template <class W>
void migrate_by_hand(W& w, std::uint8_t domain, NodeId from, NodeId to) {
  if (!can_migrate_by_hand(w, domain, from, to)) return;
  auto& d = w.domains[domain];
  d.journey = {};
  d.journey.migration.plan = fakes::plain;
  d.journey.migration.plan.obstacle = d.obstacle;
  d.journey.source = from;
  d.journey.target = to;
  d.journey.by_hand = true;
  excuse_copies(d);
}

// libvirt refuses a second definition of a name, and one beside an active domain of it.
template <class W>
bool can_take_name(const W& w, std::uint8_t domain, NodeId n) {
  const fakes::DomainCell& cell = w.domains[domain].places[index(n)].cell;
  return can_type(w, n) && !cell.defined && !cell.name_taken && !fakes::active(cell);
}

// virsh define, of another guest with another UUID.
template <class W>
void take_name(W& w, std::uint8_t domain, NodeId n) {
  if (can_take_name(w, domain, n)) w.domains[domain].places[index(n)].cell.name_taken = true;
}

template <class W>
void free_name(W& w, std::uint8_t domain, NodeId n) {
  if (can_type(w, n)) w.domains[domain].places[index(n)].cell.name_taken = false;
}

// Nobody can start the domain, or only nodes that have its definition themselves.
template <class D>
bool must_be_registered(const D& d) {
  if (d.destroyed) return true;
  if (!d.export_lost) return false;
  return std::none_of(d.places.begin(), d.places.end(),
                      [](const auto& place) { return fakes::active(place.cell); });
}

// Administrators write the definition anew, as at the registration.
template <class W>
void register_again(W& w, std::uint8_t domain, NodeId n) {
  auto& d = w.domains[domain];
  const bool was_defined = d.places[index(n)].cell.defined;
  if (ask_node(w, d, n, fakes::Ask::define).outcome != CallOutcome::ok) return;
  auto& place = d.places[index(n)];
  place.by_hand.defined = place.by_hand.defined || !was_defined;
  if (w.has_versions) register_version(scene_at(w, domain, n));
  d.exported = true;
  d.export_lost = d.destroyed = false;
}

template <class D>
bool is_under_way(const D& d) {
  if (has_journey(d)) return true;
  for (const Late& late : d.late) {
    if (late.asked != Asked::nothing) return true;
  }
  return std::any_of(d.places.begin(), d.places.end(), [](const auto& place) {
    return place.runs[0].life != Life::none || place.late.count != 0;
  });
}

// --- what is put right again ---------------------------------------------------------------------

// Of several copies the one stays that nobody made by hand, or else the one where the claim says.
template <class D>
bool should_yield(const D& d, NodeId n) {
  if (!d.places[index(n)].by_hand.excuses()) return false;
  const bool another = std::any_of(d.places.begin(), d.places.end(), [](const auto& place) {
    return fakes::executing(place.cell) && !place.by_hand.excuses();
  });
  return another || !d.newest.held_by(n);
}

template <class Place>
constexpr bool is_odd(const Place& place) {
  return place.by_hand != ByHand{} || place.cell.pause == PauseReason::io_error ||
         fakes::has_save(place.cell);
}

// The service never stops trying while two copies are active, so an administrator cannot wait for
// it.
template <class D>
std::optional<fakes::Ask> mending_of_rivals(const D& d, NodeId n) {
  const auto& place = d.places[index(n)];
  if (!fakes::active(place.cell) || !is_active_beside(d, n) || has_journey(d)) return std::nullopt;
  if (d.newest.unsettled()) {
    if (d.newest.involves(n) || !should_yield(d, n)) return std::nullopt;
    return fakes::Ask::destroy;
  }
  const auto executes = [](const auto& other) { return fakes::executing(other.cell); };
  const bool is_named = d.newest.held_by(n) || d.newest.state == ClaimState::none;
  const bool waits = is_paused_copy(classify(fakes::observe(place.cell))) && !place.cell.job &&
                     (place.by_hand.suspended || place.cell.pause == PauseReason::io_error);
  if (!is_named || !waits || should_yield(d, n) || std::ranges::any_of(d.places, executes)) {
    return std::nullopt;
  }
  return fakes::Ask::resume;
}

// What an administrator does there in the end: nothing while a migration is being settled.
template <class W, class D>
std::optional<fakes::Ask> mending_hand([[maybe_unused]] const W& w, const D& d, NodeId n) {
  if constexpr (PacemakerWorld<W>) {
    if (const auto ask = w.has_service ? mending_of_rivals(d, n) : std::nullopt) return ask;
  }
  using fakes::Ask;
  const auto& place = d.places[index(n)];
  const fakes::DomainCell& cell = place.cell;
  const bool io_error = cell.pause == PauseReason::io_error;
  const bool unsettled = d.newest.unsettled();
  if (!is_odd(place) || has_journey(d) || (unsettled && is_under_way(d))) return std::nullopt;
  if (fakes::active(cell)) {
    if (is_active_beside(d, n))
      return should_yield(d, n) ? std::optional{Ask::destroy} : std::nullopt;
    const bool resumable = is_paused_copy(classify(fakes::observe(cell))) && !cell.job;
    const bool waits = resumable && (place.by_hand.suspended || io_error);
    return waits ? std::optional{Ask::resume} : std::nullopt;
  }
  if (fakes::has_save(cell)) return Ask::managed_save_remove;
  const bool superfluous =
      place.by_hand.defined && cell.defined && is_defined_beside(d, n) && !unsettled;
  const bool at_home = d.newest.held_by(n) && !is_active_beside(d, n);
  return superfluous && !at_home ? std::optional{Ask::undefine} : std::nullopt;
}

// Administrators still have something to do, or whoever looks after the plugin has.
template <class W>
bool needs_mending(const W& w, unsigned domain) {
  const auto& d = w.domains[domain];
  if (must_be_registered(d) || d.torn || d.plugin != Plugin::well) return true;
  if (d.obstacle != fakes::Obstacle::none || d.outpaces || d.has_backup) return true;
  if (chooser_of(w, domain) != NodeId::none) return true;
  for (unsigned i = 0; i < w.node_count; ++i) {
    if (d.places[i].cell.name_taken || d.places[i].hindrance != Reason::none) return true;
    if (can_type(w, node_at(i)) && mending_hand(w, d, node_at(i))) return true;
  }
  return false;
}

// --- how long an excuse lasts --------------------------------------------------------------------

// Nobody's method will deal with a copy of which no claim says any more that it waits.
template <class D>
void leave_to_administrators(D& d) {
  d.claims_lost = false;
  for (auto& place : d.places) {
    if (!is_paused_copy(classify(fakes::observe(place.cell)))) continue;
    place.by_hand.started = place.by_hand.suspended = true;
  }
}

// To whoever starts it next. With peer_uri=none a start has only Pacemaker's word, and so it has
// once a claim that the cluster keeps is lost.
template <class W>
bool is_known_on(const W& w, std::uint8_t domain, NodeId n) {
  if constexpr (PacemakerWorld<W>) {
    const bool is_started = w.pacemaker.cells[domain][index(n)].role == pacemaker::Role::started;
    if (!is_started && (w.domains[domain].policy.is_unconnected || keeps_claims(w))) return false;
  }
  return w.domains[domain].newest.named().contains(n);
}

template <class W>
void settle_excuses(W& w, std::uint8_t domain) {
  auto& d = w.domains[domain];
  if (!d.excused || is_under_way(d)) return;
  if (d.claims_lost) leave_to_administrators(d);
  NodeId alone = NodeId::none;
  for (std::size_t i = 0; i < d.places.size(); ++i) {
    if (!fakes::active(d.places[i].cell)) continue;
    if (alone != NodeId::none) return;
    alone = node_at(i);
  }
  const bool heard =
      alone != NodeId::none && is_reckoned_with(w, alone) && !w.presumed_dead.contains(alone);
  const bool known = alone == NodeId::none || (heard && is_known_on(w, domain, alone));
  if (!known) return;
  for (std::size_t i = 0; i < d.places.size(); ++i) {
    ByHand& hand = d.places[i].by_hand;
    if constexpr (PacemakerWorld<W>) {
      // A person's migration that has left the guest paused is that person's to mend.
      hand.suspended |=
          w.has_service && hand.started && d.places[i].cell.activity == Activity::incomplete;
    }
    hand.started = false;
    hand.presumed_dead = w.presumed_dead.contains(node_at(i));
  }
  d.forged = false;
  d.excused = !w.presumed_dead.empty();
  if (alone == NodeId::none) return;
  d.furthest = d.places[index(alone)].cell.guest.memory;
  d.places[index(alone)].ran_past = false;
}

}  // namespace xvm::sim
