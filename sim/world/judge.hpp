// Looks at a world as the invariants of model/invariants do, before and after each choice, and
// names the first that is broken (docs/developers/rules.md).
//
//   Judge<World33> judge(world);
//   judge.look(world);  apply(world, choice, scratch);
//   if (const Verdict v = judge.check(world, scratch.deeds)) ...
//
// R4 says that a claim is read again right before an act; between that reading and the act somebody
// may link all the same. So an act is held against the claim that was newest at its actor's last
// reading; acts that were overtaken in between are counted, and what they do harm to is S1 and S1b.
#pragma once

#include "model/invariants/invariants.hpp"
#include "sim/world/by_hand.hpp"
#include "sim/world/choice.hpp"
#include "sim/world/nodes.hpp"
#include "sim/world/recovery.hpp"

namespace xvm::sim {

// Strays are copies of a migration that nobody could expect: its request was still on its way when
// its method was killed, or reached libvirt when the claim had gone on (R14), or its target was no
// member any more when the copy came up. Others may have settled meanwhile, or take the target for
// dead, and boot the guest. So a stray may wait beside another copy; one that executes is judged as
// any other (S1, S1b).
//
//   settle_strays(world, 0);                  // after every choice
//   waits_as_stray(world.domains[0])
template <class W>
void settle_strays(W& w, std::uint8_t domain) {
  auto& d = w.domains[domain];
  for (unsigned n = 0; n < w.node_count; ++n) {
    auto& place = d.places[n];
    const bool arrives = has_journey(d) && d.journey.target == node_at(n);
    const bool waits = is_paused_copy(classify(fakes::observe(place.cell)));
    if (arrives && waits && (!is_member(w, node_at(n)) || d.contested)) place.stray = true;
    if (arrives && waits && PacemakerWorld<W>) place.was_member |= is_member(w, node_at(n));
    if (!waits) place.was_member = false;
    if constexpr (PacemakerWorld<W>) {
      std::uint32_t& left_s = w.controls[domain].nodes[n].left_s;
      if (left_s == 0) left_s = w.now_s;
      if (!place.was_member || is_member(w, node_at(n))) left_s = 0;
    }
    if (!arrives && !waits) place.stray = false;
  }
  if (!d.records_split || is_under_way(d)) return;
  const auto is_active = [](const auto& place) { return fakes::active(place.cell); };
  d.records_split = std::count_if(d.places.begin(), d.places.end(), is_active) > 1;
}

// A stray is there beside the guest.
template <class D>
bool waits_as_stray(const D& d) {
  const auto counts = [&](auto&& which) {
    return std::count_if(d.places.begin(), d.places.end(), which);
  };
  return counts([](const auto& place) { return fakes::active(place.cell); }) > 1 &&
         counts([](const auto& place) { return place.stray && fakes::active(place.cell); }) > 0;
}

// What only a clock can judge (sim/timed).
enum class Timing : std::uint8_t {
  kept,
  overran,
  destroyed_early,
  hidden_outage,
  hidden_hang,
  taken_for_hung,
  aborted_early,
  stall_ignored,
  given_up_early,
};

struct Verdict {
  Broken broken{};
  std::uint8_t domain = 0;
  bool impossible = false;  // the world told a machine what it never asked for
  Timing timing = Timing::kept;
  bool is_needless_veto = false;  // L1: a boot was refused although nothing was in doubt
  explicit operator bool() const {
    return impossible || is_needless_veto || timing != Timing::kept || static_cast<bool>(broken);
  }
};

constexpr Verdict verdict_of(const BootDeeds& b) {
  const bool is_superseded = b.boots[static_cast<std::size_t>(BootFinding::superseded)] != 0;
  return {.broken = {is_superseded ? Violation::superseded_boot : Violation::none, b.node},
          .domain = b.domain,
          .is_needless_veto = b.is_needless_veto};
}

constexpr Copy copy_of(const fakes::DomainCell& cell) {
  if (!fakes::active(cell)) return Copy::none;
  if (cell.activity == Activity::running) return Copy::executing;
  switch (classify(fakes::observe(cell))) {
    case Seen::executing: return Copy::executing;
    case Seen::paused: return Copy::paused;
    case Seen::incomplete: return Copy::incomplete;
    case Seen::dead: return Copy::dead;
    default: return Copy::none;
  }
}

// A stray, a copy whose claim a fault took away, and one that is owed: a silent peer's paused copy
// is paid with a debt, so that it may wait beside the owner's copy although the claim says no more
// of it. It is excused while it waits, no longer.
template <class D>
bool is_owed_copy(const D& d, unsigned n) {
  const Copy copy = copy_of(d.places[n].cell);
  if (d.records_split && copy != Copy::none && copy != Copy::executing) return true;
  if (copy != Copy::paused && copy != Copy::incomplete) return false;
  if (d.claims_lost || d.places[n].stray) return true;
  for (const auto& place : d.places) {
    if (place.notes.copy_owed.contains(node_at(n))) return true;
  }
  return false;
}

// A memory that another copy executed past counts as none at all: S1b.
template <class D>
xvm::Guest guest_of(const D& d, unsigned n) {
  const fakes::Memory m = d.places[n].cell.guest.memory;
  const std::uint32_t executed = d.places[n].ran_past ? 0 : m.executed;
  return {copy_of(d.places[n].cell),
          {m.incarnation, executed},
          d.places[n].by_hand.started || is_owed_copy(d, n)};
}

template <class W>
void look_at(const W& w, unsigned domain, bool quiescent, ClusterView& view) {
  const auto& d = w.domains[domain];
  view.node_count = w.node_count;
  for (unsigned n = 0; n < w.node_count; ++n) {
    const auto& place = d.places[n];
    NodeView& node = view.nodes[n];
    node.up = w.hosts[n].up;
    node.member = is_member(w, node_at(n));
    node.fencing_false = place.by_hand.presumed_dead || d.forged;
    node.defined = place.cell.defined;
    node.local_copy = place.notes.local_copy;
    node.guest = guest_of(d, n);
    view.believed[n] = believed_at(w, domain, node_at(n));
  }
  view.claim = d.newest;
  view.furthest = {d.furthest.incarnation, d.furthest.executed};
  view.admin_readable = admin_service(w, node_at(0)) != Service::none;
  view.intact_export = d.exported;
  view.had_definition = d.had_definition;
  // What a dead node keeps on its disk is not lost.
  view.all_destroyed = d.destroyed || (d.export_lost && is_kept_somewhere(d));
  view.quiescent = quiescent;
}

template <class W>
class Judge {
 public:
  explicit Judge(const W& w) { look(w); }

