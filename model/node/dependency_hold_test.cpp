#include "model/node/dependency_hold.hpp"

#include <gmock/gmock.h>

#include <array>
#include <vector>

namespace xvm::node {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

// db is held on the first node, beside its address and another guest. app is on the second.
struct HeldWithDependencies : testing::Test {
  enum : std::size_t { fs, db, ip, app, other };

  std::vector<std::size_t> held_after_revision() {
    revise_holds({r, dependencies});
    std::vector<std::size_t> held;
    for (std::size_t i = 0; i < r.size(); ++i) {
      if (is_set_by_us(r[i].hold)) held.push_back(i);
    }
    return held;
  }

  std::array<ClusterResource, 5> r{
      {{.nodes = 7, .place = Place::member, .planned = Planned::leave, .stops_on = 1},
       {.hold = Hold::retry,
        .is_guest = true,
        .nodes = 1,
        .place = Place::member,
        .is_settled = true,
        .planned = Planned::migrate},
       {.nodes = 1, .place = Place::member},
       {.is_guest = true, .nodes = 2, .place = Place::member},
       {.is_guest = true, .nodes = 1, .place = Place::member}}};
  std::array<Dependency, 5> dependencies{{{db, fs, Tie::colocation},
                                          {app, fs, Tie::colocation},
                                          {other, fs, Tie::colocation},
                                          {ip, db, Tie::colocation},
                                          {app, db, Tie::order}}};
};

TEST_F(HeldWithDependencies, HoldsALaterGuestOnAnotherNodeOnlyUntilItIsSettled) {
  r[db].is_settled = false;
  EXPECT_THAT(held_after_revision(), ElementsAre(fs, db, ip, app));
  r[db].is_settled = true;
  EXPECT_THAT(held_after_revision(), ElementsAre(fs, db, ip));
}

// Only `xvm leave` knows that its node will stop. The other nodes would undo its release.
TEST_F(HeldWithDependencies, HoldsALaterGuestOnALeavingNodeUntilTheProbe) {
  r[db] = {.hold = Hold::retry, .is_guest = true, .is_unprobed = true};
  r[app].node_will_stop = true;
  EXPECT_THAT(held_after_revision(), testing::Contains(app));
}

TEST_F(HeldWithDependencies, HoldsForAnOptionalOrderOnlyWhatFollowsAMigration) {
  dependencies.back().tie = Tie::optional_order;
  r[db].is_settled = false;
  EXPECT_THAT(held_after_revision(), ElementsAre(fs, db, ip));
  r[db].is_migrating = true;
  EXPECT_THAT(held_after_revision(), ElementsAre(fs, db, ip, app));
  r[db].hold = Hold::none;
  r[app].hold = Hold::retry;
  EXPECT_THAT(held_after_revision(), ElementsAre(fs, app));
}

TEST_F(HeldWithDependencies, BeginsAlthoughItsStorageIsToStartOnAnotherNodeAndThenGivesWay) {
  r[fs] = {.nodes = 3, .place = Place::member, .planned = Planned::other};
  EXPECT_TRUE(gives_way({r, dependencies}, db));
  EXPECT_EQ(find_obstacle_to_new_hold({r, dependencies}, db).cost, HoldCost::none);
  r[fs] = {.nodes = 3, .place = Place::member, .planned = Planned::other, .stops_on = 1};
  EXPECT_EQ(find_obstacle_to_new_hold({r, dependencies}, db).cost, HoldCost::blocks);
}

TEST_F(HeldWithDependencies, HoldsAStoppedAddressOnlyWhileItCouldNotStart) {
  r[ip].nodes = 0;
  r[db].is_settled = false;
  r[db].is_migrating = true;
  EXPECT_THAT(held_after_revision(), ElementsAre(fs, db, ip, app));
  r[db].is_migrating = false;
  EXPECT_THAT(held_after_revision(), ElementsAre(fs, db, app));
}

TEST_F(HeldWithDependencies, KeepsHoldingWhatIsBlockedAlthoughItSeemsStopped) {
  r[ip] = {.hold = Hold::dependency, .stays_unmanaged = true};
  EXPECT_THAT(held_after_revision(), ElementsAre(fs, db, ip));
  r[ip].stays_unmanaged = false;
  EXPECT_THAT(held_after_revision(), ElementsAre(fs, db));
}

TEST_F(HeldWithDependencies, KeepsTheLastInstanceOfItsStorageHeldWhileAStopCouldBlock) {
  r[fs] = {.hold = Hold::dependency, .nodes = r[db].nodes};
  r[db].hold = Hold::none;
  r[db].has_refused = true;
  EXPECT_THAT(held_after_revision(), ElementsAre(fs));
  r[fs].node_will_stop = true;
  EXPECT_THAT(held_after_revision(), ElementsAre());
}

TEST_F(HeldWithDependencies, StartsNoStorageForAGuestWhoseNextStopCouldBlock) {
  r[fs] = {.hold = Hold::dependency};
  r[db] = {.is_guest = true, .has_refused = true};
  EXPECT_THAT(held_after_revision(), ElementsAre(fs));
  r[db].has_refused = false;
  EXPECT_THAT(held_after_revision(), ElementsAre());
}

TEST_F(HeldWithDependencies, HoldsStorageThatIsBeingProbed) {
  r[fs] = {.is_unprobed = true, .planned = Planned::other};
  EXPECT_THAT(held_after_revision(), ElementsAre(fs, db, ip));
}

TEST_F(HeldWithDependencies, HoldsAnEarlierGuestWithItsAddressAndSettlesItsMigration) {
  r[db].hold = Hold::none;
  r[db].is_migrating = true;
  begin_hold({r, dependencies}, app, HoldCause::failed_migration);
  EXPECT_EQ(r[db].hold, Hold::retry);
  r[db].hold = Hold::none;
  r[db].is_migrating = false;
  EXPECT_THAT(held_after_revision(), ElementsAre(fs, db, ip, app));
  EXPECT_EQ(r[db].hold, Hold::dependency);
}

TEST_F(HeldWithDependencies, KeepsNothingDownThatIsInTheMiddleOfItsOwnHold) {
  r[app] = {.is_guest = true, .would_run = true, .runs_if_held = false};
  EXPECT_EQ(find_obstacle({r, dependencies}, db).cost, HoldCost::keeps_down);
  r[app].hold = Hold::retry;
  EXPECT_EQ(find_obstacle({r, dependencies}, db).cost, HoldCost::none);
}

TEST_F(HeldWithDependencies, EndsAllHoldsAtOnceThatKeepStorageFromBeingRecovered) {
  r[other] = r[db];
  r[fs].is_failed = true;
  EXPECT_THAT(held_after_revision(), IsEmpty());
}

TEST_F(HeldWithDependencies, EndsBeforeANodeStopsButNotWhileItDoes) {
  r[fs].node_stops = true;
  EXPECT_THAT(held_after_revision(), ElementsAre(fs, db, ip));
  r[fs].node_stops = false;
  r[fs].node_will_stop = true;
  EXPECT_THAT(held_after_revision(), IsEmpty());
}

TEST_F(HeldWithDependencies, KeepsStorageWhileARefusedStopBlocksItsGuest) {
  r[fs] = {.hold = Hold::dependency, .nodes = 7};
  r[db].hold = Hold::none;
  r[db].has_refused = r[db].stays_unmanaged = true;
  EXPECT_THAT(held_after_revision(), ElementsAre(fs));
}

TEST_F(HeldWithDependencies, LeavesWhatAnAdministratorHasUnmanaged) {
  r[fs].hold = Hold::foreign;
  EXPECT_THAT(held_after_revision(), ElementsAre(db, ip));
}

TEST_F(HeldWithDependencies, KeepsStorageUnderAGuestInMaintenanceUntilTheStandbyEnds) {
  r[fs] = {.hold = Hold::dependency, .nodes = 7, .place = Place::member};
  r[db].hold = Hold::none;
  r[db].stays_unmanaged = true;
  revise_holds({r, dependencies, r[db].nodes});
  EXPECT_EQ(r[fs].hold, Hold::dependency);
  EXPECT_THAT(held_after_revision(), IsEmpty());
}

TEST_F(HeldWithDependencies, HoldsOnlyTheStorageOfAnUnmanagedGuestWhoseStopIsRefused) {
  r[db].hold = Hold::foreign;
  begin_hold({r, dependencies}, db, HoldCause::refused_stop);
  EXPECT_EQ(r[db].hold, Hold::foreign);
  EXPECT_EQ(r[fs].hold, Hold::dependency);
  EXPECT_EQ(r[ip].hold, Hold::none);
}

// The second guest has no tie to the held one, and would be shut down by that hold.
struct Bystander : testing::Test {
  std::array<ClusterResource, 2> r{
      {{.hold = Hold::retry, .is_guest = true, .nodes = 1, .place = Place::member},
       {.is_guest = true, .nodes = 2, .place = Place::member, .stops_if_held = true}}};
  const DependencyGraph graph{r, {}};
};

TEST_F(Bystander, IsHeldUntilTheLastHoldEnds) {
  ASSERT_TRUE(is_bystander(graph, 1, false));
  hold_bystander(graph, 1);
  EXPECT_EQ(find_obstacle(graph, 0).cost, HoldCost::none);
  revise_holds(graph);
  EXPECT_EQ(r[1].hold, Hold::dependency);
  end_hold(graph, 0);
  revise_holds(graph);
  EXPECT_EQ(r[1].hold, Hold::none);
}

TEST_F(Bystander, IsReleasedWhenPacemakerHasWorkForIt) {
  const ClusterResource idle = r[1];
  for (const auto flag : {&ClusterResource::is_failed, &ClusterResource::is_disabled,
                          &ClusterResource::node_will_stop}) {
    r[1] = idle;
    hold_bystander(graph, 1);
    r[1].*flag = true;
    revise_holds(graph);
    EXPECT_EQ(r[1].hold, Hold::none);
  }
}

TEST_F(Bystander, GetsAHoldOfItsOwnInTheMiddleOfAMigration) {
  r[1].planned = Planned::migrate;
  EXPECT_FALSE(is_bystander(graph, 1, false));
  r[1].is_migrating = true;
  ASSERT_TRUE(is_bystander(graph, 1, false));
  hold_bystander(graph, 1);
  EXPECT_EQ(r[1].hold, Hold::retry);
}

TEST_F(Bystander, IsNoneWhereItMayBeMakingRoom) { EXPECT_FALSE(is_bystander(graph, 1, true)); }

TEST(NewHold, WithoutItsAddressIsTakenOnlyIfARebootIsWorse) {
  using enum HoldVerdict;
  constexpr HoldCost cost = HoldCost::keeps_down;
  EXPECT_EQ(judge_new_hold({.cost = cost}), none);
  EXPECT_EQ(judge_new_hold({.cost = cost, .is_source = true}), probe_target);
  EXPECT_EQ(judge_new_hold({.cost = cost, .has_untried_target = true}), hold_and_pin);
  EXPECT_EQ(judge_new_hold(
                {.cost = cost, .constraint = Constraint::temporary, .has_untried_target = true}),
            none);
  EXPECT_EQ(
      judge_new_hold({.cause = HoldCause::refused_stop, .cost = cost, .has_untried_target = true}),
      none);
  EXPECT_EQ(judge_new_hold({.reason = Reason::nowhere_else, .cost = cost}), hold);
  EXPECT_EQ(judge_new_hold({.reason = Reason::self_unknown, .cost = cost}), hold);
  EXPECT_EQ(judge_new_hold({.cause = HoldCause::cancellation, .cost = cost}), hold);
  EXPECT_EQ(judge_new_hold({.cost = cost, .constraint = Constraint::ours, .is_drained = false}),
            hold);
}

TEST(NewHold, ThatBlocksIsTakenOnceForAGuestThatHasNotTriedToMigrate) {
  HoldRequest request{.cause = HoldCause::refused_stop, .cost = HoldCost::blocks};
  EXPECT_EQ(judge_new_hold(request), HoldVerdict::none);
  request.has_failed_migration = false;
  EXPECT_EQ(judge_new_hold(request), HoldVerdict::hold);
  request.planned = Planned::other;
  EXPECT_EQ(judge_new_hold(request), HoldVerdict::none);
}

TEST_F(HeldWithDependencies, OnlyDelaysTheStopOfANeighbourThatSeemsToHaveFailed) {
  dependencies.back().tie = Tie::colocation;
  r[app].is_failed = true;
  EXPECT_EQ(find_obstacle_to_new_hold({r, dependencies}, db).cost, HoldCost::delays_stop);
  r[fs].is_failed = true;
  EXPECT_EQ(find_obstacle_to_new_hold({r, dependencies}, db).cost, HoldCost::blocks);
}

TEST(NewHold, ThatDelaysAStopIsTakenOnceMoreAfterAFailedMigration) {
  EXPECT_EQ(judge_new_hold({.cost = HoldCost::blocks, .has_untried_target = true}),
            HoldVerdict::none);
  HoldRequest request{.cost = HoldCost::delays_stop, .has_untried_target = true};
  EXPECT_EQ(judge_new_hold(request), HoldVerdict::hold_and_pin);
  request.constraint = Constraint::temporary;
  EXPECT_EQ(judge_new_hold(request), HoldVerdict::none);
}

TEST_F(HeldWithDependencies, IsPartialWhileANeededGuestIsDown) {
  r[app].hold = Hold::retry;
  r[app].is_settled = true;
  r[db] = {.is_guest = true, .nodes = 1, .place = Place::member, .is_failed = true};
  EXPECT_EQ(find_obstacle_to_new_hold({r, dependencies}, app).cost, HoldCost::is_partial);
  r[db] = {.hold = Hold::dependency, .is_guest = true};
  EXPECT_EQ(find_obstacle_to_new_hold({r, dependencies}, app).cost, HoldCost::is_partial);
  dependencies.back().tie = Tie::optional_order;
  EXPECT_EQ(find_obstacle_to_new_hold({r, dependencies}, app).cost, HoldCost::none);
}

TEST(NewHold, ThatIsPartialIsTakenOnlyByAControllerOrToPreventAKill) {
  using enum HoldCause;
  HoldRequest request{.cost = HoldCost::is_partial, .is_drained = false};
  for (const HoldCause cause : {failed_migration, refused_stop, arrival}) {
    request.cause = cause;
    EXPECT_EQ(judge_new_hold(request), HoldVerdict::none);
  }
  for (const HoldCause cause : {interruption, cancellation}) {
    request.cause = cause;
    EXPECT_EQ(judge_new_hold(request), HoldVerdict::hold);
  }
  EXPECT_EQ(judge_new_hold({.reason = Reason::unsettled, .cost = HoldCost::is_partial}),
            HoldVerdict::hold);
}

TEST(NewHold, IsNeverTakenWhereStorageWouldBeStoppedOrLeftBehind) {
  for (const HoldCost cost : {HoldCost::blocks_leave, HoldCost::is_ignored}) {
    EXPECT_EQ(judge_new_hold({.cause = HoldCause::cancellation, .cost = cost}), HoldVerdict::none);
  }
}

TEST_F(HeldWithDependencies, EndsACancellationThatKeepsAnotherGuestDown) {
  dependencies.back().tie = Tie::colocation;
  r[db].hold = Hold::stay;
  const DependencyGraph in_standby{r, dependencies, 1};
  EXPECT_FALSE(gives_way(in_standby, db));
  r[app] = {.is_guest = true, .planned = Planned::other};
  EXPECT_TRUE(gives_way(in_standby, db));
  EXPECT_FALSE(gives_way({r, dependencies}, db));
  r[app].is_unprobed = true;
  EXPECT_FALSE(gives_way(in_standby, db));
}

}  // namespace
}  // namespace xvm::node
