#include "model/methods/start_judgement.hpp"

#include <optional>

namespace xvm {
namespace {

using Verdict = std::optional<StartVerdict>;

constexpr StartVerdict refuse(Reason reason, NodeId node) {
  return {StartMove::refuse, reason, node};
}

// R3: every node that the claim names, and every member when no claim exists, must have answered.
Verdict demand_proof(const StartView& v, NodeSet others) {
  const NodeSet members = members_of(v.setting, v.facts);
  const bool ask_all =
      v.claim.state == ClaimState::none || is_behind(v.claim, v.setting) || v.setting.strict_peers;
  const NodeSet named = (v.claim.named() | v.suspects) & others;
  const NodeSet must = (ask_all ? others : named) & members;
  for (NodeId n : must) {
    if (v.survey.at(n) == Seen::unknown) return refuse(Reason::peer_not_proven, n);
  }
  // No member, yet it answers that it has a copy: its fencing has still to happen.
  for (NodeId n :
       v.survey.active() & others.without(nodes_in_reach(v.setting, v.facts, v.survey))) {
    return refuse(Reason::peer_not_proven, n);
  }
  return std::nullopt;
}

bool is_sound_copy(const StartView& v, NodeId n) {
  return v.survey.at(n) == Seen::executing && v.claim.state != ClaimState::condemned;
}

// The claim may be a stale reading from before the guest came back to that node. Only a link shows
// that it is the newest, so a copy that executes is condemned again first.
StartVerdict end_condemned_copy(const StartView& v, NodeId n) {
  const bool is_in_doubt = v.survey.at(n) == Seen::executing && !v.has_linked;
  return {is_in_doubt ? StartMove::condemn : StartMove::bring_down, Reason::none, n};
}

// R3: a copy on a member where the engine says the resource is offline is pulled here. It is
// condemned before it is touched, so that a start that dies half-way leaves it named.
Verdict fetch_copy(const StartView& v, NodeSet active) {
  for (NodeId n : active) {
    // Unreadable facts do not say "offline": unknown never brings a running copy down (R2).
    if (!v.facts.readable || v.facts.online.contains(n)) return refuse(Reason::online_elsewhere, n);
  }
  for (NodeId n : active) {
    if (v.claim.state == ClaimState::condemned && v.claim.owner == n)
      return end_condemned_copy(v, n);
  }
  // Of several copies the claimed one goes first: a claim that condemns another one names it no
  // longer, and a start that dies half-way would leave it to be booted past (R3).
  NodeId first = NodeId::none;
  for (NodeId n : active) {
    if (first == NodeId::none || v.claim.held_by(n)) first = n;
  }
  if (first == NodeId::none) return std::nullopt;
  const bool alive = v.setting.failover != FailoverType::normal && v.may_pull &&
                     active.size() == 1 && is_sound_copy(v, first);
  return StartVerdict{alive ? StartMove::pull : StartMove::condemn, Reason::none, first};
}

Verdict retire_leftovers(const StartView& v, NodeSet others) {
  // Also of a node that answers and is no member yet: it may join without hearing of our claim.
  for (NodeId n : v.survey.defined& others.without(v.unretired)) {
    if (v.survey.at(n) == Seen::defined) return StartVerdict{StartMove::retire, Reason::none, n};
  }
  return std::nullopt;
}

// The copy has come since Pacemaker looked, or this node last knew itself as the far end of a
// migration. The source may have run on past it, and a resume would write old data to the disks.
bool was_sent_here(const Setting& setting) {
  const Claim& known = setting.last_seen;
  return setting.was_absent || known.other == setting.self ||
         (known.state == ClaimState::condemned && known.owner == setting.self);
}

// A paused, incomplete or dead copy on this very node.
Verdict deal_with_own_copy(const StartView& v, Seen here) {
  const NodeId self = v.setting.self;
  const bool ours = v.claim.held_by(self);
  const bool is_condemned = v.claim.state == ClaimState::condemned && v.claim.owner == self;
  if (is_condemned || (ours && here == Seen::dead)) {
    return StartVerdict{StartMove::bring_down, Reason::none, self};
  }
  if (here == Seen::paused) {
    if (ours) {
      const Verdict leftover = retire_leftovers(v, v.setting.nodes.without(self));
      return leftover ? leftover : StartVerdict{StartMove::done, Reason::paused_tolerated, self};
    }
    if (v.claim.state == ClaimState::none && !was_sent_here(v.setting))
      return StartVerdict{StartMove::take, Reason::none, self};
  }
  return StartVerdict{StartMove::condemn, Reason::none, self};
}

// Unreadable facts do not say that the claim's owner is not being started right now. Of two starts,
// one of them on a node that was declared dead and goes on, each would replace the other's claim.
StartVerdict take_claim(const StartView& v) {
  const bool may_start_there =
      !v.facts.readable && v.claim.state == ClaimState::held && v.claim.owner != v.setting.self;
  if (may_start_there) return refuse(Reason::online_elsewhere, v.claim.owner);
  return {StartMove::take, Reason::none, v.setting.self};
}

// Migration, step 4: what a migration that failed left on its other end is a debt of this node,
// which executes the domain under its own claim (R4). One try: no start fails because of it.
Verdict clear_leftover(const StartView& v) {
  const NodeId other = v.claim.other;
  const Seen there = v.survey.at(other);
  if (!is_active(there) || there == Seen::executing || v.cleared.contains(other)) {
    return std::nullopt;
  }
  if (!members_of(v.setting, v.facts).contains(other)) return std::nullopt;
  return StartVerdict{StartMove::clear, Reason::none, other};
}

// A source whose guest came here has neither a copy nor a definition any more. Where one was found
// the migration had failed, and the guest never moved.
bool came_by_migration(const StartView& v) {
  const NodeId other = v.claim.other;
  if (other == NodeId::none || (v.unretired | v.cleared).contains(other)) return false;
  return v.survey.at(other) == Seen::absent || v.survey.at(other) == Seen::unknown;
}

// Section 4: the NO-OP start, and the tolerated guest. What is left elsewhere goes first (R9).
StartVerdict acknowledge(const StartView& v) {
  if (const Verdict verdict = clear_leftover(v)) return *verdict;
  const NodeSet others = v.setting.nodes.without(v.setting.self);
  if (const Verdict verdict = retire_leftovers(v, others)) return *verdict;
  return {StartMove::done, came_by_migration(v) ? Reason::migrated_here : Reason::already_running,
          v.setting.self};
}

}  // namespace

NodeSet members_of(const Setting& setting, const Facts& facts) {
  return facts.readable ? facts.members & setting.nodes : setting.nodes;
}

NodeSet nodes_in_reach(const Setting& setting, const Facts& facts, const Survey& survey) {
  NodeSet nodes = members_of(setting, facts);
  for (NodeId n : setting.nodes.without(nodes)) {
    if (setting.engine == Engine::pacemaker && survey.at(n) == Seen::dead) nodes = nodes.with(n);
  }
  return nodes;
}

bool leaves_nothing(const Survey& survey, NodeSet nodes) {
  for (NodeId n : nodes) {
    if (is_active(survey.at(n)) || survey.at(n) == Seen::defined) return false;
  }
  return true;
}

StartVerdict judge_start(const StartView& v) {
  const NodeId self = v.setting.self;
  const NodeSet others = v.setting.nodes.without(self);
  const Seen here = v.survey.at(self);
  if (here == Seen::unknown) return refuse(Reason::self_unknown, self);
  if (v.is_invalid && proves_inactive(here)) return refuse(Reason::invalid_domain, self);
  if (v.claim.unsettled()) return {StartMove::settle, Reason::none, NodeId::none};
  if (here == Seen::executing && v.claim.held_by(self)) return acknowledge(v);
  if (v.setting.method == Method::take_over && here != Seen::executing) {
    const bool waits = here == Seen::paused && v.claim.held_by(self);
    return waits ? StartVerdict{StartMove::done, Reason::paused_tolerated, self}
                 : refuse(Reason::nothing_arrived, self);
  }
  if (const Verdict verdict = demand_proof(v, others)) return *verdict;
  const NodeSet active = v.survey.active() & others & nodes_in_reach(v.setting, v.facts, v.survey);
  if (here == Seen::executing) {
    // Two copies: nobody's start may choose; the administrator is told.
    // R19: a claim that was lost no longer tells which copy a migration has left.
    for (NodeId n : active) {
      const bool is_left = v.setting.engine == Engine::pacemaker && is_left_behind(v.survey.at(n));
      if (!is_left) return refuse(Reason::overlap, n);
    }
    const bool stale = v.claim.state == ClaimState::condemned && v.claim.owner == self;
    return stale ? end_condemned_copy(v, self) : StartVerdict{StartMove::take, Reason::none, self};
  }
  // R8: memory that somebody saved may be the guest's newest, unless the claim went on since.
  for (NodeId n : v.survey.saved& members_of(v.setting, v.facts).with(self)) {
    const bool is_newest = v.claim.state == ClaimState::none || v.claim.owner == n;
    if (is_newest) return refuse(Reason::managed_save, n);
  }
  if (const Verdict verdict = fetch_copy(v, active)) return *verdict;
  if (is_active(here)) return *deal_with_own_copy(v, here);
  // R14: the last claim of a stop that was killed may be on its way, or be there and not seen yet.
  if (!v.claim.held_by(self) || !v.has_linked) return take_claim(v);
  if (const Verdict verdict = retire_leftovers(v, others)) return *verdict;
  return {StartMove::create, Reason::none, self};
}

}  // namespace xvm
