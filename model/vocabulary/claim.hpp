// Who owns the domain. A claim is immutable and has an epoch of its own; the newest readable epoch
// counts. Claims are the NO-OP flags of the 2008 design (section 7), made safe.
//
//   Claim c = moving(newest, source, target);        // epoch = newest.epoch + 1
//   Claim d = held_after_migration(c, target, source, /*resume_owed=*/true);
#pragma once

#include "model/vocabulary/enum_text.hpp"

#include <bit>
#include <cstdint>

namespace xvm {

// --- node ----------------------------------------------------------------------------------------

// Nodes as small numbers. A node is its position in the resource's node list (0..15); the driver
// alone knows host names. NodeSet is a set of such positions.
//
//   NodeSet members{0b011};
//   members.contains(NodeId{1});          // true
//   for (NodeId n : members.without(self)) ...

// The project goal of 2008 speaks of clusters of up to 16 nodes.
inline constexpr unsigned max_nodes = 16;

enum class NodeId : std::uint8_t { none = 0xff };

constexpr unsigned index(NodeId node) { return static_cast<unsigned>(node); }

class NodeSet {
 public:
  constexpr NodeSet() = default;
  constexpr explicit NodeSet(std::uint16_t bits) : bits_(bits) {}
  static constexpr NodeSet of(NodeId node) { return NodeSet{}.with(node); }
  static constexpr NodeSet first(unsigned count) {
    return NodeSet{static_cast<std::uint16_t>((1u << count) - 1u)};
  }

  constexpr bool contains(NodeId n) const {
    return index(n) < max_nodes && (bits_ >> index(n) & 1);
  }
  constexpr bool empty() const { return bits_ == 0; }
  constexpr int size() const { return std::popcount(bits_); }
  constexpr std::uint16_t bits() const { return bits_; }
  constexpr NodeSet with(NodeId n) const { return NodeSet(bits_ | bit(n)); }
  constexpr NodeSet without(NodeId n) const {
    return NodeSet(static_cast<std::uint16_t>(bits_ & ~bit(n)));
  }
  constexpr NodeSet without(NodeSet o) const {
    return NodeSet(static_cast<std::uint16_t>(bits_ & ~o.bits_));
  }
  friend constexpr NodeSet operator&(NodeSet a, NodeSet b) { return NodeSet(a.bits_ & b.bits_); }
  friend constexpr NodeSet operator|(NodeSet a, NodeSet b) { return NodeSet(a.bits_ | b.bits_); }
  friend constexpr bool operator==(NodeSet, NodeSet) = default;

  class Iterator {
   public:
    constexpr explicit Iterator(std::uint16_t rest) : rest_(rest) {}
    constexpr NodeId operator*() const { return static_cast<NodeId>(std::countr_zero(rest_)); }
    constexpr Iterator& operator++() {
      rest_ = static_cast<std::uint16_t>(rest_ & (rest_ - 1));
      return *this;
    }
    friend constexpr bool operator==(Iterator, Iterator) = default;

   private:
    std::uint16_t rest_;
  };
  constexpr Iterator begin() const { return Iterator(bits_); }
  constexpr Iterator end() const { return Iterator(0); }

 private:
  static constexpr std::uint16_t bit(NodeId n) {
    return index(n) < max_nodes ? static_cast<std::uint16_t>(1u << index(n)) : 0;
  }
  std::uint16_t bits_ = 0;
};

// --- claim ---------------------------------------------------------------------------------------

enum class ClaimState : std::uint8_t {
  none,       // no claim was ever linked for this domain
  held,       // owner holds the domain; `other` is set when a migration with `other` led here
  moving,     // a migration runs from owner to other
  released,   // owner wrote: not active on my node any more
  condemned,  // owner's copy must be brought down and proven gone, then the domain boots anew
  post_copy,  // moving, with no way back: the guest may run at other before its memory is there
};

constexpr bool is_migration(ClaimState state) {
  return state == ClaimState::moving || state == ClaimState::post_copy;
}

struct Claim {
  std::uint32_t epoch = 0;  // 0 only with ClaimState::none; else 1.. without gaps
  ClaimState state = ClaimState::none;
  NodeId owner = NodeId::none;
  NodeId other = NodeId::none;  // the far end of a migration
  bool resume_owed = false;     // held only: owner's copy is paused and must be resumed

  friend constexpr bool operator==(const Claim&, const Claim&) = default;

  constexpr bool is_moving() const { return is_migration(state); }
  constexpr bool held_by(NodeId n) const { return state == ClaimState::held && owner == n; }
  constexpr bool moving_from(NodeId n) const { return is_moving() && owner == n; }
  constexpr bool involves(NodeId n) const { return owner == n || other == n; }
  // Section 5, R15: a migration that started on `n` ended with somebody else holding the domain.
  constexpr bool migrated_away_from(NodeId n) const {
    return state == ClaimState::held && owner != n && other == n;
  }
  // A migration is unfinished: it must be settled before anything else is decided.
  constexpr bool unsettled() const {
    return is_moving() || (state == ClaimState::held && resume_owed);
  }
  // R3: the nodes that must be proven inactive before the domain is created anywhere else.
  constexpr NodeSet named() const {
    switch (state) {
      case ClaimState::none:
      case ClaimState::released: return NodeSet{};
      case ClaimState::held:
        return NodeSet::of(owner) | (resume_owed ? NodeSet::of(other) : NodeSet{});
      case ClaimState::moving:
      case ClaimState::post_copy: return NodeSet::of(owner).with(other);
      case ClaimState::condemned: return NodeSet::of(owner);
    }
    return NodeSet{};
  }
};

// Claim arithmetic: every successor has exactly the next epoch (R4: no two claims share an epoch).
constexpr Claim held(const Claim& newest, NodeId owner) {
  return {newest.epoch + 1, ClaimState::held, owner, NodeId::none, false};
}
// The owner's own claim once more: what a killed method of its node still has on its way has lost.
constexpr Claim renewed(Claim own) {
  ++own.epoch;
  return own;
}
constexpr Claim moving(const Claim& newest, NodeId source, NodeId target) {
  return {newest.epoch + 1, ClaimState::moving, source, target, false};
}
constexpr Claim moving_by_post_copy(const Claim& newest, NodeId source, NodeId target) {
  return {newest.epoch + 1, ClaimState::post_copy, source, target, false};
}
constexpr Claim held_after_migration(const Claim& newest, NodeId owner, NodeId other, bool owed) {
  return {newest.epoch + 1, ClaimState::held, owner, other, owed};
}
constexpr Claim released(const Claim& newest, NodeId by) {
  return {newest.epoch + 1, ClaimState::released, by, NodeId::none, false};
}
constexpr Claim condemned(const Claim& newest, NodeId copy_on) {
  return {newest.epoch + 1, ClaimState::condemned, copy_on, NodeId::none, false};
}

}  // namespace xvm