  // Every domain as it is now.
  void look(const W& w) {
    for (unsigned d = 0; d < w.domain_count; ++d) look_at(w, d, false, views_[d]);
  }

  // After a choice: `views` still show what was before.
  Verdict check(const W& w, const Deeds& deeds) {
    if (deeds.impossible) return {{}, deeds.domain, true};
    if (deeds.harm.broken) return {deeds.harm.broken, deeds.harm.domain};
    if (deeds.stays_in_run) return {};
    if (const Verdict v = verdict_of(deeds.booted)) return v;
    for (unsigned d = 0; d < w.domain_count; ++d) {
      if ((deeds.touched >> d & 1u) == 0) continue;
      const Claim was = views_[d].claim;
      const int overlaps = w.domains[d].excused ? count_excused_overlaps(views_[d]) : 0;
      if (deeds.acted && deeds.domain == d) before_ = views_[d];
      look_at(w, d, false, views_[d]);
      if (w.domains[d].excused && count_excused_overlaps(views_[d]) > overlaps) ++excused_overlaps_;
      if (const Broken broken = judge(w, d, was, deeds)) {
        return {broken, static_cast<std::uint8_t>(d), false};
      }
    }
    return {};
  }

  std::uint64_t overtaken_acts() const { return overtaken_; }
  // Overlaps that administrators or false confirmations of fencing made.
  std::uint64_t excused_overlaps() const { return excused_overlaps_; }

 private:
  // S8b is about copies that came by a migration: not one that died and was resumed by hand.
  static void forget_hand_made(ClusterView& view, NodeId n) {
    if (view.at(n).guest.by_administrator) view.at(n).guest = {};
  }
  // A start that was told an old claim, or none, does not know what it refuses (S8b). Whose node
  // was declared dead meanwhile refuses nothing: its guest starts elsewhere.
  static ClusterView as_told(const W& w, unsigned d, const Deeds& deeds, ClusterView view) {
    const bool told = deeds.at_reading == view.claim &&
                      !reads_own_copy(w, deeds.end.setting.self) && !w.domains[d].torn &&
                      is_member(w, deeds.end.setting.self) &&
                      deeds.end.reason != Reason::admin_unreadable;
    view.admin_readable = view.admin_readable && told;
    return view;
  }

  Broken judge(const W& w, unsigned d, const Claim& was, const Deeds& deeds) {
    const ClusterView& now = views_[d];
    if (const Broken broken = find_violation(now)) return broken;
    claims_.claim = deeds.claims_struck ? now.claim : was;
    if (const Broken broken = find_violation(claims_, now)) return broken;
    if (deeds.domain != d) return {};
    if (deeds.acted) {
      if (!deeds.act.blind && before_.claim != deeds.at_reading) ++overtaken_;
      before_.claim = deeds.at_reading;
      forget_hand_made(before_, deeds.act.act.node);
      ClusterView after = now;
      after.claim = before_.claim;
      if (const Broken broken = find_violation(before_, deeds.act, after)) return broken;
    }
    if (deeds.migrates) {
      if (const Broken broken = forbidden_migration(deeds.begun)) return broken;
    }
    if (deeds.ended) {
      const ClusterView told = as_told(w, d, deeds, now);
      if (const Broken broken = find_violation(now, deeds.end, told)) return broken;
    }
    return {};
  }

  std::array<ClusterView, W::domain_capacity> views_{};
  ClusterView before_{};
  ClusterView claims_{};
  std::uint64_t overtaken_ = 0;
  std::uint64_t excused_overlaps_ = 0;
};

}  // namespace xvm::sim

