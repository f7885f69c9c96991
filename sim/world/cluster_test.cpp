#include "sim/world/cluster.hpp"
#include "sim/world/apply.hpp"
#include "sim/world/testing/pacemaker_world.hpp"

#include <gtest/gtest.h>

#include <memory>

namespace xvm::sim {

// --- cluster -------------------------------------------------------------------------------------

namespace {

constexpr NodeId a{0};
constexpr NodeId b{1};

struct TheManager : testing::Test {
  std::unique_ptr<Scratch> scratch = std::make_unique<Scratch>();
  std::unique_ptr<World21> world =
      std::make_unique<World21>(form<World21>(alike({.nodes = 2, .domains = 1}), *scratch));
  World21& w = *world;
  auto& run(NodeId n) { return w.domains[0].places[index(n)].runs[0]; }
  void end(NodeId n) {
    run(n).life = Life::ended;
    tell_end(At<World21>{w, 0, n, 0}, *scratch);
  }
  void boot_both() {
    end(a);
    end(b);
  }
};

TEST_F(TheManager, LaunchesBootOnTheNodesThatJoined) {
  EXPECT_EQ(run(a).method, rgm::Method::boot);
  EXPECT_EQ(run(b).life, Life::launched);
}

TEST_F(TheManager, LaunchesTheStartWhenBootIsOver) {
  boot_both();
  EXPECT_EQ(run(a).method, rgm::Method::start);
  EXPECT_EQ(run(b).life, Life::none);
}

TEST_F(TheManager, TellsAMethodWhereTheGroupIsBusy) {
  boot_both();
  const Facts facts = facts_for(w, 0, b);
  EXPECT_TRUE(facts.online.contains(a) && facts.methods.contains(a));
  EXPECT_EQ(facts.members, NodeSet::first(2));
  EXPECT_EQ(facts.on_off, OnOffSwitch::enabled);
}

TEST_F(TheManager, NamesTheTargetOfASwitchToTheStop) {
  boot_both();
  end(a);
  command(w, 0, rgm::Verb::switch_to, b, *scratch);
  EXPECT_EQ(run(a).method, rgm::Method::stop);
  EXPECT_EQ(facts_for(w, 0, a).target, b);
}

TEST_F(TheManager, KillsAMethodAndWaitsForItsEnd) {
  boot_both();
  run(a).life = Life::running;
  command(w, 0, rgm::Verb::quiesce_kill, NodeId::none, *scratch);
  EXPECT_TRUE(run(a).killed);
  EXPECT_EQ(run(a).life, Life::ended);
}

TEST_F(TheManager, KeepsOneTimerOfEachNameAndForgetsWhatIsCancelled) {
  const RgmActions<World21> asks{w, *scratch};
  const rgm::Timer timer{rgm::TimerName::pingpong, rgm::GroupId{0}, a, 0};
  const std::uint8_t before = w.domains[0].timer_count;
  asks(rgm::Arm{timer, 10});
  asks(rgm::Arm{timer, 20});
  EXPECT_EQ(w.domains[0].timer_count, before + 1);
  asks(rgm::Cancel{timer});
  EXPECT_EQ(w.domains[0].timer_count, before);
}

TEST_F(TheManager, LosesWhatRanOnAHostThatCrashes) {
  boot_both();
  crash_host(w, a, *scratch);
  EXPECT_EQ(run(a).life, Life::none);
  EXPECT_FALSE(w.hosts[0].up);
}

TEST_F(TheManager, LosesTheMasterWithItsNode) {
  boot_both();
  fence(w, a, *scratch);
  EXPECT_EQ(facts_for(w, 0, b).members, NodeSet::of(b));
  EXPECT_EQ(w.rgm.groups[0].master, NodeId::none);
}

}  // namespace

// --- membership pacemaker ------------------------------------------------------------------------

// How Corosync hears of hosts and of the network.

namespace {

struct Membership : PacemakerCluster {
  Membership() { start(); }
  bool is_quorate(unsigned side) { return w.pacemaker.parts[side].quorate; }
  void cut(NodeId from, NodeId to) { happen(Kind::cut, from, 0, index(to)); }
  void heal(NodeId from, NodeId to) { happen(Kind::heal, from, 0, index(to)); }
};

TEST_F(Membership, LosesANodeThatDiesWhenTheTokenIsOver) {
  happen(Kind::crash_host, c);
  EXPECT_TRUE(is_member(w, c));
  time_passes();
  EXPECT_FALSE(is_member(w, c));
  EXPECT_TRUE(can_fence(w, c));
}

TEST_F(Membership, CountsAFrozenNodeAsSilent) {
  happen(Kind::freeze_host, c);
  EXPECT_FALSE(in_touch(w, c));
  time_passes();
  EXPECT_TRUE(pacemaker::is_unclean(w.pacemaker, c));
}

TEST_F(Membership, FencesANodeWhoseCorosyncWasKilled) {
  happen(Kind::kill_corosync, c);
  time_passes();
  EXPECT_TRUE(can_fence(w, c));
  happen(Kind::fence, c);
  EXPECT_FALSE(w.hosts[2].up);
}

TEST_F(Membership, StaysUnsureOfANodeThatCannotBeFenced) {
  happen(Kind::fencing_fails, c);
  happen(Kind::crash_host, c);
  time_passes();
  happen(Kind::fence, c);
  EXPECT_TRUE(pacemaker::is_unclean(w.pacemaker, c));
}

TEST_F(Membership, LosesANodeThatBothOthersDoNotHear) {
  happen(Kind::isolate, c);
  EXPECT_EQ(w.parted, NodeSet::of(c));
  time_passes();
  EXPECT_TRUE(is_quorate(0) && !is_quorate(1));
  EXPECT_TRUE(in_touch(w, c));
}

TEST_F(Membership, HearsANodeThroughAnother) {
  cut(a, c);
  cut(c, a);
  EXPECT_TRUE(w.parted.empty());
  cut(b, c);
  EXPECT_EQ(w.parted, NodeSet::of(c));
}

TEST_F(Membership, IsWholeAgainWhenTheNetworkIs) {
  happen(Kind::isolate, c);
  time_passes();
  heal(b, c);
  EXPECT_EQ(w.parted, NodeSet::of(c));
  heal(c, b);
  EXPECT_TRUE(w.parted.empty());
  time_passes();
  EXPECT_EQ(members(), NodeSet::first(3));
}

TEST_F(Membership, HasTwoPartsAtMostAndCountsAThirdAsSilent) {
  happen(Kind::isolate, c);
  cut(a, b);
  EXPECT_EQ(active_members(w).size(), 2);
  time_passes();
  EXPECT_FALSE(is_quorate(0) || is_quorate(1));
}

TEST_F(Membership, TakesANodeBackThatBooted) {
  happen(Kind::crash_host, c);
  time_passes();
  happen(Kind::fence, c);
  happen(Kind::boot_host, c);
  EXPECT_TRUE(can_join(w, c));
  happen(Kind::join, c);
  EXPECT_TRUE(in_touch(w, c));
}

TEST_F(Membership, LetsANodeThatHearsNobodyJoinAlone) {
  happen(Kind::crash_host, c);
  time_passes();
  happen(Kind::fence, c);
  happen(Kind::isolate, c);
  happen(Kind::boot_host, c);
  happen(Kind::join, c);
  EXPECT_EQ(w.pacemaker.nodes[2].side, 1);
  EXPECT_FALSE(is_quorate(1));
}

TEST_F(Membership, KillsTheMethodsOfANodeThatStoodStillAndWasLeftOut) {
  order(pacemaker::Verb::disable);
  happen(Kind::fencing_fails, a);
  happen(Kind::freeze_host, a);
  time_passes();
  happen(Kind::thaw_host, a);
  EXPECT_EQ(run(a, Op::stop).life, Life::launched);
  happen(Kind::join, a);
  EXPECT_EQ(run(a, Op::stop).life, Life::none);
}

TEST_F(Membership, RemembersThatTheDeathOfALivingNodeWasConfirmed) {
  happen(Kind::fencing_fails, a);
  happen(Kind::isolate, a);
  time_passes();
  happen(Kind::declare_dead, a);
  EXPECT_TRUE(w.presumed_dead.contains(a));
  EXPECT_FALSE(is_member(w, a));
  EXPECT_TRUE(w.domains[0].places[0].by_hand.presumed_dead);
}

TEST_F(Membership, TakesAConfirmedNodeForDeadUntilTheOthersHearIt) {
  happen(Kind::fencing_fails, a);
  happen(Kind::isolate, a);
  time_passes();
  happen(Kind::declare_dead, a);
  happen(Kind::join, a);  // alone
  EXPECT_TRUE(w.presumed_dead.contains(a));
  heal(a, b);
  heal(b, a);
  EXPECT_FALSE(w.presumed_dead.contains(a));
}

}  // namespace

// --- fencing -------------------------------------------------------------------------------------

// Quorum under the Resource Group Manager: who of two parts of a cluster is fenced.

namespace {

constexpr NodeId c{2};

struct Quorum : testing::Test {
  explicit Quorum(unsigned nodes = 3)
      : world(std::make_unique<World33>(
            form<World33>(alike({.nodes = nodes, .domains = 1}), *scratch))) {}
  void happen(Kind kind, NodeId n) {
    apply(w, {kind, Choice::no_domain, n, 0, 0, 0, 0, 0}, *scratch);
  }
  NodeSet doomed() {
    NodeSet all;
    for (unsigned i = 0; i < w.node_count; ++i) {
      if (can_fence(w, node_at(i))) all = all.with(node_at(i));
    }
    return all;
  }

