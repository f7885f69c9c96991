#include "model/definitions/ruling.hpp"

#include "model/definitions/census_reading.hpp"
#include "model/definitions/heir.hpp"

#include <tuple>
#include <utility>

namespace xvm::definitions {
namespace {

bool all_have(const Census& c, NodeSet nodes, const Mark& mark) {
  NodeSet alike;
  for (const NodeId n : nodes) {
    if (found_on(c, n).mark == mark) alike = alike.with(n);
  }
  return alike == nodes;
}

bool is_owner(const Census& c) { return c.claim.held_by(c.node) || c.claim.moving_from(c.node); }

bool is_clean(const Version& v) { return v.phase == Phase::stopped || v.phase == Phase::chosen; }

Number next_run(const Census& c) {
  return {std::max({c.now_ms, newest(c).number.stamp + 1, c.notice.number.stamp + 1}), 0};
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

// An active domain may also be what a migration left, or what somebody started from an old file.
bool is_the_guest(const Census& c, const Version& v) {
  const Found here = found_on(c, c.node);
  const bool executes = here.seen == Seen::executing;
  const NodeSet rivals = nodes_where(c, Seen::executing).without(c.node);
  // Until a migration has finished, its target shows whatever definition it had before.
  if (here.seen == Seen::incomplete) return false;
  if (!v.exists()) return true;
  if (!rivals.empty()) {
    // Copies that agree leave no doubt about the definition, whichever of them is the guest.
    const bool is_shared = v.home == c.node && all_have(c, rivals, here.mark);
    return executes && (is_shared || (is_owner(c) && !rivals.contains(v.home)));
  }
  // The claim may be one from before this node was fenced.
  if (is_owner(c)) return executes || v.home == c.node || !is_superseded(v, here.mark);
  if (v.is_at_home() && v.home == c.node) {
    return executes || c.claim.state != ClaimState::held || is_new(v, here.mark);
  }
  // It has migrated here, and a commit may have brought an earlier definition back since.
  const bool has_left_home = v.is_at_home() && found_on(c, v.home).seen == Seen::absent;
  const bool is_target = c.claim.is_moving() && c.claim.other == c.node;
  return executes && (has_left_home || is_target || !is_superseded(v, here.mark));
}

void follow_guest(Ruling& r, const Census& c) {
  Version& v = r.current;
  const bool is_away = v.exists() && (v.home != c.node || v.snapshots_away);
  r.source = Source::hypervisor;
  r.from = c.node;
  r.snapshots = is_away ? Snapshots::both : Snapshots::found;
  // A migration may be about to begin, which the metadata would make libvirt refuse.
  r.restores_snapshots = is_away && c.occasion == Occasion::save;
  v.snapshots_away = (is_away && !r.restores_snapshots) || c.occasion == Occasion::migrate;
  const Mark mark = found_on(c, c.node).mark;
  // An edit that was adopted while the guest seemed to be off is not superseded, but reported.
  if (!v.is_at_home() && v.supersedes_text(mark) && mark.disks == v.mark.disks) v.mark = mark;
  change_to(v, mark);
  bring_home(v, c);
  const bool is_outranked = v.number.amendment != 0 || v.number < c.notice.number;
  if (v != newest(c) || c.details_changed || is_outranked) v.number = next_run(c);
}

void inherit(Ruling& r, const Census& c, NodeId heir) {
  Version& v = r.current;
  const Mark mark = found_on(c, heir).mark;
  // A copy that was brought down elsewhere may have run past the heir's.
  const bool ran_elsewhere = c.claim.state == ClaimState::condemned && c.claim.owner != heir;
  // A guest without a version may have lost it, together with its claims.
  const bool is_doubtful = !v.exists() || v.phase == Phase::changing ||
                           v.phase == Phase::interrupted || mark.disks != v.mark.disks ||
                           (v.is_at_home() && (mark != v.mark || ran_elsewhere));
  r.source = Source::hypervisor;
  r.from = heir;
  r.snapshots = v.snapshots_away ? Snapshots::both : Snapshots::found;
  change_to(v, mark);
  v.phase = is_doubtful ? Phase::interrupted : Phase::stopped;
  v.snapshots_away = true;
  v.clear = nodes_where(c, Seen::absent).with(heir);
  v.number = {std::max<std::uint64_t>(v.number.stamp, 1), v.number.amendment + 1};
}

// The stopped guest was defined as it is stored, to take a snapshot of it.
bool has_new_snapshots(const Census& c, const Version& v) {
  const Found here = found_on(c, c.node);
  return c.details_changed && c.occasion != Occasion::watch && v.clear.contains(c.node) &&
         here.seen == Seen::defined && here.mark == v.mark && !is_blind(c, v);
}

// A directory that has lost a version is refilled by whoever comes first, and that node may have
// missed the last run.
bool refills_directory(const Census& c) {
  return c.directory.answered && c.directory.version.number < newest(c).number;
}

// Has the storage inspected before the next boot, unless the guest runs or is in doubt anyway.
void keep_doubt(Version& v, const Census& c) {
  if (v.phase == Phase::changing) return;
  if (v.is_at_home()) {
    // What its home has instead is still to be inherited, and in doubt then.
    const auto [seen, mark] = found_on(c, v.home);
    if (is_active(seen) || (seen == Seen::defined && mark != v.mark)) return;
    if (v.home != NodeId::none) v.clear = NodeSet::of(v.home);
  }
  v.phase = Phase::interrupted;
}

// A definition with other disks is a reason to inspect the storage, which must outlast its removal.
bool removes_other_disks(const Census& c, const Version& v) {
  const Mark mark = found_on(c, c.node).mark;
  const bool may_be_later = is_clean(v) || (v.is_at_home() && is_new(v, mark));
  return c.occasion == Occasion::undefine && may_be_later && mark != Mark{} &&
         mark.disks != v.mark.disks && !is_blind(c, v);
}

// A silent node may have an earlier state of the same run under a higher stamp, if this node has
// lost its versions. Against that only the definition itself counts, found on the guest's home.
bool is_sole_evidence(const Census& c, const Version& v) {
  const bool counts = found_on(c, c.node).mark == v.mark || c.node == v.home;
  return c.occasion == Occasion::undefine && c.node == c.self && v.phase == Phase::interrupted &&
         counts && silent_peer(c) != NodeId::none && nodes_where(c, Seen::executing).empty();
}

// Where records were lost, a lower number proves nothing. So disks that the version has never seen
// count against it: anywhere if it was made of what was found, and otherwise in what was read on
// its home after the guest had ended there.
NodeId holder_of_unknown_disks(const Census& c, const Version& v) {
  const auto is_unknown = [&](const Mark& m) {
    return m != Mark{} && m.disks != v.mark.disks && !v.supersedes_disks(m);
  };
  const auto tells_of_its_end = [&](const Version& other) {
    return newest(c).is_at_home() && other.exists() && other.home == v.home &&
           other.phase == Phase::interrupted && other.number.amendment != 0 &&
           is_unknown(other.mark);
  };
  const bool has_no_past =
      v.number.stamp <= 1 && v.phase == Phase::interrupted && v.former[0] == Mark{};
  const bool is_home_silent = found_on(c, v.home).seen == Seen::unknown;
  if (is_home_silent && tells_of_its_end(c.directory.version)) return v.home;
  for (const NodeId n : c.nodes) {
    const Version& kept = c.kept[index(n)].version;
    if (is_home_silent && tells_of_its_end(kept)) return v.home;
    if (has_no_past && (is_unknown(found_on(c, n).mark) || is_unknown(kept.mark))) return n;
  }
  return NodeId::none;
}

std::pair<Reason, NodeId> veto_of(const Ruling& r, const Census& c) {
  const NodeId silent = c.has_directory ? NodeId::none : silent_peer(c);
  // Stamp 1 was made of whatever was found, and not of a guest that ran.
  const bool is_blank = r.current.number.stamp <= 1;
  if (c.has_directory && !c.directory.answered) return {Reason::admin_unreadable, NodeId::none};
  // Where no node has a version and no claim tells of a run, a deleted resource left the notice.
  const bool is_void = is_blank && !c.has_directory && silent == NodeId::none && !may_have_run(c);
  if (!is_void && newest(c).number < c.notice.number && c.notice.text != r.current.mark.text) {
    return {Reason::definition_outdated, c.notice.holder};
  }
  if (is_blank && may_have_run(c) && silent != NodeId::none && r.source != Source::nothing) {
    return {Reason::definition_outdated, silent};
  }
  // Somebody has started the guest since the start looked at that node.
  for (const NodeId n : nodes_where(c, Seen::executing)) {
    if (found_on(c, n).mark != r.current.mark) return {Reason::definition_outdated, n};
  }
  if (r.current.phase == Phase::changing) return {Reason::change_unconfirmed, r.current.home};
  if (const NodeId n = holder_of_unknown_disks(c, r.current); n != NodeId::none) {
    return {Reason::definition_outdated, n};
  }
  return {Reason::none, NodeId::none};
}

// Whether the guest may have run since the stop that is known here: a node does not answer, has
// other disks, or a store has lost what it had.
bool may_hide_a_run(const Census& c, const Version& v) {
  if (refills_directory(c) || (c.is_unconnected && !c.has_directory)) return true;
  for (const NodeId n : c.nodes) {
    const Kept& kept = c.kept[index(n)];
    const Mark mark = found_on(c, n).mark;
    if (!kept.answered || (!c.has_directory && !kept.version.exists())) return true;
    if (mark != Mark{} && mark.disks != v.mark.disks) return true;
  }
  return false;
}

void prepare_boot(Ruling& r, const Census& c) {
  Version& v = r.current;
  if (r.source == Source::nothing && c.file != Mark{}) {
    r.source = Source::file;
    v.mark = c.file;
    v.phase = may_have_run(c) ? Phase::interrupted : Phase::stopped;
  }
  std::tie(r.veto, r.holder) = veto_of(r, c);
  if (r.veto != Reason::none || r.source == Source::nothing) return;
  r.inspects_storage = !is_clean(v) || may_hide_a_run(c, v);
  r.restores_snapshots = true;
  v.snapshots_away = false;
  bring_home(v, c);
  // A boot that comes to nothing must not outrank a change on a node that is unreachable now.
  // Stamp 2 is no longer blank, and below that of any run.
  v.number = {std::max<std::uint64_t>(v.number.stamp, 2), v.number.amendment + 1};
}

// What is adopted now can lose against a later run, or against a version that one node has and the
// directory lacks. A start is about to boot the edit of a stopped guest, which settles that.
bool may_be_outranked(const Census& c) {
  const Version& v = newest(c);
  const bool boots_next =
      c.occasion == Occasion::boot || (!v.is_at_home() && c.claim.held_by(c.self));
  const bool may_miss_one = silent_peer(c) != NodeId::none || refills_directory(c);
  return is_blind(c, v) || (v.exists() && may_miss_one && !boots_next);
}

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
  const auto [seen, mark] = found_on(c, c.node);
  if (mark == Mark{}) return Standing::current;
  if (mark == r.current.mark) {
    const bool is_adopted = !is_active(seen) && mark != newest(c).mark;
    return is_adopted && may_be_outranked(c) ? Standing::edit : Standing::current;
  }
  const bool is_made_since = newest(c).clear.contains(c.node) && mark != newest(c).mark;
  return r.current.supersedes_text(mark) && !is_made_since ? Standing::leftover : Standing::edit;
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
  Ruling r{.current = known, .source = known.exists() ? Source::store : Source::nothing};
  if (is_active(found_on(c, c.node).seen)) {
    if (is_the_guest(c, known)) follow_guest(r, c);
  } else if (const NodeId heir = heir_of(c, known); heir != NodeId::none) {
    // Between a start's define and its create the domain is off, and has not been stopped.
    const bool is_due = c.occasion != Occasion::watch &&
                        (heir == c.node || c.occasion == Occasion::boot || c.claim.held_by(c.self));
    if (is_due) inherit(r, c, heir);
  } else if (has_new_snapshots(c, known)) {
    r.from = c.node;
    r.snapshots = Snapshots::both;
    ++r.current.number.amendment;
  }
  if (removes_other_disks(c, r.current)) {
    keep_doubt(r.current, c);
    if (r.current.phase == Phase::interrupted) ++r.current.number.amendment;
  }
  // Afterwards nothing else shows that the directory was behind. The number stays, so that this
  // outranks nothing; among equals the directory's copy counts.
  if (refills_directory(c)) keep_doubt(r.current, c);
  if (c.occasion == Occasion::boot) prepare_boot(r, c);
  r.standing = standing_of(r, c);
  const auto [seen, mark] = found_on(c, c.node);
  // A running domain that is defined with other disks loses its writes at the next boot.
  r.persists_as_found = is_active(seen) && mark.disks != r.current.mark.disks;
  r.stays_defined = is_sole_evidence(c, r.current);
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

bool needs_notice(const Census& c, bool is_change, NodeSet missed) {
  return !c.has_directory && is_change && !missed.without(c.self).empty();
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

}  // namespace xvm::definitions
