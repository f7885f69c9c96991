// What must hold of the decisions in clusters of up to 16 nodes, where no table can be enumerated:
// model/methods/*_test.cpp hold every combination of three nodes against written tables.
#include "proptests/testing/property.hpp"

#include "model/methods/reconcile_judgement.hpp"
#include "model/methods/start_judgement.hpp"

#include <numeric>
#include <ostream>

namespace xvm {

// A node as a start or reconcile sees it.
struct Sight {
  Seen seen = Seen::unknown;
  bool defined = false;  // beside an active copy
  bool saved = false;
  bool member = false;
  bool online = false;  // says the cluster manager
  friend constexpr bool operator==(const Sight&, const Sight&) = default;
};
void showValue(const Sight& s, std::ostream& out) {
  out << to_text(s.seen) << (s.defined ? " defined" : "") << (s.saved ? " saved" : "")
      << (s.member ? " member" : "") << (s.online ? " online" : "");
}

namespace {

using Sights = std::vector<Sight>;

Sight draw_sight(Dice& dice) {
  // Much of everything makes every start refuse at its first look.
  Sight s{dice.percent(70) ? Seen::absent : dice.any<Seen>()};
  s.defined = is_active(s.seen) && dice.coin();
  s.saved = s.seen == Seen::defined && dice.percent(10);
  s.member = dice.percent(90);
  s.online = dice.percent(5);
  return s;
}
rc::Gen<Sights> any_nodes() { return list_of(2, max_nodes, draw_sight); }

Claim draw_claim(Dice& dice, std::size_t nodes) {
  const Claim newest{.epoch = 7};
  const auto owner = static_cast<NodeId>(dice.below(nodes));
  const auto other = static_cast<NodeId>((index(owner) + 1 + dice.below(nodes - 1)) % nodes);
  switch (dice.any<ClaimState>()) {
    case ClaimState::none: return {};
    case ClaimState::post_copy: return moving_by_post_copy(newest, owner, other);
    case ClaimState::moving: return moving(newest, owner, other);
    case ClaimState::released: return released(newest, owner);
    case ClaimState::condemned: return condemned(newest, owner);
    case ClaimState::held: break;
  }
  if (dice.coin()) return held(newest, owner);
  return held_after_migration(newest, owner, other, dice.coin());
}

// All that a start or a reconcile knows, in one value.
struct Situation {
  Setting setting;
  Facts facts;
  Claim claim;
  Survey survey;
  bool may_pull = true;
  bool has_linked = true;

  Situation(const Sights& nodes, std::uint64_t seed) {
    Dice dice(seed);
    setting.method = dice.percent(80) ? Method::start : Method::take_over;
    setting.failover = dice.any<FailoverType>();
    setting.strict_peers = dice.percent(20);
    has_linked = dice.percent(80);
    setting.self = static_cast<NodeId>(dice.below(nodes.size()));
    facts.readable = dice.percent(95);
    claim = draw_claim(dice, nodes.size());
    for (std::size_t i = 0; i < nodes.size(); ++i) see(static_cast<NodeId>(i), nodes[i]);
  }
  void see(NodeId n, const Sight& s) {
    setting.nodes = setting.nodes.with(n);
    survey.seen[index(n)] = s.seen;
    if (s.defined || s.seen == Seen::defined) survey.defined = survey.defined.with(n);
    if (s.saved) survey.saved = survey.saved.with(n);
    if (s.member || n == setting.self) facts.members = facts.members.with(n);
    if (s.online && n != setting.self) facts.online = facts.online.with(n);
  }
  StartVerdict start() const {
    return judge_start({.setting = setting,
                        .facts = facts,
                        .claim = claim,
                        .survey = survey,
                        .may_pull = may_pull,
                        .unretired = {},
                        .has_linked = has_linked});
  }
  ReconcileVerdict reconcile() const {
    return judge_reconcile({.setting = setting,
                            .facts = facts,
                            .claim = claim,
                            .survey = survey,
                            .settle_spent = false,
                            .exported = false,
                            .tried = false});
  }
};

// --- nodes are but names -------------------------------------------------------------------------

using Names = std::array<NodeId, max_nodes>;

Names shuffled(std::size_t nodes, std::uint64_t seed) {
  Names names;
  for (std::size_t i = 0; i < max_nodes; ++i) names[i] = static_cast<NodeId>(i);
  Dice dice(seed);
  for (std::size_t i = nodes; i > 1; --i) std::swap(names[i - 1], names[dice.below(i)]);
  return names;
}
NodeId renamed(const Names& names, NodeId n) { return n == NodeId::none ? n : names[index(n)]; }
NodeSet renamed(const Names& names, NodeSet nodes) {
  NodeSet all;
  for (const NodeId n : nodes) all = all.with(names[index(n)]);
  return all;
}

Situation renamed(const Names& names, const Situation& s) {
  Situation other = s;
  other.setting.self = renamed(names, s.setting.self);
  other.setting.nodes = renamed(names, s.setting.nodes);
  other.facts.members = renamed(names, s.facts.members);
  other.facts.online = renamed(names, s.facts.online);
  other.claim.owner = renamed(names, s.claim.owner);
  other.claim.other = renamed(names, s.claim.other);
  other.survey.defined = renamed(names, s.survey.defined);
  other.survey.saved = renamed(names, s.survey.saved);
  for (const NodeId n : s.setting.nodes) {
    other.survey.seen[index(names[index(n)])] = s.survey.at(n);
  }
  return other;
}

// Of several nodes of which the same is to be said any may be named: so nodes are not compared.
TEST(AStart, DecidesTheSameWhateverTheOrderOfTheNodeList) {
  EXPECT_TRUE(holds(20'000, [] {
    const Sights nodes = *any_nodes();
    RC_PRE(nodes.size() > 1);
    const Situation s(nodes, *any_seed());
    const Names names = shuffled(nodes.size(), *any_seed());
    const StartVerdict said = s.start();
    const StartVerdict again = renamed(names, s).start();
    RC_ASSERT(to_text(said.move) == to_text(again.move));
    RC_ASSERT(to_text(said.reason) == to_text(again.reason));
  }));
}

TEST(AReconcile, DecidesTheSameWhateverTheOrderOfTheNodeList) {
  EXPECT_TRUE(holds(20'000, [] {
    const Sights nodes = *any_nodes();
    RC_PRE(nodes.size() > 1);
    const Situation s(nodes, *any_seed());
    const Names names = shuffled(nodes.size(), *any_seed());
    const ReconcileVerdict said = s.reconcile();
    const ReconcileVerdict again = renamed(names, s).reconcile();
    RC_ASSERT(to_text(said.move) == to_text(again.move));
    RC_ASSERT(to_text(said.reason) == to_text(again.reason));
  }));
}