  std::unique_ptr<Scratch> scratch = std::make_unique<Scratch>();
  std::unique_ptr<World33> world;
  World33& w = *world;
};
struct QuorumOfTwo : Quorum {
  QuorumOfTwo() : Quorum(2) {}
};

TEST_F(Quorum, DoomsNobodyInAWholeCluster) { EXPECT_TRUE(doomed().empty()); }

TEST_F(Quorum, DoomsTheNodeThatIsCutOffAndNotTheMajority) {
  happen(Kind::isolate, a);
  EXPECT_EQ(doomed(), NodeSet::of(a));
}

TEST_F(Quorum, LeavesTheMajorityAloneWhenTheMinorityCannotBeFenced) {
  happen(Kind::fencing_fails, a);
  happen(Kind::isolate, a);
  EXPECT_TRUE(doomed().empty());
}

TEST_F(Quorum, DoesNotCountANodeThatStandsStill) {
  happen(Kind::freeze_host, c);
  happen(Kind::isolate, a);
  EXPECT_EQ(doomed(), NodeSet::first(3));
}

TEST_F(QuorumOfTwo, IsATieThatTheFasterOneWins) {
  happen(Kind::isolate, a);
  EXPECT_EQ(doomed(), NodeSet::first(2));
  happen(Kind::fence, b);
  EXPECT_TRUE(doomed().empty());
}

}  // namespace

}  // namespace xvm::sim
