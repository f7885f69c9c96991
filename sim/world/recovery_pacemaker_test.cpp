// Why a domain legitimately executes nowhere under Pacemaker.
#include "sim/world/judge.hpp"

#include "sim/world/testing/pacemaker_world.hpp"

namespace xvm::sim {
namespace {

using pacemaker::Verb;

struct Recovering : PacemakerCluster {
  Recovering() {
    start();
    w.domains[0].exported = true;
  }
  void lose(NodeId n) {
    happen(Kind::fencing_fails, n);
    happen(Kind::crash_host, n);
    time_passes();
  }
};

TEST_F(Recovering, NamesWhatAnAdministratorOrdered) {
  order(Verb::unmanage);
  EXPECT_EQ(why_nowhere(w, 0), NoRecovery::unmanaged);
  order(Verb::disable);
  EXPECT_EQ(why_nowhere(w, 0), NoRecovery::disabled);
}

TEST_F(Recovering, WaitsForTheFencingOfTheNodeWhereItRan) {
  lose(a);
  EXPECT_EQ(why_nowhere(w, 0), NoRecovery::not_fenced);
}

TEST_F(Recovering, WaitsForACleanUpWhereSeveralNodesCouldNotStopIt) {
  for (const NodeId n : {a, b}) {
    pacemaker::Cell& cell = w.pacemaker.cells[0][index(n)];
    cell.role = pacemaker::Role::started;
    cell.failure = pacemaker::Failure::block;
  }
  EXPECT_EQ(why_nowhere(w, 0), NoRecovery::stop_failed);
}

TEST_F(Recovering, WaitsForTheFencingOfAMemberThatCouldNotStopIt) {
  w.pacemaker.cells[0][0].failure = pacemaker::Failure::fence;
  EXPECT_EQ(why_nowhere(w, 0), NoRecovery::not_fenced);
}

TEST_F(Recovering, StartsNothingOnAMemberThatCouldNotStopAnother) {
  w.pacemaker.cells[0][0].role = pacemaker::Role::stopped;
  w.pacemaker.cells[1][0].failure = pacemaker::Failure::fence;
  EXPECT_EQ(why_nowhere(w, 0), NoRecovery::not_fenced);
}

TEST_F(Recovering, NeedsAQuorum) {
  happen(Kind::crash_host, a);
  happen(Kind::crash_host, b);
  time_passes();
  order(Verb::confirm, a);
  order(Verb::confirm, b);
  EXPECT_EQ(why_nowhere(w, 0), NoRecovery::no_quorum);
}

TEST_F(Recovering, NeedsANodeThatIsNotBannedAndTakesResources) {
  order(Verb::ban, a);
  end(a, Op::migrate_to, 1);
  for (const NodeId n : {b, c}) order(Verb::ban, n);
  w.pacemaker.cells[0][0].role = pacemaker::Role::stopped;
  EXPECT_EQ(why_nowhere(w, 0), NoRecovery::banned);
  for (const NodeId n : {a, b, c}) order(Verb::standby, n);
  EXPECT_EQ(why_nowhere(w, 0), NoRecovery::no_member);
}

TEST_F(Recovering, NamesAStartThatFailedEverywhere) {
  for (auto& cell : w.pacemaker.cells[0]) {
    cell.role = pacemaker::Role::stopped;
    cell.start_failed = true;
  }
  EXPECT_EQ(why_nowhere(w, 0), NoRecovery::starts_failed_about);
}

TEST_F(Recovering, KeepsApartFromWhatFailedAndIsLeftAlone) {
  w.pacemaker.resources[0].config.colocations[0] = {-pacemaker::infinity, resource_at(0)};
  w.pacemaker.resources[0].config.colocation_count = 1;
  w.pacemaker.cells[0][0].absent = true;
  EXPECT_FALSE(colocations_allow(w, 0, a));
  EXPECT_TRUE(colocations_allow(w, 0, b));
}

// What must be with it may not run where it could: a fault of the other's is a fault of both.
TEST_F(Recovering, IsNotPlacedBecauseOfWhatFailedBesideIt) {
  w.pacemaker.cells[0][0].role = pacemaker::Role::stopped;
  w.pacemaker.plans[0][0].chosen = NodeId::none;
  EXPECT_EQ(why_nowhere(w, 0), NoRecovery::none);
  w.pacemaker.resources[0].config.colocations[0] = {-pacemaker::infinity, resource_at(1)};
  w.pacemaker.resources[0].config.colocation_count = 1;
  EXPECT_EQ(why_nowhere(w, 0), NoRecovery::affinity_forbids) << "nothing has failed";
  w.pacemaker.cells[0][1].start_failed = true;
  EXPECT_EQ(why_nowhere(w, 0), NoRecovery::starts_failed_about);
}

TEST_F(Recovering, SteersNothingThatIsUnmanagedOrCannotBeStopped) {
  EXPECT_TRUE(is_steered(w, 0));
  w.pacemaker.cells[0][0].failure = pacemaker::Failure::fence;
  EXPECT_FALSE(is_steered(w, 0));
  w.pacemaker.cells[0][0].failure = pacemaker::Failure::block;
  EXPECT_FALSE(is_steered(w, 0));
  w.pacemaker.cells[0][0].failure = pacemaker::Failure::none;
  order(Verb::unmanage);
  EXPECT_FALSE(is_steered(w, 0));
}

TEST_F(Recovering, LeavesADefinitionTooManyWhereNobodySteers) {
  w.domains[0].newest = {.epoch = 1, .state = ClaimState::held, .owner = a};
  EXPECT_EQ(leftover_of(w, 0, b), Leftover::none);
  order(Verb::unmanage);
  EXPECT_EQ(leftover_of(w, 0, b), Leftover::nobody_won);
}

TEST_F(Recovering, FindsNoReasonWhereThereIsNone) {
  EXPECT_EQ(why_nowhere(w, 0), NoRecovery::none);
  EXPECT_EQ(recovery_of(w, 0).executing, 0u);
}

}  // namespace
}  // namespace xvm::sim
