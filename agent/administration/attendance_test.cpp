#include "agent/administration/host_service.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>

namespace xvm::agent {

namespace {

// n1 is this node; it remembers one guest.
class AttendanceTest : public testing::Test {
 protected:
  AttendanceTest() { sight.members = {"n1", "n2"}; }

  // "sweep", "adopt", "allow" or nothing.
  std::string at(std::int64_t now_s) {
    const std::map<ErrandKind, std::string> words{{ErrandKind::sweep, "sweep"},
                                                  {ErrandKind::adopt, "adopt"},
                                                  {ErrandKind::allow_start, "allow"},
                                                  {ErrandKind::let_go, "go"},
                                                  {ErrandKind::forget_hold, "forget"}};
    std::string all;
    for (const Errand& e : what_to_do(sight, {guest}, memory, now_s)) {
      all += words.at(e.kind);
    }
    return all;
  }
  // The start failed, and Pacemaker starts it here no more.
  void ban(Reason reason) {
    guest.failed_start = reason;
    seen.banned = {"n1"};
  }

  PacemakerSight sight;
  GuestSight& seen = sight.guests["web"];
  KnownGuest guest{.resource = "web", .node = "n1"};
  AttendanceMemory memory;
};

TEST_F(AttendanceTest, SweepsAFewTimesWhileAnotherNodeRunsTheGuest) {
  EXPECT_EQ(at(0), "");
  seen.nodes = {"n2"};
  EXPECT_EQ(at(10) + at(11) + at(12), "sweepsweepsweep");
  EXPECT_EQ(at(20), "");
  seen.nodes = {"n1"};
  EXPECT_EQ(at(30), "");
  seen.nodes = {"n2"};
  EXPECT_EQ(at(40), "sweep");
}

TEST_F(AttendanceTest, LetsAGuestThatCouldNotLeaveTryAgainEverLater) {
  seen.nodes = {"n1"};
  seen.managed = false;
  EXPECT_EQ(at(0), "") << "an administrator's wish";
  guest.is_held = true;
  for (const std::int64_t too_early_s : {10, 69}) EXPECT_EQ(at(too_early_s), "");
  EXPECT_EQ(at(70), "go");
  for (const std::int64_t too_early_s : {80, 199}) EXPECT_EQ(at(too_early_s), "");
  EXPECT_EQ(at(200), "go");
  seen.managed = true;
  // The note is written before Pacemaker is told.
  for (const std::int64_t too_early_s : {300, 359}) EXPECT_EQ(at(too_early_s), "");
  EXPECT_EQ(at(360), "forget");
}

// What this node lacks for the guest may have changed.
TEST_F(AttendanceTest, LooksAgainEachHour) {
  seen.nodes = {"n2"};
  for (const std::int64_t now_s : {10, 11, 12}) EXPECT_EQ(at(now_s), "sweep");
  EXPECT_EQ(at(3'611), "");
  EXPECT_EQ(at(3'612), "sweep");
  EXPECT_EQ(at(3'613), "");
}

TEST_F(AttendanceTest, SweepsNothingWhileTheClusterActsOnTheGuest) {
  seen.nodes = {"n2"};
  seen.pending = true;
  EXPECT_EQ(at(0), "");
  seen.pending = false;
  seen.blocked = true;
  EXPECT_EQ(at(10), "");
  seen.blocked = false;
  EXPECT_EQ(at(20), "sweep");
}

// Its resource had another agent when it was started.
TEST_F(AttendanceTest, ClaimsAGuestThatWasFoundHere) {
  seen.nodes = {"n1"};
  EXPECT_EQ(at(0), "");
  guest.was_found = true;
  seen.managed = false;
  EXPECT_EQ(at(10), "") << "somebody works on it, or gives it back";
  seen.managed = true;
  seen.given_back = true;
  EXPECT_EQ(at(15), "");
  seen.given_back = false;
  EXPECT_EQ(at(20), "adopt");
  EXPECT_EQ(at(30), "");
  EXPECT_EQ(at(50), "adopt") << "it was not done";
  seen.nodes = {"n1", "n2"};
  EXPECT_EQ(at(1'000), "");
}

TEST_F(AttendanceTest, AllowsAStartThatFailedBecauseSomethingWasAway) {
  ban(Reason::admin_unreadable);
  EXPECT_EQ(at(0), "");
  EXPECT_EQ(at(9), "");
  EXPECT_EQ(at(10), "allow");
}

TEST_F(AttendanceTest, WaitsLongerEachTimeTheStartFailsAgain) {
  ban(Reason::peer_not_proven);
  std::vector<std::int64_t> allowed;
  for (std::int64_t s = 0; s <= 300; ++s) {
    if (at(s) == "allow") allowed.push_back(s);
  }
  EXPECT_THAT(allowed, testing::ElementsAre(10, 31, 72, 133, 194, 255));
}

TEST_F(AttendanceTest, LeavesAStartAloneThatSomebodyHasToMend) {
  ban(Reason::no_definition);
  EXPECT_EQ(at(0) + at(1'000), "");
  ban(Reason::admin_unreadable);
  seen.managed = false;
  EXPECT_EQ(at(2'000) + at(3'000), "");
}

TEST_F(AttendanceTest, DoesNothingWhileThisNodeIsNoMemberOrLeaves) {
  seen.nodes = {"n2"};
  ban(Reason::admin_unreadable);
  sight.members = {"n2"};
  EXPECT_EQ(at(0) + at(100), "");
  sight.members = {"n1", "n2"};
  sight.leaving = {"n1"};
  EXPECT_EQ(at(200) + at(300), "");
}

}  // namespace

}  // namespace xvm::agent
