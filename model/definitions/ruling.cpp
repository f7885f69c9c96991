#include "model/definitions/ruling.hpp"

#include <tuple>
#include <utility>

namespace xvm::definitions {
namespace {

// A version's home may have left the node list.
Found found_on(const Census& c, NodeId n) {
  return n == NodeId::none ? Found{} : c.found[index(n)];
}

template <class Is>
NodeSet nodes_that(const Census& c, Is&& is) {
  NodeSet nodes;
  for (const NodeId n : c.nodes) {
    if (is(n)) nodes = nodes.with(n);
  }
  return nodes;
}

NodeSet nodes_where(const Census& c, Seen seen) {
  return nodes_that(c, [&](NodeId n) { return found_on(c, n).seen == seen; });
}

NodeId first_of(NodeSet nodes) { return nodes.empty() ? NodeId::none : *nodes.begin(); }

NodeId silent_peer(const Census& c) {
  return first_of(
      nodes_that(c, [&](NodeId n) { return n != c.self && !c.kept[index(n)].answered; }));
}

bool has_active_domain(const Census& c) {
  return !nodes_that(c, [&](NodeId n) { return is_active(found_on(c, n).seen); }).empty();
}

bool is_superseded(const Version& v, const Mark& m) {
  return v.supersedes_text(m) || v.supersedes_disks(m);
}

bool is_new(const Version& v, const Mark& m) { return m != v.mark && !is_superseded(v, m); }

bool has_other_disks(const Version& v, const Mark& m) {
  return m != Mark{} && m.disks != v.mark.disks;
}

bool has_unknown_disks(const Version& v, const Mark& m) {
  return has_other_disks(v, m) && !v.supersedes_disks(m);
}

// The guest has left these disks, and cannot have come back unseen. Even on its home they are from
// an old file, or from a stale copy that a person has migrated there.
bool has_abandoned_disks(const Census& c, const Version& v, NodeId n) {
  const Found there = found_on(c, n);
  return there.seen != Seen::executing && !there.is_related && v.supersedes_disks(there.mark);
}

// It was read from a hypervisor while no version was known, and nothing has run from it since.
bool has_no_base(const Version& v) {
  return v.number.stamp == 1 && v.number.amendment != 0 && v.home != NodeId::none;
}

bool is_owner(const Census& c) { return c.claim.held_by(c.node) || c.claim.moving_from(c.node); }

bool is_clean(const Version& v) { return v.phase == Phase::stopped || v.phase == Phase::chosen; }

bool misses_directory(const Census& c) { return c.has_directory && !c.directory.answered; }

// A store has lost what it had, or never got it.
bool has_gap(const Census& c) {
  if (c.has_directory) return c.directory.answered && c.directory.version.number < newest(c).number;
  const auto is_empty = [&](NodeId n) {
    return c.kept[index(n)].answered && !c.kept[index(n)].version.exists();
  };
  return !nodes_that(c, is_empty).empty();
}

// No newer version can exist than the one that was read.
bool is_complete(const Census& c) {
  return !misses_directory(c) && silent_peer(c) == NodeId::none && !has_gap(c) &&
         c.notice.number <= newest(c).number;
}

Number next_run(const Census& c) {
  return {std::max({c.now_ms, newest(c).number.stamp + 1, c.notice.number.stamp + 1}), 0};
}

void amend(Version& v, bool is_new_definition) {
  v.number.stamp = std::max<std::uint64_t>(v.number.stamp, 1);
  v.number.amendment += is_new_definition ? Number::new_definition : 1;
}

void change_to(Version& v, const Mark& mark) {
  if (mark == v.mark) return;
  // A backup goes back and forth between two definitions, and must not push out the older ones.
  Mark carried = std::exchange(v.mark, mark);
  for (Mark& place : v.former) {
    std::swap(place, carried);
    if (carried == mark) break;
  }
}

void bring_home(Version& v, const Census& c) {
  v.home = c.node;
  v.phase = c.is_announced ? Phase::changing : Phase::running;
  v.clear = {};
}

// --- a guest that is active ----------------------------------------------------------------------

// Without any version only the claim tells where the guest ran last. A migration that had finished
// would have undefined it there, so a copy that does not execute is what a failed one left.
bool yields_to_owner(const Census& c) {
  return !newest(c).exists() && is_active(found_on(c, c.node).seen) &&
         c.claim.held_by(c.claim.owner) && found_on(c, c.claim.owner).seen == Seen::defined &&
         nodes_where(c, Seen::executing).empty();
}

// An active domain may also be what a migration left, or what somebody started from an old file.
bool is_the_guest(const Census& c, const Version& v) {
  const Found here = found_on(c, c.node);
  const bool executes = here.seen == Seen::executing;
  const NodeSet rivals = nodes_where(c, Seen::executing).without(c.node);
  // Until a migration has finished, its target shows whatever definition it had before.
  if (here.seen == Seen::incomplete) return false;
  if (!v.exists()) return !yields_to_owner(c);
  if (has_abandoned_disks(c, v, c.node)) return false;
  if (!rivals.empty()) {
    // Copies that agree leave no doubt about the definition, whichever of them is the guest.
    const NodeSet alike = nodes_that(c, [&](NodeId n) { return found_on(c, n).mark == here.mark; });
    if (!executes) return false;
    if (!rivals.without(alike).empty()) return is_owner(c) && !rivals.contains(v.home);
    // Their change must be saved also if none of them is on the home or with the owner.
    const bool has_better_rival = rivals.contains(v.home) || (c.claim.held_by(c.claim.owner) &&
                                                              rivals.contains(c.claim.owner));
    return v.home == c.node || c.claim.held_by(c.node) ||
           (!has_better_rival && is_new(v, here.mark));
  }
  // The claim may be one from before this node was fenced.
  if (is_owner(c)) return executes || v.home == c.node || !is_superseded(v, here.mark);
  if (v.is_at_home() && v.home == c.node) {
    return executes || c.claim.state != ClaimState::held || is_new(v, here.mark);
  }
  // It was started after the last known run, and counts even if it has crashed or paused since.
  if (!v.is_at_home() && v.clear.contains(c.node) && has_unknown_disks(v, here.mark)) return true;
  // It has migrated here, and a commit may have brought an earlier definition back since.
  const Seen at_home = found_on(c, v.home).seen;
  const bool has_left_home =
      v.is_at_home() && (at_home == Seen::absent || at_home == Seen::incomplete);
  // A home that has lost its versions no longer knows which ones it has superseded.
  const bool is_leftover = is_superseded(c.kept[index(c.node)].version, here.mark);
  if (!executes) return has_left_home && is_new(v, here.mark) && !is_leftover;
  const bool is_target = c.claim.is_moving() && c.claim.other == c.node;
  // A commit on the home may have brought this definition back, and was never saved.
  const bool is_as_at_home = v.is_at_home() && found_on(c, v.home).mark == here.mark;
  return has_left_home || is_target || is_as_at_home || !is_superseded(v, here.mark);
}

// Where the guest may run on, if this copy is only a second one. A claim or a change settles that.
NodeSet former_homes(const Census& c, const Version& v) {
  if (!v.is_at_home() || is_owner(c) || found_on(c, c.node).mark != v.mark) return {};
  const NodeSet homes = v.home == NodeId::none ? v.clear : v.clear.with(v.home);
  return homes.without(c.node).without(nodes_where(c, Seen::absent));
}

bool is_behind_own_notice(const Census& c) {
  return newest(c).number < c.notice.number && c.notice.holder == c.node;
}

bool is_undisputed_owner(const Census& c, const Version& v) {
  const auto differs = [&](NodeId n) { return has_other_disks(v, found_on(c, n).mark); };
  return c.claim.held_by(c.node) && nodes_that(c, differs).empty();
}

// A stamp outranks all earlier runs, and hides their writes from the inspection of the storage. A
// copy that does not execute gets one only in place of a lost one, and if nothing ran past it.
bool deserves_stamp(const Census& c, const Version& v) {
  if (found_on(c, c.node).seen == Seen::executing) return true;
  const bool has_lost_versions = !newest(c).exists() || is_behind_own_notice(c);
  return has_lost_versions && is_undisputed_owner(c, v);
}

void follow_guest(Ruling& r, const Census& c) {
  Version& v = r.current;
  const Mark mark = found_on(c, c.node).mark;
  const bool is_away = v.exists() && (v.home != c.node || v.snapshots_away);
  r.source = Source::hypervisor;
  r.from = c.node;
  r.snapshots = is_away ? Snapshots::both : Snapshots::found;
  // A migration may be about to begin, which the metadata would make libvirt refuse.
  r.restores_snapshots = is_away && c.occasion == Occasion::save;
  v.snapshots_away = (is_away && !r.restores_snapshots) || c.occasion == Occasion::migrate;
  // A migration takes along the definition that the guest had when it began.
  r.drops_edit =
      v.is_at_home() && v.home != c.node && v.home != NodeId::none && v.supersedes_text(mark);
  // An edit that was adopted while the guest seemed to be off is not superseded, but reported.
  const bool is_adopted = !v.is_at_home() || v.number.amendment >= Number::new_definition;
  if (is_adopted && v.supersedes_text(mark) && mark.disks == v.mark.disks) v.mark = mark;
  change_to(v, mark);
  bring_home(v, c);
  v.clear = former_homes(c, newest(c));
  const bool has_changed = v != newest(c) || c.details_changed;
  if (deserves_stamp(c, v)) {
    const bool may_be_outranked =
        v.number.amendment != 0 || v.number < c.notice.number || misses_directory(c);
    if (has_changed || may_be_outranked) v.number = next_run(c);
  } else if (has_changed || is_behind_own_notice(c)) {
    if (is_behind_own_notice(c)) v.number = c.notice.number;
    // It may be a copy that a migration left, and must not outrank the guest that ran past it.
    amend(v, mark != newest(c).mark);
  }
  // A guest that the cluster took over while it was paused must fail over as after a first boot.
  if (has_no_base(v) && is_undisputed_owner(c, v) && is_complete(c)) v.number.stamp = 2;
}

// --- a guest that is off -------------------------------------------------------------------------

bool has_noticed_text(const Census& c, NodeId n) {
  const bool is_announced = c.notice.text == 0;
  return newest(c).number < c.notice.number && n == c.notice.holder &&
         (is_announced || found_on(c, n).mark.text == c.notice.text);
}

// The node whose shut-off definition is at least as new as the version.
NodeId authoritative_node(const Census& c, const Version& v) {
  const NodeSet defined = nodes_where(c, Seen::defined);
  const bool is_paused =
      c.claim.held_by(c.claim.owner) && found_on(c, c.claim.owner).seen == Seen::paused;
  if (is_paused || !nodes_where(c, Seen::executing).empty()) return NodeId::none;
  if (!v.exists()) return first_of(defined & NodeSet::of(c.node));
  const NodeSet changed =
      defined & nodes_that(c, [&](NodeId n) { return is_new(v, found_on(c, n).mark); });
  const NodeId holder = c.notice.holder;
  if (v.number < c.notice.number && defined.contains(holder) &&
      (changed.contains(holder) || has_noticed_text(c, holder))) {
    return holder;
  }
  if (v.is_at_home()) {
    if (defined.contains(v.home) && !has_abandoned_disks(c, v, v.home)) return v.home;
    // Other disks on a former home may be an old file's, and must not supersede a running guest's.
    const NodeId former = first_of(changed & v.clear);
    const bool may_run_on = v.home != NodeId::none && found_on(c, v.home).seen == Seen::unknown;
    // Without connections that guest is never seen, and its next save would drop an edit
    // unreported.
    const bool must_yield = c.is_unconnected || has_other_disks(v, found_on(c, former).mark);
    return may_run_on && must_yield ? NodeId::none : former;
  }
  if (misses_directory(c) || !(c.claim.named() & nodes_where(c, Seen::unknown)).empty()) {
    return NodeId::none;
  }
  const NodeSet edited = changed & v.clear;
  return edited.contains(c.self) ? c.self : first_of(edited);
}

void take_definition(Ruling& r, const Census& c, NodeId from) {
  Version& v = r.current;
  const Mark mark = found_on(c, from).mark;
  const bool has_ended = v.phase == Phase::running && v.number.amendment == 0 && mark == v.mark;
  // A copy that was brought down elsewhere may have run past this one.
  const bool ran_elsewhere = c.claim.state == ClaimState::condemned && c.claim.owner != from;
  const bool is_certain = is_clean(v) ? !has_other_disks(v, mark) : has_ended && !ran_elsewhere;
  const bool is_noticed = v.number < c.notice.number && from == c.notice.holder;
  if (!v.exists() || v.is_at_home() || is_noticed) v.home = from;
  if (has_noticed_text(c, from)) v.number = c.notice.number;
  amend(v, mark != v.mark);
  r.source = Source::hypervisor;
  r.from = from;
  r.snapshots = v.snapshots_away ? Snapshots::both : Snapshots::found;
  // An edit that was adopted without the notice is not superseded, but reported.
  if (has_noticed_text(c, from) && newest(c).number.amendment >= Number::new_definition)
    v.mark = mark;
  change_to(v, mark);
  v.phase = is_certain ? Phase::stopped : Phase::interrupted;
  v.snapshots_away = true;
  v.clear = nodes_where(c, Seen::absent).with(from);
}

void take_owners_definition(Ruling& r, const Census& c) {
  take_definition(r, c, c.claim.owner);
  const Mark leftover = found_on(c, c.node).mark;
  if (has_other_disks(r.current, leftover)) r.current.former.front() = leftover;
}

// The stopped guest was defined as it is stored, to take a snapshot of it.
bool has_new_snapshots(const Census& c, const Version& v) {
  const Found here = found_on(c, c.node);
  return c.details_changed && c.occasion != Occasion::watch && v.clear.contains(c.node) &&
         here.seen == Seen::defined && here.mark == v.mark && !misses_directory(c);
}

// --- doubt ---------------------------------------------------------------------------------------

// Signs of a run that the version does not know.
bool shows_another_run(const Census& c, const Version& v) {
  const auto shows_it = [&](NodeId n) {
    const Version& kept = c.kept[index(n)].version;
    const bool had_doubt = kept.phase == Phase::interrupted && kept.number.stamp < v.number.stamp;
    return had_doubt || has_other_disks(v, found_on(c, n).mark);
  };
  return has_gap(c) || !nodes_that(c, shows_it).empty();
}

// The signs go when a definition is removed or a store is refilled, so the version keeps them.
void keep_doubt(Version& v, const Census& c) {
  const bool is_undoubted = is_clean(v) || (v.is_at_home() && v.number.amendment == 0);
  // A guest that runs saves its own version. But it may be lost before it has replaced an old one
  // with which another node refills a store.
  const bool is_replaced = !nodes_where(c, Seen::executing).empty() && !(is_clean(v) && has_gap(c));
  if (!is_undoubted || is_replaced || !shows_another_run(c, v)) return;
  if (is_clean(v)) v.phase = Phase::interrupted;
  ++v.number.amendment;
}

// The only copy that executes writes to disks that the version has superseded. A lost record may
// have told that the cluster booted it, so the guest has two histories. Without a home, no node's
// definition settles that.
void keep_fork(Version& v, const Census& c) {
  const NodeSet executing = nodes_where(c, Seen::executing);
  if (executing.size() != 1 || !has_gap(c) || v.phase == Phase::chosen ||
      (v.phase == Phase::changing && v.home == NodeId::none) ||
      !v.supersedes_disks(found_on(c, first_of(executing)).mark))
    return;
  Census there = c;
  there.node = first_of(executing);
  if (is_the_guest(there, v)) return;
  v.phase = Phase::changing;
  v.home = NodeId::none;
  v.clear = {};
  ++v.number.amendment;
}

// A silent node may have an earlier state of the same run under a higher number.
bool is_sole_evidence(const Census& c, const Version& v) {
  const bool counts = found_on(c, c.node).mark == v.mark || c.node == v.home;
  const bool is_reading =
      v.phase == Phase::interrupted && v.number.amendment >= Number::new_definition;
  return c.occasion == Occasion::undefine && c.node == c.self && is_reading && counts &&
         silent_peer(c) != NodeId::none && nodes_where(c, Seen::executing).empty();
}

// A version without a base may be a leftover's. Other disks refuse its boot only while they are
// defined (better_informed_node).
bool disputes_version(const Census& c, const Version& v) {
  return c.occasion == Occasion::undefine && has_no_base(v) &&
         has_unknown_disks(v, found_on(c, c.node).mark) && nodes_where(c, Seen::executing).empty();
}

// The home's last change counts again once the copy that a person has started elsewhere is off.
bool has_unsaved_change(const Census& c, const Version& v) {
  const Found here = found_on(c, c.node);
  const bool is_handed_on =
      c.claim.is_moving() || (c.claim.state == ClaimState::held && c.claim.owner != c.node);
  return c.occasion == Occasion::undefine && v.is_at_home() && v.home == c.node && !is_handed_on &&
         here.seen == Seen::defined && is_new(v, here.mark);
}

// --- a boot --------------------------------------------------------------------------------------

// What was read after records were lost may be newer than its number says: an unknown definition on
// the home of a run whose end is not known, and unknown disks that were read without any version.
NodeId contradicting_node(const Census& c, const Version& v) {
  const bool lacks_end = v.phase == Phase::running && found_on(c, v.home).mark == Mark{};
  const auto contradicts = [&](const Version& other) {
    if (!is_new(v, other.mark)) return false;
    if (has_no_base(other) && has_other_disks(v, other.mark)) return v.phase != Phase::chosen;
    const bool is_of_home = other.home == v.home && other.clear.contains(v.home);
    return other.phase == Phase::interrupted && lacks_end && is_of_home;
  };
  // Beside a directory that is up to date, nobody renews what the nodes keep.
  if (c.directory.version.number.stamp == v.number.stamp) return NodeId::none;
  if (contradicts(c.directory.version)) return c.directory.version.home;
  for (const NodeId n : c.nodes) {
    if (contradicts(c.kept[index(n)].version)) return c.kept[index(n)].version.home;
  }
  return NodeId::none;
}

// Every save refills the stores, and would erase what refuses the next boot.
void keep_contradiction(Version& v, const Census& c) {
  if (c.occasion == Occasion::boot || v.phase != Phase::running || v.home == NodeId::none ||
      is_active(found_on(c, v.home).seen) || !nodes_where(c, Seen::executing).empty() ||
      contradicting_node(c, v) != v.home)
    return;
  v.phase = Phase::changing;
  ++v.number.amendment;
}

// Of a version that was made of whatever was found: the node that may know better.
NodeId better_informed_node(const Census& c, const Version& v) {
  const auto differs = [&](NodeId n) {
    return found_on(c, n).mark != Mark{} && found_on(c, n).mark != v.mark;
  };
  // A boot has linked a claim of its own by now.
  const bool may_have_run =
      c.claim.epoch > (c.claim.held_by(c.self) ? 1U : 0U) || !nodes_that(c, differs).empty();
  if (may_have_run && !c.has_directory && silent_peer(c) != NodeId::none) return silent_peer(c);
  if (v.home == NodeId::none) return NodeId::none;
  return first_of(nodes_that(c, [&](NodeId n) {
    return has_unknown_disks(v, found_on(c, n).mark) ||
           has_unknown_disks(v, c.kept[index(n)].version.mark);
  }));
}

std::pair<Reason, NodeId> veto_of(const Ruling& r, const Census& c) {
  const Version& v = r.current;
  if (misses_directory(c)) return {Reason::admin_unreadable, NodeId::none};
  if (newest(c).number < c.notice.number && c.notice.text != v.mark.text) {
    return {Reason::definition_outdated, c.notice.holder};
  }
  if (r.source == Source::nothing) return {Reason::none, NodeId::none};
  // Somebody has started the guest since the start looked at that node.
  for (const NodeId n : nodes_where(c, Seen::executing)) {
    if (found_on(c, n).mark != v.mark) return {Reason::definition_outdated, n};
  }
  if (v.phase == Phase::changing) return {Reason::change_unconfirmed, v.home};
  const NodeId holder = v.number.stamp > 1 ? contradicting_node(c, v) : better_informed_node(c, v);
  return {holder == NodeId::none ? Reason::none : Reason::definition_outdated, holder};
}

void prepare_boot(Ruling& r, const Census& c) {
  Version& v = r.current;
  if (r.source == Source::nothing && c.file != Mark{}) {
    r.source = Source::file;
    v.mark = c.file;
    v.phase = c.claim.epoch > 1 ? Phase::interrupted : Phase::stopped;
  }
  std::tie(r.veto, r.holder) = veto_of(r, c);
  if (r.veto != Reason::none || r.source == Source::nothing) return;
  r.inspects_storage =
      !is_clean(v) || !is_complete(c) || c.is_unconnected || shows_another_run(c, v);
  r.restores_snapshots = true;
  v.snapshots_away = false;
  bring_home(v, c);
  // A boot that comes to nothing must not outrank a change on a node that is unreachable now.
  // Stamp 2 is no longer blank, and below that of any run.
  v.number = {std::max<std::uint64_t>(v.number.stamp, 2), v.number.amendment + 1};
}

// --- what follows --------------------------------------------------------------------------------

// A notice that was written for a boot is below whatever ran meanwhile on the nodes that missed it.
bool outgrows_notice(const Census& c, const Version& v) {
  const Number& noticed = c.notice.number;
  return noticed.amendment != 0 && noticed.stamp == newest(c).number.stamp &&
         v.number.stamp > noticed.stamp;
}

bool is_change(const Census& c, const Version& v) {
  const Version& known = newest(c);
  // A node that has lost its versions cannot tell what the others have.
  if (!known.exists()) return is_active(found_on(c, c.node).seen) || outgrows_notice(c, v);
  // Also within an announced change, whose notice may have been lost.
  const bool toggles_announcement =
      (known.phase == Phase::changing) != (v.phase == Phase::changing);
  return known.mark.text != v.mark.text || toggles_announcement || outgrows_notice(c, v);
}

Standing standing_of(const Ruling& r, const Census& c) {
  const Seen seen = found_on(c, c.node).seen;
  const Mark mark = found_on(c, c.node).mark;
  if (mark == Mark{}) return Standing::current;
  if (mark == r.current.mark) {
    // What was adopted and has not run yet loses to an unread version, or to a copy that resumes.
    const bool is_adopted =
        !is_active(seen) && r.current.number.amendment >= Number::new_definition;
    const bool may_lose = c.occasion != Occasion::boot && (!is_complete(c) || has_active_domain(c));
    return is_adopted && may_lose ? Standing::edit : Standing::current;
  }
  const bool has_replaced_guest = newest(c).is_at_home() && newest(c).home == c.node &&
                                  has_abandoned_disks(c, newest(c), c.node);
  const bool is_made_since =
      (newest(c).clear.contains(c.node) && mark != newest(c).mark) || has_replaced_guest;
  // This node adopted it for a boot that came to nothing, and the guest has run past it elsewhere.
  const Version& own = c.kept[index(c.node)].version;
  const bool has_never_run =
      own.home == c.node && own.mark == mark && own.number.amendment >= Number::new_definition;
  const bool is_leftover = r.current.supersedes_text(mark) && !is_made_since && !has_never_run;
  return is_leftover ? Standing::leftover : Standing::edit;
}

}  // namespace

const Version& newest(const Census& c) {
  const Version* best = &c.directory.version;
  for (const NodeId n : c.nodes) {
    if (c.kept[index(n)].version.number > best->number) best = &c.kept[index(n)].version;
  }
  return *best;
}

bool must_ask_peers(const Census& c) {
  const bool owns_it = is_active(found_on(c, c.node).seen) && is_owner(c);
  return !(c.has_directory && c.directory.version.home == c.node && owns_it);
}

Ruling rule(const Census& c) {
  const Version& known = newest(c);
  const Seen seen = found_on(c, c.node).seen;
  const Mark mark = found_on(c, c.node).mark;
  Ruling r{.current = known, .source = known.exists() ? Source::store : Source::nothing};
  const bool follows = is_active(seen) && is_the_guest(c, known);
  if (follows) {
    follow_guest(r, c);
  } else if (is_active(seen)) {
    // The watcher reads no claim, and may know only an old one.
    if (yields_to_owner(c) && c.occasion != Occasion::watch) take_owners_definition(r, c);
  } else if (const NodeId from = authoritative_node(c, known); from != NodeId::none) {
    // Between a start's define and its create the domain is off, and has not been stopped.
    const bool is_due = c.occasion != Occasion::watch &&
                        (from == c.node || c.occasion == Occasion::boot || c.claim.held_by(c.self));
    if (is_due) take_definition(r, c, from);
  } else if (has_new_snapshots(c, known)) {
    r.from = c.node;
    r.snapshots = Snapshots::both;
    ++r.current.number.amendment;
  }
  // The target of a migration shows its old definition for a while, and a watcher removes no sign.
  const bool may_be_arriving =
      is_active(seen) && known.is_at_home() && c.occasion == Occasion::watch && !has_gap(c);
  if (!follows && !may_be_arriving) keep_doubt(r.current, c);
  if (!follows) keep_fork(r.current, c);
  keep_contradiction(r.current, c);
  if (c.occasion == Occasion::boot) prepare_boot(r, c);
  r.standing = standing_of(r, c);
  // A running domain that is defined with other disks loses its writes at the next boot.
  r.persists_as_found = is_active(seen) && mark.disks != r.current.mark.disks;
  r.stays_defined = is_sole_evidence(c, r.current) || disputes_version(c, r.current) ||
                    has_unsaved_change(c, r.current);
  r.is_change = is_change(c, r.current);
  return r;
}

Ruling rule_by_choice(const Census& c, const Mark& chosen) {
  Ruling r{.current = newest(c), .source = Source::file, .is_change = true};
  change_to(r.current, chosen);
  r.current.number = next_run(c);
  r.current.phase = Phase::chosen;
  r.current.snapshots_away = true;
  r.current.clear = nodes_where(c, Seen::absent);
  return r;
}

Version with_export(const Version& kept, const PlainExport& e) {
  constexpr std::uint64_t ms_per_s = 1'000;
  const bool is_later = !e.had_version && (e.written_s + 1) * ms_per_s > kept.number.stamp;
  if (kept.exists() && (!is_later || e.mark == kept.mark)) return kept;
  Version v = kept;
  change_to(v, e.mark);
  // The time of an export beside a version is that of its delivery, which may have been late.
  v.number = {std::max(e.had_version ? 0 : e.written_s * ms_per_s, kept.number.stamp + 1), 0};
  v.home = e.writer;
  v.phase = Phase::running;
  v.snapshots_away = kept.exists();
  v.clear = {};
  return v;
}

NodeSet recipients(const Census& c, const Version& version, bool is_in_directory) {
  if (is_in_directory) return {};
  NodeSet nodes = NodeSet::of(c.self);
  for (const NodeId n : c.nodes) {
    if (c.kept[index(n)].version.number < version.number) nodes = nodes.with(n);
  }
  return nodes;
}

NoticeState notice_state(const Census& c, const Version& v, NoticeState before, NodeSet missed) {
  if (c.has_directory || missed.without(c.self).empty()) return NoticeState::not_needed;
  const bool is_lost = c.notice == Notice{} || c.notice.text != notice_of(v, c.self).text;
  return before == NoticeState::written && is_lost ? NoticeState::due : before;
}

ExportOutcome outcome_of(const Census& c, Method method, const Delivery& d) {
  if (d.is_in_directory) return ExportOutcome::intact;
  if (!d.is_here) return ExportOutcome::failed;
  if (c.has_directory) return ExportOutcome::local_only;
  const NodeSet peers = c.nodes.without(c.self);
  if (peers.empty() || !peers.without(d.missed).empty()) return ExportOutcome::intact;
  // A stop leaves the guest defined where no other node has a copy.
  return method == Method::stop ? ExportOutcome::failed : ExportOutcome::local_only;
}

Reason veto_after_storing(const Census& c, ExportOutcome outcome) {
  const bool stays_clean = c.occasion == Occasion::boot && c.has_directory &&
                           is_clean(c.directory.version) && outcome != ExportOutcome::intact;
  return stays_clean ? Reason::admin_unwritable : Reason::none;
}

}  // namespace xvm::definitions
