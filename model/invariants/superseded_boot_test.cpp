#include "model/invariants/superseded_boot.hpp"

#include <gtest/gtest.h>

namespace xvm {
namespace {

TEST(S10, ExcusesAnOldImageOnlyWhileNobodyInReachCouldKnow) {
  BootView v{.image_left = 5, .saved = {.as_of = 4}, .reachable = {.as_of = 4}};
  EXPECT_EQ(judge_boot(v), BootFinding::unsaved);
  v.saved.as_of = 5;
  EXPECT_EQ(judge_boot(v), BootFinding::unreachable);
  v.reachable.as_of = 5;
  EXPECT_EQ(judge_boot(v), BootFinding::superseded);
  v.is_forked = true;
  EXPECT_EQ(judge_boot(v), BootFinding::forked);
  v.image_left = 0;
  EXPECT_EQ(judge_boot(v), BootFinding::current);
}

TEST(S10, DoesNotExcuseWhatTheStorageShows) {
  EXPECT_EQ(judge_boot({.image_left = 5, .storage_shows = true}), BootFinding::superseded);
}

TEST(S10, DoesNotExcuseAKnownEditForALaterOneThatWasLost) {
  BootView v{.edit = 1, .due_edit = 3, .saved = {.edit = 2}, .reachable = {.edit = 2}};
  EXPECT_EQ(judge_boot(v), BootFinding::superseded);
  v.edit = 2;
  EXPECT_EQ(judge_boot(v), BootFinding::unsaved);
}

}  // namespace
}  // namespace xvm
