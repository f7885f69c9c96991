#include "model/jobs/testing/supervised_guest.hpp"

namespace xvm::jobs {
namespace {

using node::Constraint;
using testing::ElementsAre;

struct Cleanup : SupervisedGuest {
  ResourceSettings decided() { return look().next.resources.front(); }
};

TEST_F(Cleanup, ChangesNoConstraintUnderAMigrationOrWithoutQuorum) {
  settings().move_to(0);
  guest().has_action = true;
  EXPECT_EQ(decided(), settings());
  guest().has_action = s.is_quorate = false;
  EXPECT_EQ(decided(), settings());
  s.is_quorate = true;
  EXPECT_EQ(decided().constraint, Constraint::none);
}

TEST_F(Cleanup, KeepsTheConstraintOfAGuestThatWouldGoBackButNoPin) {
  forecast = migrates_away;
  settings().pin_to(0);
  EXPECT_EQ(decided().constraint, Constraint::none);
  settings().move_to(0);
  EXPECT_EQ(decided().constraint, Constraint::foreign);
}

TEST_F(Cleanup, LetsTheGuestsNodeGoFirst) {
  guest().nodes = 2;
  settings().move_to(1);
  EXPECT_THAT(times_when([&](const Decision& d) { return d.next != s.configuration; }, 10),
              ElementsAre(10));
}

TEST_F(Cleanup, EndsAMigrationsJobAndConstraintInOneChange) {
  guest().nodes = 2;
  settings().move_to(1);
  settings().job = {Goal::migrate, JobState::moving, 0, 1};
  EXPECT_EQ(decided(), ResourceSettings{});
}

TEST_F(Cleanup, StartsARestartingGuestOnlyOnceItIsOffAndKeepsItsPin) {
  settings().role = TargetRole::restarting;
  settings().pin_to(0);
  EXPECT_EQ(decided(), settings());
  guest() = {};
  EXPECT_EQ(decided().role, TargetRole::started);
  EXPECT_EQ(decided().constraint, Constraint::temporary);
}

}  // namespace
}  // namespace xvm::jobs