TEST(AStart, TakesNoNoticeOfANodeThatHasNothing) {
  EXPECT_TRUE(holds(20'000, [] {
    const Sights nodes = *any_nodes();
    RC_PRE(nodes.size() > 1 && nodes.size() < max_nodes);
    Situation s(nodes, *any_seed());
    const StartVerdict said = s.start();
    s.see(static_cast<NodeId>(nodes.size()), {.seen = Seen::absent, .member = true});
    RC_ASSERT(s.start() == said);
  }));
}

// A peer that says "nothing here" instead of nothing at all can only help (R3).
TEST(AStart, IsNeverRefusedBecauseASilentNodeProvesInactive) {
  int went_on = 0;
  EXPECT_TRUE(holds(20'000, [&went_on] {
    const Sights nodes = *any_nodes();
    RC_PRE(nodes.size() > 1);
    Situation s(nodes, *any_seed());
    const auto n = static_cast<NodeId>(*any_seed() % nodes.size());
    s.see(n, {.seen = Seen::unknown, .member = nodes[index(n)].member});
    if (s.start().move == StartMove::refuse) return;
    ++went_on;
    s.see(n, {.seen = Seen::absent, .member = nodes[index(n)].member});
    RC_ASSERT(s.start().move != StartMove::refuse);
  }));
  EXPECT_GT(went_on, 0);
}

// --- a start in a cluster that does as it is told ------------------------------------------------

class Obedient {
 public:
  explicit Obedient(Situation situation) : s_(std::move(situation)) {}

  // The moves of one start until it ends.
  StartVerdict go() {
    const int before = executing();
    for (unsigned moves = 0;; ++moves) {
      // Each node may need all three of condemn, bring down and retire.
      RC_ASSERT(moves <= 3u * static_cast<unsigned>(s_.setting.nodes.size()) + 4u);
      const StartVerdict said = s_.start();
      if (said.move == StartMove::refuse || said.move == StartMove::done) return said;
      carry_out(said);
      RC_ASSERT(executing() <= std::max(1, before));  // S1
    }
  }
  int executing() const {
    int count = 0;
    for (const NodeId n : s_.setting.nodes) count += s_.survey.at(n) == Seen::executing ? 1 : 0;
    return count;
  }

 private:
  void set(NodeId n, Seen seen) {
    s_.survey.seen[index(n)] = seen;
    const bool is_defined = seen != Seen::absent;
    s_.survey.defined = is_defined ? s_.survey.defined.with(n) : s_.survey.defined.without(n);
  }
  void settle() {
    const Claim claim = s_.claim;
    const bool arrived = s_.survey.at(claim.other) == Seen::executing;
    const NodeId owner = arrived ? claim.other : claim.owner;
    const NodeId other = arrived ? claim.owner : claim.other;
    set(other, Seen::absent);
    s_.claim = held_after_migration(claim, owner, other, false);
  }
  void carry_out(const StartVerdict& said) {
    const NodeId self = s_.setting.self;
    if (said.move == StartMove::take || said.move == StartMove::condemn) s_.has_linked = true;
    switch (said.move) {
      case StartMove::take:
        s_.claim = s_.claim.held_by(self) ? renewed(s_.claim) : held(s_.claim, self);
        return;
      case StartMove::condemn: s_.claim = condemned(s_.claim, said.node); return;
      case StartMove::bring_down:
      case StartMove::clear:
        return set(said.node, s_.survey.defined.contains(said.node) ? Seen::defined : Seen::absent);
      case StartMove::retire: return set(said.node, Seen::absent);
      case StartMove::create: return set(self, Seen::executing);
      case StartMove::settle: return settle();
      case StartMove::pull:
        set(said.node, Seen::absent);
        set(self, Seen::executing);
        s_.claim = held_after_migration(s_.claim, self, said.node, false);
        return;
      case StartMove::refuse:
      case StartMove::done: return;
    }
  }

  Situation s_;
};

// A start that looks again and again comes to an end, and never makes two copies of one (S1).
TEST(AStart, EndsWithOneCopyWhenEverythingItOrdersIsDone) {
  int started = 0;
  EXPECT_TRUE(holds(20'000, [&started] {
    const Sights nodes = *any_nodes();
    RC_PRE(nodes.size() > 1);
    Obedient cluster(Situation(nodes, *any_seed()));
    const int before = cluster.executing();
    const StartVerdict end = cluster.go();
    if (end.move == StartMove::refuse) return;
    ++started;
    // Who finds his copy paused on purpose touches no other.
    const int expected = end.reason == Reason::paused_tolerated ? before : 1;
    RC_ASSERT(before > 1 || cluster.executing() == expected);
  }));
  EXPECT_GT(started, 0);
}

}  // namespace
}  // namespace xvm
