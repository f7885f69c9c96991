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
  bool shuts_down(std::size_t guest) {
    revise_holds({r, dependencies});
    return needs_reboot({r, dependencies}, guest);
  }
  void boot_elsewhere(std::size_t guest) {
    r[guest] = {.is_guest = true, .nodes = 2, .place = Place::member, .would_run = true};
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
  boot_elsewhere(db);
  EXPECT_FALSE(shuts_down(web));
}

TEST_F(LeftBehind, NoRunningDependentIsStoppedForAFailedOne) {
  stop(report);
  EXPECT_FALSE(shuts_down(db));
  EXPECT_EQ(r[app].hold, Hold::dependency);
  stop(app);
  EXPECT_TRUE(shuts_down(db));
  r[app].is_unprobed = true;
  EXPECT_FALSE(shuts_down(db));
}

TEST_F(LeftBehind, IsNotShutDownWhileItsAddressWouldWaitForAnotherGuest) {
  stop(report);
  stop(app);
  dependencies.back() = {report, web, Tie::order};
  EXPECT_FALSE(shuts_down(web));
  boot_elsewhere(db);
  EXPECT_TRUE(shuts_down(web));
}

TEST_F(LeftBehind, IsNotShutDownWhileItNeedsAnotherSuchGuest) {
  stop(report);
  dependencies = {{{web, db, Tie::order}, {report, web, Tie::order}, {report, db, Tie::order}}};
  EXPECT_FALSE(shuts_down(web));
  EXPECT_FALSE(shuts_down(db));
}

TEST_F(LeftBehind, IsNotShutDownWhileItsStorageNeedsAnotherSuchGuest) {
  stop(report);
  r[ip].is_forgettable = true;
  dependencies = {{{web, ip, Tie::order}, {report, web, Tie::order}, {ip, db, Tie::order}}};
  EXPECT_FALSE(shuts_down(web));
  dependencies.back() = {app, db, Tie::order};
  EXPECT_TRUE(shuts_down(web));
}

TEST_F(LeftBehind, IsNotShutDownInVainBesideOneThatHasToStay) {
  stop(report);
  dependencies.front() = {ip, db, Tie::colocation};
  EXPECT_FALSE(shuts_down(web));
  stop(app);
  EXPECT_TRUE(shuts_down(web));
}

TEST_F(LeftBehind, IsShutDownIfPacemakerCannotStopAFailedResourceBesideIt) {
  boot_elsewhere(db);
  r[report].is_failed = true;
  r[report].stops_on = r[report].nodes;
  EXPECT_TRUE(shuts_down(web));
  r[report].stops_if_held = true;
  EXPECT_FALSE(shuts_down(web));
}

TEST_F(LeftBehind, IsNotFencedForTheAddressOfAnotherGuest) {
  boot_elsewhere(web);
  dependencies.fill(dependencies.front());
  EXPECT_TRUE(shuts_down(db));
  EXPECT_EQ(r[ip].hold, Hold::dependency);
  stop(db);
  revise_holds({r, dependencies});
  EXPECT_EQ(r[ip].hold, Hold::none);
}

TEST_F(LeftBehind, IsNotShutDownForTheProbesOfAnotherHold) {
  stop(report);
  boot_elsewhere(db);
  r[app].hold = Hold::retry;
  EXPECT_FALSE(shuts_down(web));
}

TEST_F(LeftBehind, IsNotShutDownUnlessItAndItsAddressWouldRunAgain) {
  stop(report);
  boot_elsewhere(db);
  for (const std::size_t stuck : {web, ip}) {
    r[stuck].would_run = false;
    EXPECT_FALSE(shuts_down(web));
    r[stuck].would_run = true;
    EXPECT_TRUE(shuts_down(web));
  }
}

TEST_F(LeftBehind, IsNotShutDownIfItOnlyNeedsStorageThatRunsEverywhere) {
  stop(report);
  boot_elsewhere(db);
  dependencies.front() = {web, ip, Tie::colocation};
  r[ip].is_forgettable = true;
  EXPECT_FALSE(shuts_down(web));
  r[ip].planned = Planned::other;
  EXPECT_TRUE(shuts_down(web));
}

}  // namespace
}  // namespace xvm::node
