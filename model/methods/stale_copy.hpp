// When the copy on this node is stale (R4). A node that was fenced without a reset
// returns with its guest, which has booted elsewhere meanwhile. Every write of that copy corrupts
// the disks, and a graceful shutdown would flush its old caches. So it is destroyed.
//
// A claim may be old or restored, and never suffices. Pacemaker must have the guest on the claim's
// node too, since the address of a renamed node may lead back to this one. And the caller must see
// the guest execute there, after it has seen the copy here.
#pragma once

#include "model/ports/cluster.hpp"
#include "model/vocabulary/method.hpp"

namespace xvm {

// Of two nodes that read different claims, the one that knows of a newer one keeps its copy.
constexpr bool may_be_stale(const Setting& setting, const Facts& facts, const Claim& claim) {
  const bool is_anothers =
      claim.state == ClaimState::held && claim.owner != setting.self && !claim.unsettled();
  return setting.engine == Engine::pacemaker && is_anothers && !is_behind(claim, setting) &&
         (facts.online & setting.nodes).contains(claim.owner);
}

}  // namespace xvm
