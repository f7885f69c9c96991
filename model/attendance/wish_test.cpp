#include "model/attendance/wish.hpp"

#include <gtest/gtest.h>

#include <bitset>

namespace xvm::attendance {
namespace {

TEST(EveryWish, ChangesOnlyIfOursAndWhileNothingIsUnderWay) {
  for (unsigned n = 0; n < 32; ++n) {
    const std::bitset<5> is(n);
    const WishView v{is[0], is[1], is[2], is[3], is[4]};
    const WishMove move = judge_wish(v);
    const bool may_change = v.is_ours && v.is_quorate && !v.is_under_way;
    EXPECT_EQ(move == WishMove::done, !v.is_ours) << n;
    EXPECT_EQ(move == WishMove::remove || move == WishMove::hand_over, may_change) << n;
    EXPECT_EQ(move == WishMove::hand_over, may_change && v.is_there && v.would_go_back) << n;
  }
}

TEST(EverySwitch, WishesOnlyWhatCanHappenAndNeverInMidMigration) {
  for (unsigned n = 0; n < 32; ++n) {
    const std::bitset<5> is(n);
    const SwitchView v{is[0], is[1], is[2], is[3], is[4]};
    const SwitchMove move = judge_switch(v);
    const bool can_go = v.is_managed && v.target_is_member && v.target_takes_guests;
    EXPECT_EQ(move == SwitchMove::wish, can_go && !v.is_under_way && !v.is_there) << n;
    EXPECT_EQ(move == SwitchMove::is_there, v.is_there && !v.is_under_way) << n;
    EXPECT_EQ(move == SwitchMove::wait, v.is_managed && v.is_under_way) << n;
  }
}

}  // namespace
}  // namespace xvm::attendance