namespace xvm {
template <>
struct EnumText<sim::Timing> {
  static constexpr std::array text{"kept"sv,
                                   "S6-overran"sv,
                                   "S6-destroyed-early"sv,
                                   "L5-hidden-outage"sv,
                                   "L6-hidden-hang"sv,
                                   "S17-taken-for-hung"sv,
                                   "S6-aborted-early"sv,
                                   "S6-stall-ignored"sv,
                                   "S17-given-up-early"sv};
};
}  // namespace xvm

namespace xvm::sim {

// The invariant that is broken, in a word.
constexpr std::string_view name_of(const Verdict& v) {
  if (v.impossible) return "impossible-event";
  if (v.is_needless_veto) return "L1-needless-veto";
  return v.timing != Timing::kept ? to_text(v.timing) : to_text(v.broken.violation);
}

// What must hold when nothing goes on any more: one definition (S2), no resource online without its
// domain (S8), strong affinities (S9); and the names of what may stand in the way
// (docs/developers/rules.md). Nothing is allocated.
//
//   RestJudge<World33> rest;
//   if (const Verdict v = rest.check(world)) ...      // world must be at rest

// Why a definition may be left beside the one that counts.
enum class Leftover : std::uint8_t {
  none,
  owed,         // a note says so, or the claim
  unswept,      // no BOOT swept up since the node joined: SUNW.gds calls none, or it failed
  by_hand,      // an administrator defined it
  not_retired,  // by a start that its node did not answer, or that could not settle, or refused by
                // a managed save, or landed late (R14), and nothing swept up since
  contested,    // two starts and no stop since: the cluster manager took a node for free that was
                // not, or the owner of an old claim had not read the newest one
  claims_lost,  // nobody knows any more whose it is
  nobody_won,   // the group is not online, or nobody steers it: the next start retires it
};

template <class W>
Leftover leftover_of(const W& w, unsigned domain, NodeId n) {
  const auto& d = w.domains[domain];
  if (d.places[index(n)].by_hand.defined) return Leftover::by_hand;
  for (const auto& place : d.places) {
    if (place.notes.undefine_owed.contains(n)) return Leftover::owed;
  }
  // A copy that waits, with its definition, for the owner's next start (migration, step 4).
  if (d.newest.other == n && fakes::active(d.places[index(n)].cell)) return Leftover::owed;
  if (d.places[index(n)].unswept) return Leftover::unswept;
  if (d.contested) return Leftover::contested;
  if (d.places[index(n)].not_retired) return Leftover::not_retired;
  if (d.claims_lost || d.newest.state == ClaimState::none) return Leftover::claims_lost;
  const bool online = is_online_at(w, domain, master_of(w, domain));
  const bool kept = online && is_enabled(w, domain) && is_steered(w, domain);
  return kept ? Leftover::none : Leftover::nobody_won;
}

// The cluster manager and the hypervisors agree on where the domain is.
template <class W>
bool is_where_believed(const W& w, unsigned domain, NodeSet executing) {
  const NodeId master = master_of(w, domain);
  return is_online_at(w, domain, master) && executing == NodeSet::of(master);
}

template <class W>
class RestJudge {
 public:
  Verdict check(W& w) {
    for (unsigned d = 0; d < w.domain_count; ++d) {
      look_at(w, d, true, views_[d]);
      if (const Broken broken = check_domain(w, d)) {
        return {broken, static_cast<std::uint8_t>(d), false};
      }
    }
    Verdict verdict;
    for (std::uint8_t d = 0; d < w.domain_count; ++d) {
      tell_affinities(w, d, [&](unsigned to, bool positive) {
        if (verdict || !is_judged(w, d) || !is_judged(w, to)) return;
        const AffinityRule rule{d, static_cast<std::uint8_t>(to),
                                positive ? Affinity::together : Affinity::apart, false};
        if (const Broken broken = affinity_broken(std::span(views_), rule))
          verdict = {broken, d, false};
      });
    }
    return verdict;
  }

 private:
  bool is_judged(const W& w, unsigned d) const {
    return is_where_believed(w, d, views_[d].executing()) && is_steered(w, d);
  }
  Broken check_domain(W& w, unsigned d) {
    ClusterView& view = views_[d];
    // A definition that is explained does not count; the claim's owner has the one that does, or
    // whoever executes the domain while nobody could settle where it moved.
    for (NodeId n : view.all()) {
      const bool moves = view.claim.is_moving();
      const bool counts = moves ? view.at(n).is_executing() : view.claim.owner == n;
      if (!counts && leftover_of(w, d, n) != Leftover::none) view.at(n).defined = false;
    }
    if (const Broken broken = defined_twice(view)) return broken;
    if (master_of(w, d) == NodeId::none || !view.executing().empty()) return {};
    if (why_at_master(w, d) != NoRecovery::none || !is_enabled(w, d)) return {};
    return online_without_domain(view);
  }

  std::array<ClusterView, W::domain_capacity> views_{};
};

}  // namespace xvm::sim
