// Whom a method under Pacemaker counts as a member: who must answer before a guest boots (R3).
//
//   counts_as_member({.is_proven_dead = true}) == false
#pragma once

#include "model/vocabulary/claim.hpp"
#include "model/vocabulary/method.hpp"

namespace xvm::node {

// Another node, as Pacemaker's status shows it.
struct PeerStatus {
  bool is_proven_dead = false;  // offline and clean: fenced, or stopped in order
  bool can_run_guest = true;
  bool is_online = false;   // and clean, and has joined: Pacemaker knows what runs there
  bool has_guest = false;   // it is active there, or an action for it runs
  bool is_unasked = false;  // nobody connects to it (peer_uri=none), or it never runs the guest
};

// Of a node that is not asked, Pacemaker's own probes and stops are the proof.
constexpr bool counts_as_member(const PeerStatus& p) {
  const bool is_proven_off = p.is_unasked && p.is_online && !p.has_guest;
  return !p.is_proven_dead && p.can_run_guest && !is_proven_off;
}

// Whether an action of Pacemaker only confirms a migration that has ended, by that claim. It then
// begins without the cluster's status, which costs more than all its other work. A copy on the
// source may be a stale one, which only the status tells, so there must be no emulator there.
constexpr bool confirms_migration(Method method, const Claim& claim, NodeId self,
                                  bool has_no_emulator) {
  if (claim.unsettled()) return false;
  if (method == Method::take_over) return claim.held_by(self) && claim.other != NodeId::none;
  return (method == Method::hand_over || method == Method::stop) && has_no_emulator &&
         claim.migrated_away_from(self);
}

// Of the answer by which a migration's copy is resumed. A target that is fenced later loses the
// copy, but one that leaves in order keeps it, and a new DC lets it leave in mid-migration.
inline constexpr int oldest_membership_s = 5;

}  // namespace xvm::node
