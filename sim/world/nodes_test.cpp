#include "sim/world/nodes.hpp"
#include "sim/world/cluster.hpp"
#include "sim/world/testing/booted_world.hpp"

#include <gtest/gtest.h>

#include <memory>

namespace xvm::sim {

// --- reach ---------------------------------------------------------------------------------------

namespace {

constexpr NodeId a{0};
constexpr NodeId b{1};
constexpr NodeId c{2};

struct Reach : testing::Test {
  std::unique_ptr<Scratch> scratch = std::make_unique<Scratch>();
  std::unique_ptr<World33> world =
      std::make_unique<World33>(form<World33>(alike({.nodes = 3, .domains = 1}), *scratch));
  World33& w = *world;
  void cut(NodeId from, NodeId to) { w.cut[index(from)] = w.cut[index(from)].with(to); }
};

TEST_F(Reach, IsWholeInANewCluster) {
  EXPECT_TRUE(awake(w, a) && talk(w, a, b) && in_touch(w, a));
  EXPECT_EQ(admin_service(w, a), Service::whole);
}

TEST_F(Reach, IsLostInOneDirection) {
  cut(a, b);
  EXPECT_FALSE(path(w, a, b));
  EXPECT_TRUE(path(w, b, a));
  EXPECT_FALSE(talk(w, a, b));
}

TEST_F(Reach, OfAHostThatStandsStillIsNone) {
  w.frozen = NodeSet::of(a);
  EXPECT_FALSE(awake(w, a));
  EXPECT_FALSE(in_touch(w, a));
}

TEST_F(Reach, OfTheFrameworkNeedsOneOtherMember) {
  cut(a, b);
  EXPECT_TRUE(in_touch(w, a));
  cut(c, a);
  EXPECT_FALSE(in_touch(w, a));
}

TEST_F(Reach, OfTheLastMemberNeedsNobody) {
  for (NodeId n : {b, c}) tell(w, rgm::NodeDied{n, rgm::Death::fenced}, *scratch);
  cut(a, b);
  EXPECT_TRUE(in_touch(w, a));
}

TEST_F(Reach, OfAdminDependsOnWhatHappenedToIt) {
  w.no_admin = NodeSet::of(b);
  EXPECT_EQ(admin_service(w, b), Service::none);
  w.admin = Admin::read_only;
  EXPECT_EQ(admin_service(w, a), Service::reads);
  w.admin = Admin::gone;
  EXPECT_EQ(admin_service(w, a), Service::errors);
}

}  // namespace

// --- nodes ---------------------------------------------------------------------------------------

// The fake nodes inside the world: memory anchors, what was done by hand, host-wide faults.

namespace {

using fakes::Ask;

struct Nodes : BootedWorld {
  ByHand& hand(NodeId n) { return d().places[index(n)].by_hand; }
  CallOutcome ask(NodeId n, Ask what) { return ask_node(*w_, d(), n, what).outcome; }
};

TEST_F(Nodes, RememberHowFarTheDomainExecuted) {
  const fakes::Memory before = d().furthest;
  ask(n1, Ask::suspend);
  ask(n1, Ask::resume);
  EXPECT_EQ(d().furthest.executed, before.executed + 1);
}

TEST_F(Nodes, BootWithANumberThatNoBootHadBefore) {
  ask(n1, Ask::destroy);
  ask(n2, Ask::create_transient);
  EXPECT_EQ(cell(n2).guest.memory.incarnation, 2u);
}

TEST_F(Nodes, TellACopyThatAnotherOneExecutedPast) {
  const fakes::DomainCell old = cell(n1);
  ask(n1, Ask::suspend);
  ask(n1, Ask::resume);
  set_cell(d(), n2, fakes::set_going(old));
  EXPECT_TRUE(d().places[1].ran_past);
}

TEST_F(Nodes, TakeNoAccountOfACopyThatSomebodyStartedByHand) {
  const fakes::Memory before = d().furthest;
  hand(n2).started = true;
  ask(n2, Ask::create_transient);
  EXPECT_EQ(d().furthest, before);
}

TEST_F(Nodes, ForgetWhatWasDoneByHandWithTheCopyThePauseAndTheDefinition) {
  hand(n1) = {.started = true, .suspended = true, .defined = true};
  ask(n1, Ask::destroy);
  EXPECT_EQ(hand(n1), (ByHand{.defined = true}));
  ask(n1, Ask::undefine);
  EXPECT_EQ(hand(n1), ByHand{});
}

TEST_F(Nodes, GiveAGuestItsNatureBackWhenItBoots) {
  d().places[0].cell.guest.behaviour = fakes::Behaviour::hung;
  ask(n1, Ask::guest_reboots);
  EXPECT_EQ(cell(n1).guest.behaviour, fakes::Behaviour::hung);  // the same emulator
  ask(n1, Ask::destroy);
  ask(n1, Ask::create);
  EXPECT_EQ(cell(n1).guest.behaviour, fakes::Behaviour::graceful);
}

TEST_F(Nodes, AgreeOnTheirHostAfterAFaultOfAllDomains) {
  strike_host(*w_, n1, Ask::crash_host);
  EXPECT_FALSE(w_->hosts[0].up);
  EXPECT_FALSE(fakes::active(cell(n1)));
}

TEST_F(Nodes, OfAFrozenHostHaveADaemonThatDoesNothing) {
  w_->frozen = NodeSet::of(n1);
  EXPECT_EQ(node_state(*w_, d(), n1).host.daemon, fakes::Daemon::frozen);
}

}  // namespace

}  // namespace xvm::sim
