#include "model/storage/lock_release.hpp"

#include <gmock/gmock.h>

namespace xvm::storage {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

// n1 is a member, and has a session. Which releases are safe is for the seeds of sim/locks.
class LocksOfN1 : public testing::Test {
 protected:
  LocksOfN1() {
    look();
    look(fencer_sync_s);
  }
  std::vector<Release> look(std::int64_t later_s = 1) {
    sight.wall_s += later_s;
    sight.uptime_s += later_s;
    return release.look(sight);
  }
  void fence(FencingEnd end) {
    n1 = {HostPresence::down, n1.fencing_cuts_power};
    sight.fencings->push_back({"n1", end, sight.wall_s + 1});
  }

  const Release session{"n1", "nas", {"7"}};
  LockSight sight{{{"n1", {HostPresence::member, true, {{"nas", {"7"}}}}}},
                  std::vector<FencingAttempt>()};
  SeenHost& n1 = sight.hosts["n1"];
  LockRelease release;
};

TEST_F(LocksOfN1, AreReleasedUntilTheServerConfirms) {
  fence(FencingEnd::by_device);
  EXPECT_THAT(look(), ElementsAre(session));
  EXPECT_THAT(look(), ElementsAre(session));
  release.confirm(session);
  EXPECT_THAT(look(), IsEmpty());
  EXPECT_FALSE(release.is_urgent());
}

TEST_F(LocksOfN1, AreGivenUpWhenTheirLeaseIsLongOver) {
  fence(FencingEnd::by_device);
  look();
  EXPECT_THAT(look(release_for_s), IsEmpty());
}

TEST_F(LocksOfN1, StayAfterAManualConfirmation) {
  fence(FencingEnd::by_person);
  EXPECT_THAT(look(), IsEmpty());
  look(60);
  EXPECT_FALSE(release.needs_fencings(sight));
  EXPECT_THAT(release.take_kept(), ElementsAre("n1"));
}

TEST_F(LocksOfN1, AreReleasedAlsoAfterTheHistoryWasCleanedUp) {
  sight.fencings = {{"n1", FencingEnd::failed, 1}};
  look(60);
  sight.fencings->clear();
  look(60);
  fence(FencingEnd::by_device);
  EXPECT_THAT(look(), ElementsAre(session));
}

TEST_F(LocksOfN1, AreReleasedAlsoIfAnOldConfirmationArrivesLate) {
  sight.fencings = {{"n1", FencingEnd::by_person, 0}};
  fence(FencingEnd::by_device);
  EXPECT_THAT(look(), ElementsAre(session));
}

TEST_F(LocksOfN1, NeedNoHistoryAtEveryLook) {
  EXPECT_FALSE(release.needs_fencings(sight));
  n1.sessions["nas"] = {"8"};
  EXPECT_TRUE(release.needs_fencings(sight));
}

}  // namespace
}  // namespace xvm::storage
