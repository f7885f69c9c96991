#include "model/node/leave.hpp"

#include <gtest/gtest.h>

namespace xvm::node {
namespace {

TEST(ALeavingNode, ReleasesOnlyOurHoldsOfItsOwnGuests) {
  EXPECT_EQ(move_before_leave({.hold = Hold::stay, .is_here = true}), LeaveMove::release);
  EXPECT_EQ(move_before_leave({.hold = Hold::stay}), LeaveMove::none);
  EXPECT_EQ(move_before_leave({.hold = Hold::foreign, .is_here = true}), LeaveMove::none);
}

TEST(ALeavingNode, WaitsForWhatItMightLeaveBehind) {
  EXPECT_TRUE(delays_leave({.hold = Hold::retry, .is_nowhere = true}));
  EXPECT_TRUE(delays_leave({.hold = Hold::dependency, .is_here = true}));
  EXPECT_TRUE(delays_leave({.is_held_after_revision = true, .is_here = true}));
  EXPECT_FALSE(delays_leave({.hold = Hold::dependency, .is_nowhere = true}));
}

TEST(ALeavingNode, WaitsLongerForAPendingActionButNotForEver) {
  LeaveTimeout timeout{.began_s = 1'000, .timeout_s = 120, .longest_s = 720};
  EXPECT_EQ(timeout.left_s(1'100), 20);
  timeout.note_pending_action(1'100);
  EXPECT_EQ(timeout.left_s(1'100), 120);
  timeout.note_pending_action(1'720);
  EXPECT_EQ(timeout.left_s(1'720), 0);
}

}  // namespace
}  // namespace xvm::node
