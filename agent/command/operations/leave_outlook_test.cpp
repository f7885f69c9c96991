#include "agent/command/operations/leave_outlook.hpp"
#include "agent/command/status/situation_text.hpp"

#include <gtest/gtest.h>

namespace xvm::agent {
namespace {

std::string plan_with(const MigrationOutlook& outlook, bool stays = false) {
  LeavingGuest guest{.resource = "web", .how = Leaving::moves, .from = "n1", .to = "n2"};
  apply_outlook(guest, outlook, stays);
  return to_text(LeavePlan{"n1", {guest}});
}

TEST(MigrationOutlook, PromisesOnlyWhatTheMigrationWouldDo) {
  EXPECT_EQ(plan_with({{Passage::running}}), "web  migrates to n2 while it runs\n");
  EXPECT_EQ(plan_with({{Passage::paused, "why"}}), "web  migrates to n2 while it is paused: why\n");
  EXPECT_EQ(plan_with({{Passage::unlikely, "why"}}),
            "web  is shut down, and boots on n2: why (a migration is tried first)\n");
  EXPECT_EQ(plan_with({{Passage::unknown, "why"}}),
            "web  migrates to n2 while it runs\n     ! it may be shut down instead: why\n");
}

TEST(MigrationOutlook, ThreatensNoRebootOfAGuestThatStays) {
  EXPECT_EQ(plan_with({{Passage::impossible, "why"}}, true),
            "web  keeps running on n1: it cannot migrate: why\n");
}

TEST(MigrationOutlook, SaysWhatBecomesOfJobs) {
  EXPECT_EQ(plan_with({{Passage::running}, {GuestJob{}}}),
            "web  migrates to n2 while it runs\n"
            "     ! it waits for a backup, unless --abort-backup is given\n");
  EXPECT_EQ(plan_with({{Passage::impossible, "why"}, {GuestJob{}}}),
            "web  is shut down, and boots on n2: why\n     ! that cancels a backup\n");
}

}  // namespace
}  // namespace xvm::agent
