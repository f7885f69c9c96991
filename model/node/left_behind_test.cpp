#include "model/node/left_behind.hpp"

#include <gtest/gtest.h>

#include <array>

namespace xvm::node {
namespace {

// db and web were left on the first node, with web's address. app runs on the second.
struct LeftBehind : testing::Test {
  enum : std::uint8_t { db, web, ip, app, report };

  void SetUp() override {
    for (ClusterResource& one : r) one.would_run = true;
  }
  DependencyGraph revised(RebootCheck of_db = {Seen::executing, true}) {
    check_reboots({r, dependencies}, [of_db](std::size_t guest) {
      return guest == db ? of_db : RebootCheck{Seen::executing, true};
    });
    revise_holds({r, dependencies});
    return {r, dependencies};
  }
  void stop(std::size_t guest) {
    r[guest] = {.is_guest = true, .would_run = true, .runs_if_held = false};
  }

  std::array<ClusterResource, 5> r{
      {{.hold = Hold::retry, .is_guest = true, .nodes = 1, .place = Place::left},
       {.hold = Hold::retry, .is_guest = true, .nodes = 1, .place = Place::left},
       {.hold = Hold::dependency, .nodes = 1, .place = Place::left, .stops_on = 1},
       {.hold = Hold::dependency, .is_guest = true, .nodes = 2, .place = Place::member},
       {.is_guest = true, .nodes = 2, .place = Place::member}}};
  std::array<Dependency, 3> dependencies{
      {{ip, web, Tie::colocation}, {app, db, Tie::order}, {report, db, Tie::order}}};
};

TEST_F(LeftBehind, RunsOnWhileNothingIsDown) {
  EXPECT_FALSE(must_shut_down(revised(), web));
  EXPECT_EQ(r[app].hold, Hold::dependency);
}

TEST_F(LeftBehind, IsShutDownAfterWhatIsOrderedAfterIt) {
  stop(report);
  EXPECT_TRUE(must_shut_down(revised(), web));
  EXPECT_EQ(r[app].hold, Hold::none);
  r[app].runs_if_held = false;
  EXPECT_FALSE(must_shut_down(revised(), db));
  stop(app);
  EXPECT_TRUE(must_shut_down(revised(), db));
}

TEST_F(LeftBehind, NothingStopsIfALaterGuestCannotBeStopped) {
  r[web] = {.is_guest = true, .nodes = 2, .place = Place::member, .would_run = true};
  const auto before = r;
  for (const auto why : {&ClusterResource::stays_unmanaged, &ClusterResource::has_refused}) {
    r = before;
    r[report].*why = true;
    EXPECT_FALSE(must_shut_down(revised(), db));
    EXPECT_EQ(r[app].hold, Hold::dependency);
  }
}

TEST_F(LeftBehind, NothingStopsUnlessItCanShutDownAndBootElsewhere) {
  stop(report);
  for (const RebootCheck check : {RebootCheck{Seen::executing, false}, {Seen::paused, true}, {}}) {
    EXPECT_FALSE(must_shut_down(revised(check), web));
    EXPECT_EQ(r[app].hold, Hold::dependency);
  }
  EXPECT_TRUE(must_shut_down(revised({Seen::defined}), web));
}

TEST_F(LeftBehind, NothingStopsUnlessTheLaterGuestsCouldBootAgain) {
  stop(report);
  const DependencyGraph graph{r, dependencies};
  check_reboots(graph, [](std::size_t guest) {
    return RebootCheck{Seen::executing, guest != app};
  });
  revise_holds(graph);
  EXPECT_EQ(r[app].hold, Hold::dependency);
}

TEST_F(LeftBehind, IsNotFencedForTheAddressOfAnotherGuest) {
  r[web] = {.is_guest = true, .nodes = 2, .place = Place::member, .would_run = true};
  EXPECT_TRUE(must_shut_down(revised(), db));
  EXPECT_EQ(r[ip].hold, Hold::dependency);
  stop(db);
  revised();
  EXPECT_EQ(r[ip].hold, Hold::none);
}

TEST_F(LeftBehind, IsNotShutDownForTheProbesOfAnotherHold) {
  stop(report);
  r[app].hold = Hold::retry;
  EXPECT_FALSE(must_shut_down(revised(), web));
}

TEST_F(LeftBehind, IsNotShutDownUnlessAllThatStopsWouldRunAgain) {
  stop(report);
  for (const std::size_t stuck : {web, ip, app}) {
    SetUp();
    const DependencyGraph graph = revised();
    r[stuck].would_run = false;
    EXPECT_FALSE(must_shut_down(graph, web));
  }
}

TEST_F(LeftBehind, IsNotShutDownIfItOnlyNeedsStorageThatRunsEverywhere) {
  stop(report);
  dependencies.front() = {web, ip, Tie::colocation};
  r[ip].is_forgettable = true;
  EXPECT_FALSE(must_shut_down(revised(), web));
  r[ip].planned = Planned::other;
  EXPECT_TRUE(must_shut_down(revised(), web));
}

}  // namespace
}  // namespace xvm::node
