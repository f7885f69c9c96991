#include "model/definitions/heir.hpp"

#include "model/definitions/census_reading.hpp"

namespace xvm::definitions {
namespace {

bool may_have_left_home(const Census& c, const Version& v) {
  // A start on the home has linked a claim that tells nothing of the last run.
  const bool is_held = c.claim.held_by(v.home) && v.home != c.self && !is_blind(c, v);
  const bool is_released = c.claim.state == ClaimState::released && c.claim.owner == v.home;
  return v.snapshots_away && !is_held && !is_released && !is_active(found_on(c, v.home).seen);
}

bool holder_has_an_edit(const Census& c, const Version& v) {
  const auto [seen, mark] = found_on(c, c.self);
  return c.occasion != Occasion::boot && c.node == c.self && c.claim.held_by(c.self) &&
         seen == Seen::defined && is_new(v, mark) && mark.disks == v.mark.disks;
}

// A node without the directory, whose old version still calls it the home, gives no new stamp to a
// guest that migrates there. What changed afterwards may then be in its hypervisor alone.
// So may a change of the guest, where a second copy of it has made another node the home.
NodeId unnoticed_target(const Census& c, const Version& v) {
  if (!may_have_left_home(c, v)) return NodeId::none;
  if (found_on(c, v.home).seen == Seen::absent && holder_has_an_edit(c, v)) return c.self;
  for (const NodeId n : c.nodes) {
    const Version& old = c.kept[index(n)].version;
    const auto [seen, mark] = found_on(c, old.home);
    if (old.home == v.home || seen != Seen::defined || !is_new(v, mark)) continue;
    // With any other definition, that node's version is of a branch that the guest has left.
    const bool ran_there = old.is_at_home() && old.mark == v.mark;
    // It may have inherited an edit already, while it could not see this version.
    const bool is_inherited = old.phase == Phase::interrupted && old.mark == mark &&
                              old.supersedes_text(v.mark) && mark.disks == v.mark.disks;
    if (ran_there || is_inherited) return old.home;
  }
  return NodeId::none;
}

}  // namespace

NodeId heir_of(const Census& c, const Version& v) {
  NodeSet heirs = nodes_where(c, Seen::defined);
  if (!nodes_where(c, Seen::executing).empty()) return NodeId::none;
  if (nodes_where(c, Seen::paused).contains(c.claim.owner) && c.claim.held_by(c.claim.owner))
    return NodeId::none;
  if (v.is_at_home()) {
    // A claim that was rolled back can tell of a migration before this run.
    const bool has_migrated = v.snapshots_away && c.claim.migrated_away_from(v.home);
    // Other disks at home are the only trace of a change that died with the node.
    const bool is_spent = !c.claim.named().with(c.claim.owner).contains(v.home) &&
                          found_on(c, v.home).mark.disks == v.mark.disks;
    const bool has_left = is_blind(c, v) ? is_spent : has_migrated;
    return heirs.contains(v.home) && !has_left ? v.home : unnoticed_target(c, v);
  }
  if (is_blind(c, v)) return NodeId::none;
  if (!v.exists()) return heirs.contains(c.node) ? c.node : NodeId::none;
  if (!(c.claim.named() & nodes_where(c, Seen::unknown)).empty()) return NodeId::none;
  heirs = heirs & v.clear;
  // What keep_doubt made of a running version: its home is still to be asked, also for a commit.
  // An inherited version is amended, and its snapshots are away.
  const bool awaits_home =
      v.phase == Phase::interrupted && (v.number.amendment == 0 || !v.snapshots_away);
  for (const NodeId n : NodeSet(heirs)) {
    const Mark mark = found_on(c, n).mark;
    const bool is_last_run = awaits_home && n == v.home && v.clear.size() == 1 && mark != v.mark;
    if (!is_last_run && !is_new(v, mark)) heirs = heirs.without(n);
  }
  if (heirs.contains(c.self)) return c.self;
  return heirs.empty() ? NodeId::none : *heirs.begin();
}

}  // namespace xvm::definitions
